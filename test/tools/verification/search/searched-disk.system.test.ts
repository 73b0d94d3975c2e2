/** The search's model of a disk does what the runtime's OrderedEffects does on a storage. */

import fc from 'fast-check';
import { expect, it } from 'vitest';
import {
  type EntriesSaved,
  type LogEntry,
  type LogIndex,
  type LogPosition,
  type NodeId,
  type ServerEffects,
  type ServerMessage,
  simpleConfiguration,
  type Term,
} from '../../../../generated/vocabulary.ts';
import { type EffectHandlers, OrderedEffects } from '../../../../runtime/raft/effects/ordered-effects.ts';
import { OrderedSaves } from '../../../../runtime/raft/effects/ordered-saves.ts';
import { MemoryStorage } from '../../../../runtime/raft/storage/memory-storage.ts';
import type { DiskImage } from '../../../../runtime/raft/storage/storage.ts';
import { type EffectReceiver, RunEffects } from '../../../../tools/verification/search/run-effects.ts';
import { SearchedDisk } from '../../../../tools/verification/search/searched-disk.ts';
import type { SearchedServer } from '../../../../tools/verification/search/searched-server.ts';
import { ownSnapshot } from '../../../../tools/verification/search/snapshot-writes.ts';

const peer = 'n2' as NodeId;
const configuration = simpleConfiguration([peer]);

/** The messages that have left and the writes that were confirmed, in order. */
type Output = (ServerMessage | EntriesSaved)[];

class RealDisk {
  readonly output: Output = [];
  readonly storage = new MemoryStorage({ completeWhen: (complete) => this.#pending.push(complete) });
  readonly effects: OrderedEffects;
  readonly #pending: (() => void)[] = [];
  #resumeWrites: (() => void) | null = null;

  constructor() {
    const handlers: Partial<EffectHandlers> = {
      onSaved: (saved) => this.output.push(saved),
      onSentAhead: () => undefined,
      onDiskFull: () => undefined,
      onStorageFailure: (cause) => expect.unreachable(String(cause)),
      retryLater: (resume) => {
        this.#resumeWrites = resume;
      },
    };
    this.effects = new OrderedEffects({
      storage: this.storage,
      transport: {
        send: (_to, message) => this.output.push(message as ServerMessage),
        flush: () => undefined,
      },
      handlers: handlers as EffectHandlers,
      snapshots: {} as never,
      applier: {} as never,
      image: this.storage.crash(),
    });
  }

  async endWrite(): Promise<void> {
    this.#pending.shift()?.();
    await new Promise(setImmediate);
  }

  async drain(isFull: boolean): Promise<void> {
    this.storage.isFull = isFull;
    if (!isFull) this.#resumeWrites?.();
    for (this.effects.flush(); this.#pending.length > 0; ) await this.endWrite();
  }

  async saveSnapshot({ index, term }: LogPosition): Promise<void> {
    const writer = this.storage.createSnapshot({
      lastIncludedIndex: index,
      lastIncludedTerm: term,
      configuration,
    });
    const committed = writer.commit();
    this.#pending.pop()?.();
    await committed;
  }
}

class ModelDisk {
  readonly output: Output = [];
  readonly disk = new SearchedDisk();
  readonly effects = new RunEffects();
  readonly #send = (_to: NodeId, message: ServerMessage) => void this.output.push(message);

  constructor() {
    const run: Partial<EffectReceiver> = { send: this.#send, replaceEntries: () => undefined };
    this.effects.begin(run as EffectReceiver, { disk: this.disk } as SearchedServer);
  }

  /** Like the runtime, a slow disk of the search begins the next write at once. */
  endWrite(): void {
    if (this.disk.underWay === 0) return;
    this.output.push(this.disk.endWrite(this.#send) as EntriesSaved);
    this.disk.beginWrite();
  }

  drain(isFull: boolean): void {
    this.disk.isFull = isFull;
    while (this.disk.hasWork) {
      this.disk.beginWrite();
      this.output.push(this.disk.endWrite(this.#send) as EntriesSaved);
    }
  }

  saveSnapshot({ index, term }: LogPosition): void {
    this.disk.snapshot = ownSnapshot({
      lastIncludedIndex: index,
      lastIncludedTerm: term,
      configuration,
      bytes: 0,
    });
    this.disk.writeSnapshot();
  }

  /** Everything that a crash can leave now. */
  crashImages(): readonly string[] {
    return Array.from({ length: this.disk.orders.length + 1 }, (_, keptCount) => {
      const copy = this.disk.copy();
      expect(copy.crash(keptCount, false)).toBeNull();
      return formatImage(copy.contents);
    });
  }
}

/** A storage may keep or drop the entries that its snapshot covers. */
function formatImage({ currentTerm, votedFor, snapshot, log }: DiskImage): string {
  const entries = log.filter(({ index }) => index > (snapshot?.lastIncludedIndex ?? 0));
  return `${currentTerm} ${votedFor} ${entries.map(({ index, term }) => `${index}@${term}`)}`;
}

const effectKinds = ['ballot', 'append', 'append', 'vote', 'acknowledge', 'request', 'sendAhead'] as const;
type EffectKind = (typeof effectKinds)[number] | 'compact' | 'install';

/** Emits effects as a server may, to both disks. */
class Server {
  readonly real = new RealDisk();
  readonly model = new ModelDisk();
  #start = { index: 0, term: 0 } as LogPosition;
  #log: LogEntry[] = [];
  /** Makes each term, entry and message unique. */
  #count = 0;

  async emit(kind: EffectKind, back: number): Promise<void> {
    this.#count += 1;
    const term = this.#count as Term;
    const kept = this.#log.slice(0, Math.max(0, this.#log.length - back));
    const index = (this.#start.index + kept.length) as LogIndex;
    const message = (fields: object) => ({ ...fields, term }) as ServerMessage;
    switch (kind) {
      case 'ballot':
        return this.#toBoth((effects) => effects.saveTermAndVote(term, back === 0 ? peer : null));
      case 'append': {
        const entries = [1, 2].map((offset) => entryAt(index + offset, term));
        this.#log = [...kept, ...entries];
        return this.#toBoth((effects) => effects.saveEntries(entries));
      }
      case 'vote':
        return this.#toBoth((effects) => effects.send(peer, message({ type: 'RequestVoteResponse' })));
      case 'acknowledge':
        return this.#toBoth((one) =>
          one.send(peer, message({ type: 'AppendEntriesResponse', matchIndex: index, isExpress: back > 0 })),
        );
      case 'request':
        return this.#toBoth((effects) => effects.send(peer, message({ type: 'RequestVoteRequest' })));
      case 'sendAhead':
        return this.#toBoth((effects) => effects.sendAhead(peer, message({ type: 'AppendEntriesRequest' })));
      case 'compact':
        return this.#moveLogStart(kept.at(-1), true);
      case 'install':
        return this.#moveLogStart(entryAt(index + 1, term), false);
    }
  }

  /** The snapshot is durable before the log start moves. A full disk takes no snapshot. */
  async #moveLogStart(last: LogPosition | undefined, keepsRest: boolean): Promise<void> {
    if (last === undefined || this.real.storage.isFull) return;
    const start = { index: last.index, term: last.term };
    await this.real.saveSnapshot(start);
    this.model.saveSnapshot(start);
    this.#start = start;
    this.#log = keepsRest ? this.#log.filter(({ index }) => index > start.index) : [];
    this.#toBoth((effects) => effects.saveLogStart(start, keepsRest));
  }

  #toBoth(emit: (effects: Pick<ServerEffects, keyof ServerEffects & keyof RunEffects>) => void): void {
    emit(this.real.effects);
    emit(this.model.effects);
  }
}

const entryAt = (index: number, term: Term): LogEntry => ({
  term,
  index: index as LogIndex,
  kind: 'noop',
  configuration: null,
  command: new Uint8Array(0),
});

const stepsOf = <Other extends string>(...others: Other[]) =>
  fc.array(
    fc.tuple(fc.constantFrom<EffectKind | Other>(...effectKinds, 'compact', 'install', ...others), fc.nat(2)),
    { maxLength: 30, size: 'max' },
  );

it('sends and confirms the same, and can crash into every state that the runtime can', async () => {
  const property = fc.asyncProperty(stepsOf('flush', 'flush', 'complete', 'complete'), async (steps) => {
    const server = new Server();
    const { real, model } = server;

    for (const [kind, back] of steps) {
      if (kind === 'flush') {
        real.effects.flush();
        model.disk.beginWrite();
      } else if (kind === 'complete') {
        await real.endWrite();
        model.endWrite();
      } else await server.emit(kind, back);

      expect(model.output).toEqual(real.output);
      const images = model.crashImages();
      expect(images[0]).toBe(formatImage(real.storage.crash(0)));
      for (let keptCount = 1; keptCount <= real.storage.unsyncedCount; keptCount += 1)
        expect(images).toContain(formatImage(real.storage.crash(keptCount)));
    }
  });

  await fc.assert(property, { numRuns: 300, seed: 11 });
});

it('on a full disk, writes the same, and sends and drops the same messages', async () => {
  const messagesIn = (output: Output) => output.filter(({ type }) => type !== 'EntriesSaved');
  const lastSaved = (output: Output) =>
    output.findLast((one) => one.type === 'EntriesSaved' && one.index > 0);
  const property = fc.asyncProperty(stepsOf('full', 'full', 'full', 'free'), async (steps) => {
    const server = new Server();
    const { real, model } = server;

    for (const [kind, back] of steps) {
      if (kind !== 'full' && kind !== 'free') {
        await server.emit(kind, back);
        continue;
      }
      await real.drain(kind === 'full');
      model.drain(kind === 'full');

      expect(messagesIn(model.output)).toEqual(messagesIn(real.output));
      expect(lastSaved(model.output)).toEqual(lastSaved(real.output));
      expect(model.crashImages()[0]).toBe(formatImage(real.storage.crash(0)));
    }
  });

  await fc.assert(property, { numRuns: 300, seed: 12 });
});

it('first writes the term that only the snapshot remembers, as the runtime does (§7)', () => {
  const model = new ModelDisk();
  model.saveSnapshot(entryAt(4, 3 as Term));
  const { batch, saved } = new OrderedSaves(model.disk.contents).next();

  model.disk.crash(0, false);

  expect(model.disk.orders).toEqual([{ kind: 'ballot', ballot: batch.termAndVote }]);
  model.drain(false);
  expect(model.output).toEqual([{ ...saved, currentTerm: 3 }]);
});

it('rejects a log start at an entry that it does not have', () => {
  const model = new ModelDisk();

  model.effects.saveLogStart(entryAt(3, 1 as Term), true);
  model.drain(false);

  expect(model.output).toEqual([
    'It orders its disk to keep the entries after 3@1, an entry that the disk does not have.',
  ]);
});
