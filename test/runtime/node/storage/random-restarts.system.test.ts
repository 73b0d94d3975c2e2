/** Restarts a storage many times on the same disk, with random crashes, and compares it with a model. */

import { describe, expect, it } from 'vitest';
import type { FileStorage } from '../../../../runtime/node/storage/file-storage.ts';
import type { DiskImage } from '../../../../runtime/raft/storage/storage.ts';
import type { LogEntry } from '../../../../spec/vocabulary.ts';
import { SeededRandom } from '../../../../tools/lib/seeded-random.ts';
import {
  entries,
  legibleEntry,
  mark,
  snapshotData,
  starting,
  takeSnapshot,
  vote,
  voting,
  wholeSnapshot,
} from './entries.ts';
import { InterruptedProcess } from './interrupted-process.ts';
import { MemoryDisk } from './memory-disk.ts';
import { storageIn } from './storage-directory.ts';

/** Enough for a header and a few batches. */
const segmentBytes = 20_480;

/** The content that the storage must preserve. */
interface Content {
  readonly currentTerm: number;
  readonly votedFor: string | null;
  /** The position of the newest snapshot; index and term 0 without one. */
  readonly begin: { readonly index: number; readonly term: number };
  /** All entries after the snapshot. */
  readonly log: readonly LogEntry[];
}

/** One operation on the storage. */
interface Operation {
  /**
   * The contents that are valid if the process crashes during the operation. The last is the completed state.
   */
  readonly outcomes: readonly Content[];
  readonly run: (storage: FileStorage) => Promise<void>;
}

const empty: Content = { currentTerm: 0, votedFor: null, begin: { index: 0, term: 0 }, log: [] };

const lastIndexOf = ({ begin, log }: Content) => begin.index + log.length;

/** Copies the commands, because they cannot be read after the storage was closed. */
function contentOf({ currentTerm, votedFor, snapshot, log }: DiskImage): Content {
  const begin = { index: snapshot?.lastIncludedIndex ?? 0, term: snapshot?.lastIncludedTerm ?? 0 };
  const left = log.filter(({ index }) => index > begin.index);
  const read = left.map(({ command, term, index, kind, configuration }) => ({
    term,
    index,
    kind,
    configuration,
    command: command.slice(),
  }));
  return { currentTerm, votedFor, begin, log: read };
}

const textOf = ({ currentTerm, votedFor, begin, log }: Content) =>
  `term ${currentTerm}, vote ${votedFor}, after ${begin.index}@${begin.term}: ${log.map(legibleEntry).join(', ')}`;

/** Appends entries, or replaces some as a new leader does, often with a new term. */
function drawWrite(random: SeededRandom, content: Content): Operation {
  const { begin, log } = content;
  const isNewTerm = content.currentTerm === 0 || random.chance(0.3);
  const currentTerm = content.currentTerm + (isNewTerm ? random.between(1, 2) : 0);
  const votedFor = isNewTerm ? random.pick([null, 'n1', 'n2']) : content.votedFor;
  const kept = random.chance(0.3) ? random.below(log.length + 1) : log.length;
  const options = { term: currentTerm, bytes: random.pick([0, 40, 600, 3000]) };
  const added = entries(begin.index + kept + 1, random.below(5), options);
  const voted = { ...content, currentTerm, votedFor };
  const after = added.length === 0 ? voted : { ...voted, log: [...log.slice(0, kept), ...added] };
  const termAndVote = isNewTerm ? vote(currentTerm, votedFor) : null;
  const batch = voting(termAndVote, ...(added.length === 0 ? [] : [added]));
  return { outcomes: [voted, after], run: async (storage) => storage.write(batch) };
}

/** A snapshot of this server, or one from a leader, which may go beyond the log or contradict it. */
function drawSnapshot(random: SeededRandom, content: Content): Operation {
  const { begin, log, currentTerm } = content;
  const index = begin.index + random.between(1, log.length + 3);
  const replaced = log[index - begin.index - 1];
  const term = replaced === undefined || random.chance(0.3) ? currentTerm : replaced.term;
  const keepsRest = replaced?.term === term;
  const after = { ...content, begin: { index, term }, log: keepsRest ? log.slice(index - begin.index) : [] };
  return {
    outcomes: [after],
    async run(storage) {
      await takeSnapshot(storage, mark(index, term), snapshotData(700, index));
      await storage.write(starting(index, term, { keepsRest }));
    },
  };
}

/** The disk after the process has crashed. Unflushed writes are lost if the power fails, too. */
function drawNextDisk(random: SeededRandom, disk: MemoryDisk): MemoryDisk {
  const end = random.pick(['killed', 'killed', 'all lost', 'some lost'] as const);
  if (end === 'killed') {
    for (const name of disk.list('/data')) if (name.startsWith('lock-')) disk.remove(`/data/${name}`);
    return disk;
  }
  const files = end === 'all lost' ? disk.flushedFiles() : disk.sparedFiles(() => random.chance(0.5));
  const next = new MemoryDisk('/data', files);
  next.remembersFlushes = true;
  return next;
}

/**
 * Opens the storage, and runs operations until the process ends. Throws if the storage does not have one of
 * the `possible` contents. Returns the contents that are possible after this run.
 */
async function runOnce(random: SeededRandom, disk: MemoryDisk, possible: readonly Content[]) {
  const isShort = random.chance(0.2);
  const successfulCalls = random.below(isShort ? 40 : 400);
  const end = random.pick(['call', 'sync', 'failed sync', 'exit'] as const);
  const process = new InterruptedProcess(disk, { successfulCalls, end });
  const synchronousBytes = random.pick([0, 8192]);
  const storage = storageIn('/data', { files: process.files, segmentBytes, synchronousBytes });
  let outcomes = possible;
  try {
    const image = await storage.open();
    let content = contentOf(image);
    expect(possible.map(textOf)).toContain(textOf(content));
    if (image.snapshot !== null)
      expect(wholeSnapshot(storage).equals(snapshotData(700, content.begin.index))).toBe(true);
    outcomes = [content];
    for (let count = random.below(30); count > 0; count -= 1) {
      const isLong = lastIndexOf(content) - content.begin.index > 12;
      const draw = content.currentTerm > 0 && random.chance(isLong ? 0.4 : 0.05) ? drawSnapshot : drawWrite;
      const operation = draw(random, content);
      outcomes = [content, ...operation.outcomes];
      await operation.run(storage);
      content = operation.outcomes.at(-1) as Content;
      outcomes = [content];
    }
    await storage.close();
  } catch (cause) {
    if (!process.hasEnded) throw cause;
  }
  return outcomes;
}

describe('a storage that is interrupted repeatedly', () => {
  it.each([1, 2, 3, 4])('has exactly the acknowledged content after each restart: part %i', async (part) => {
    let longestLog = 0;
    for (let seed = part * 1000; seed < part * 1000 + 50; seed += 1) {
      const random = new SeededRandom(seed, 'lives');
      let disk = new MemoryDisk('/data');
      disk.remembersFlushes = true;
      let possible: readonly Content[] = [empty];
      for (let run = 1; run <= 12; run += 1) {
        try {
          possible = await runOnce(random, disk, possible);
        } catch (cause) {
          throw new Error(`Seed ${seed}, run ${run}`, { cause });
        }
        longestLog = Math.max(longestLog, ...possible.map(({ log }) => log.length));
        disk = drawNextDisk(random, disk);
      }
    }

    // `runOnce` compares nothing if the process ends while it opens the storage.
    expect(longestLog).toBeGreaterThan(12);
  });
});
