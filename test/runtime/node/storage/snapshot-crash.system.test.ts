/** The power fails at every file operation while snapshots are written: nothing acknowledged is lost. */

import { describe, expect, it } from 'vitest';
import type { Storage } from '../../../../runtime/raft/storage/storage.ts';
import {
  entries,
  legibleEntry,
  mark,
  saving,
  snapshotData,
  starting,
  takeSnapshot,
  vote,
  voting,
  wholeSnapshot,
} from './entries.ts';
import { MemoryDisk } from './memory-disk.ts';
import { type Files, storageIn } from './storage-directory.ts';

const segmentBytes = 12_288;

/** One operation, and the contents that are valid after a crash during it. */
interface Step {
  readonly act: (storage: Storage) => Promise<unknown>;
  readonly upTo: number;
  readonly kept: readonly string[];
}

const texts = (first: number, count: number, term: number) =>
  entries(first, count, { term }).map(legibleEntry);
const write = (batch: Parameters<Storage['write']>[0]) => async (storage: Storage) => storage.write(batch);
const take = (index: number, term: number) => (storage: Storage) =>
  takeSnapshot(storage, mark(index, term), snapshotData(3000, index));

/** Snapshots of the server itself, one from a leader that is far ahead, and one that contradicts the log. */
const steps: readonly Step[] = [
  { act: write(voting(vote(9, 'n2'), entries(1, 6))), upTo: 0, kept: texts(1, 6, 1) },
  { act: write(saving(entries(7, 2), entries(9, 2))), upTo: 0, kept: texts(1, 10, 1) },
  { act: take(5, 1), upTo: 5, kept: texts(6, 5, 1) },
  { act: write(starting(5, 1, { keepsRest: true })), upTo: 5, kept: texts(6, 5, 1) },
  { act: write(saving(entries(11, 1))), upTo: 5, kept: texts(6, 6, 1) },
  { act: take(100, 3), upTo: 100, kept: [] },
  {
    act: write(starting(100, 3, { keepsRest: false, entries: entries(101, 3, { term: 3 }) })),
    upTo: 100,
    kept: texts(101, 3, 3),
  },
  { act: write(saving(entries(104, 2, { term: 3 }))), upTo: 100, kept: texts(101, 5, 3) },
  { act: take(104, 3), upTo: 104, kept: texts(105, 1, 3) },
  { act: write(starting(104, 3, { keepsRest: true })), upTo: 104, kept: texts(105, 1, 3) },
  {
    act: write(saving(entries(106, 12, { term: 4 }))),
    upTo: 104,
    kept: [...texts(105, 1, 3), ...texts(106, 12, 4)],
  },
  { act: take(110, 5), upTo: 110, kept: [] },
  { act: write(starting(110, 5, { keepsRest: false })), upTo: 110, kept: [] },
  { act: write(saving(entries(111, 2, { term: 6 }))), upTo: 110, kept: texts(111, 2, 6) },
];

const empty: Pick<Step, 'upTo' | 'kept'> = { upTo: 0, kept: [] };

/** The files at one moment, and the contents that are valid then: before the current step, or after it. */
interface Moment {
  readonly files: Files;
  readonly place: string;
  readonly allowed: readonly string[];
}

const stateOf = ({ upTo, kept }: Pick<Step, 'upTo' | 'kept'>) => JSON.stringify({ upTo, kept });

/**
 * Records the files before each file operation, in three versions: with everything that was written, with
 * flushed data only, and without the blocks that were being written.
 */
async function momentsOf(memory: MemoryDisk, synchronousBytes: number): Promise<readonly Moment[]> {
  const moments: Moment[] = [];
  memory.remembersFlushes = true;
  const storage = storageIn('/data', { files: memory, segmentBytes, synchronousBytes });
  await storage.open();
  let allowed: readonly string[] = [stateOf(empty)];
  const record = (place: string) => {
    const outcomes = [memory.files(), memory.flushedFiles(), memory.filesWithoutWrittenBlocks()];
    for (const files of outcomes) moments.push({ files, place, allowed });
  };
  memory.beforeCall = (call, path) => record(`before ${call} of ${path}`);
  for (const [number, step] of steps.entries()) {
    allowed = [stateOf(steps[number - 1] ?? empty), stateOf(step)];
    await step.act(storage);
    allowed = [stateOf(step)];
    record(`after step ${number}`);
  }
  await storage.close();
  return moments;
}

/** Opens the directory, reads everything, writes more, and reads again. */
async function foundIn(files: Files): Promise<string> {
  const memory = new MemoryDisk('/data', files);
  const storage = storageIn('/data', { files: memory, segmentBytes });
  const image = await storage.open();
  const upTo = image.snapshot?.lastIncludedIndex ?? 0;
  if (upTo > 0) expect(wholeSnapshot(storage).equals(snapshotData(3000, upTo))).toBe(true);
  const kept = image.log.filter(({ index }) => index > upTo).map(legibleEntry);
  const next = entries(upTo + kept.length + 1, 1, { term: 9 });
  await storage.write(voting(vote(9, 'n2'), next));
  await storage.close();
  const again = storageIn('/data', { files: new MemoryDisk('/data', memory.files()), segmentBytes });
  const { log } = await again.open();
  expect(log.filter(({ index }) => index > upTo).map(legibleEntry)).toEqual([
    ...kept,
    ...next.map(legibleEntry),
  ]);
  await again.close();
  expect([...memory.files().keys()].filter((name) => name.endsWith('.new'))).toHaveLength(0);
  expect([...memory.files().keys()].filter((name) => name.startsWith('snapshot-')).length).toBe(
    upTo > 0 ? 1 : 0,
  );
  return stateOf({ upTo, kept });
}

/** Opens the storage as after a crash at each moment. Fails if its content is not valid. */
async function recoverAt(moments: readonly Moment[]): Promise<ReadonlySet<string>> {
  const seen = new Set<string>();
  for (const { files, place, allowed } of moments) {
    const state = await foundIn(files).catch((cause: unknown) => expect.fail(`${place}: ${cause}`));
    if (!allowed.includes(state)) expect.fail(`${place} gives ${state}, not ${allowed.join(' or ')}`);
    seen.add(state);
  }
  return seen;
}

describe('a crash at any operation', () => {
  it.each([
    ['synchronously', 65_536],
    ['in the background', 0],
  ])(
    'while a storage writes %s leaves the state before or after the step, and the storage can continue',
    async (_, bytes) => {
      const seen = await recoverAt(await momentsOf(new MemoryDisk('/data'), bytes));

      expect(seen).toEqual(new Set([empty, ...steps].map(stateOf)));
    },
  );

  it.each([
    { unflushed: /\.snapshot\./, finding: /the header of a snapshot, but it holds something else/ },
    { unflushed: /spare-|\.segment$/, finding: /^after step 0 gives .*"kept":\[\]/ },
    { unflushed: /term-and-vote$/, finding: /no readable copy|of term 1|no snapshot|^after step 0 gives/ },
    { unflushed: /^\/data$/, finding: /^after step 2 gives .*"upTo":0/ },
  ])('loses data if the disk does not flush $unflushed, and the check finds it', async (disk) => {
    const moments = await momentsOf(new LyingDisk(disk.unflushed), 65_536);

    await expect(recoverAt(moments)).rejects.toThrow(disk.finding);
  });
});

/** A disk that reports success, but does not flush files with a matching path while the storage is open. */
class LyingDisk extends MemoryDisk {
  readonly #unflushed: RegExp;
  readonly #paths = new Map<number, string>();

  constructor(unflushed: RegExp) {
    super('/data');
    this.#unflushed = unflushed;
  }

  override open(path: string, mode: 'create' | 'existing'): number {
    const file = super.open(path, mode);
    this.#paths.set(file, path);
    return file;
  }

  override flushSync(file: number): void {
    if (!this.#skips(this.#paths.get(file) ?? '')) super.flushSync(file);
  }

  override flushDirectorySync(directory: string): void {
    if (!this.#skips(directory)) super.flushDirectorySync(directory);
  }

  #skips(path: string): boolean {
    return this.flushedFiles().has('log-000000000001.segment') && this.#unflushed.test(path);
  }
}
