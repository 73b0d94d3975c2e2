/**
 * What a client may conclude from a progress notification. Clients resume from it, and Kubernetes relies on
 * it to serve reads from its cache.
 */
import { setImmediate as turn } from 'node:timers/promises';
import fc from 'fast-check';
import { expect, it, vi } from 'vitest';
import { NO_WATCHER, type WatchResult } from '../../../../runtime/server/api/etcd/watch/watch-result.ts';
import { WatchStream } from '../../../../runtime/server/api/etcd/watch/watch-stream.ts';
import { WorkTurns } from '../../../../runtime/server/api/etcd/watch/work-turns.ts';
import type { CallMemory } from '../../../../runtime/server/http2/call-memory.ts';
import { KeyValueMachine } from '../../../../runtime/store/key-value-machine.ts';
import { answerTo, del, key, put } from '../../store/kv-driver.ts';

const everything = { prevKv: false, withoutPuts: false, withoutDeletions: false };

interface KnownWatch {
  readonly name: string;
  readonly startRevision: number;
  /** The first revision that it must report. */
  readonly first: number;
  /** The revision from which the client would resume. Undefined until the watch is created. */
  next: number | undefined;
}

/** Puts one key at each revision, and checks each response against what its watchers have received. */
class Client {
  readonly #later: (() => void)[] = [];
  readonly #machine = new KeyValueMachine({ later: (work) => this.#later.push(work) });
  readonly stream = new WatchStream({
    watchers: this.#machine.watchers,
    turns: new WorkTurns(),
    fragmentBytes: 1000,
  });
  /** The key of each revision. */
  readonly #keys = ['', ''];
  readonly #watches = new Map<bigint, KnownWatch>();
  #isTaking = false;
  readonly #arrived: WatchResult[] = [];
  readonly answers: WatchResult[] = [];

  put(name: string): void {
    answerTo(this.#machine, put(name, 'new'));
    this.#keys.push(name);
  }

  /** Changes so many other keys in one revision that the store wakes the watchers only later. */
  flood(): void {
    for (let count = 0; count < 1100; count++) this.put(`c${count}`);
    answerTo(this.#machine, del('c', { rangeEnd: key('d') }));
    this.#keys.push('c');
  }

  /** `offset` is the distance from the next revision; undefined for a watch without a start revision. */
  watch(name: string, offset: number | undefined): void {
    const startRevision = offset === undefined ? 0 : Math.max(2, this.#keys.length + offset);
    const watchId = BigInt(this.#watches.size + 1);
    this.#watches.set(watchId, {
      name,
      startRevision,
      first: startRevision || this.#keys.length,
      next: undefined,
    });
    const range = { key: key(name), rangeEnd: key(''), ...everything };
    this.stream.watch({ range, startRevision, watchId, allowsFragments: false, wantsProgress: true });
  }

  /** Lets the stream run for one turn. */
  async take(): Promise<void> {
    if (!this.#isTaking) void this.stream.next().then((answer) => this.#arrived.push(answer));
    this.#later.shift()?.();
    await turn();
    const answer = this.#arrived.shift();
    this.#isTaking = answer === undefined;
    if (answer !== undefined) this.#check(answer);
  }

  async takeAll(): Promise<void> {
    for (let idle = 0; idle < 12; idle = this.#isTaking ? idle + 1 : 0) await this.take();
    for (const watch of this.#watches.values()) expect(this.#missing(watch, this.#keys.length)).toEqual([]);
  }

  #check(answer: WatchResult): void {
    const { watchId, revision, isCreated, events } = answer;
    this.answers.push(answer);
    for (const [id, watch] of this.#watches) {
      if (isCreated && id === watchId) {
        watch.next = watch.startRevision || revision + 1;
        expect(watch.next).toBe(watch.first);
      }
      if (isCreated || watch.next === undefined || (id !== watchId && watchId !== NO_WATCHER)) continue;
      expect(revision).toBeGreaterThanOrEqual(Math.max(watch.startRevision, watch.next - 1));
      expect(events.map(({ pair }) => pair.modRevision)).toEqual(this.#missing(watch, revision));
      watch.next = revision + 1;
    }
  }

  #missing({ name, next = 0 }: KnownWatch, through: number): number[] {
    return this.#keys.flatMap((each, at) => (each === name && at >= next && at <= through ? [at] : []));
  }
}

it('a client that resumes after any response gets no gap, duplicate or event before its start', async () => {
  const name = fc.constantFrom('a', 'b');
  const offset = fc.option(fc.integer({ min: -5, max: 3 }), { nil: undefined, freq: 3 });
  const usual = fc.oneof(
    fc.record({ do: fc.constant('put' as const), name }),
    fc.record({ do: fc.constant('watch' as const), name, offset }),
    fc.record({ do: fc.constantFrom('requestProgress' as const, 'reportProgress' as const) }),
    fc.constant({ do: 'take' as const }),
  );
  const step = fc.oneof({ arbitrary: usual, weight: 60 }, fc.constant({ do: 'flood' as const }));
  await fc.assert(
    fc.asyncProperty(fc.array(step, { maxLength: 40, size: 'max' }), async (steps) => {
      const client = new Client();
      for (const each of steps) {
        if (each.do === 'watch') client.watch(each.name, each.offset);
        else if (each.do === 'put') client.put(each.name);
        else if (each.do === 'flood') client.flood();
        else if (each.do === 'take') await client.take();
        else client.stream[each.do]();
      }
      await client.takeAll();
    }),
    { numRuns: 300 },
  );
});

it('a progress request gets a response while all watches keep receiving events', async () => {
  const client = new Client();
  for (const name of ['a', 'b']) client.watch(name, undefined);

  client.stream.requestProgress();
  for (let round = 0; round < 10; round++) {
    for (const name of ['a', 'b']) client.put(name);
    await client.take();
  }

  expect(client.answers.map(({ watchId }) => watchId)).toContain(NO_WATCHER);
});

it('the watches of a stream have a size limit in bytes, and canceling one frees its share', async () => {
  const { stream } = new Client();
  const range = { key: key('a'.repeat(40 * 1024 * 1024)), rangeEnd: key(''), ...everything };
  const create = async () => {
    stream.watch({ range, startRevision: 0, watchId: 0n, allowsFragments: false, wantsProgress: false });
    return (await stream.next()).cancelReason;
  };

  expect([await create(), await create()]).toEqual(['', expect.stringContaining('limit of 64 MiB')]);
  stream.cancel(0n);
  await stream.next();

  expect(await create()).toBe('');
});

it('a batch has the responses of all ready watchers, which share their events', async () => {
  const client = new Client();
  for (let count = 0; count < 50; count += 1) client.watch('a', undefined);
  await client.stream.nextBatch();
  client.put('a');

  const { results } = await client.stream.nextBatch();

  expect(new Set(results.map(({ watchId }) => watchId)).size).toBe(50);
  expect(new Set(results.map(({ events }) => events)).size).toBe(1);
  expect(results[0]?.events).toHaveLength(1);
});

/** Streams that watch the 20,000 keys from `a` on, and a last one that watches `b`. */
async function beforeLargeDeletion(count: number, memory?: CallMemory) {
  const machine = new KeyValueMachine();
  for (let at = 0; at < 20_000; at++) answerTo(machine, put(`a${at}`));
  const turns = new WorkTurns();
  const open = async (from: string, to: string) => {
    const stream = new WatchStream({ watchers: machine.watchers, turns, fragmentBytes: 500_000, memory });
    const range = { key: key(from), rangeEnd: key(to), ...everything };
    stream.watch({ range, startRevision: 0, watchId: 0n, allowsFragments: true, wantsProgress: false });
    await stream.next();
    return stream;
  };
  const streams = await Promise.all(Array.from({ length: count }, () => open('a', 'b')));
  const deleteAll = () => answerTo(machine, del('a', { rangeEnd: key('b') }));
  return { machine, turns, streams, other: await open('b', ''), deleteAll };
}

it('streams read a large revision one after the other, and other streams do not wait for them', async () => {
  const { machine, turns, streams, other, deleteAll } = await beforeLargeDeletion(4);
  const refill = vi.spyOn(turns.meter, 'refill');
  const slicesUntilEvents = (stream: WatchStream) => stream.next().then(() => refill.mock.calls.length);

  deleteAll();
  answerTo(machine, put('b'));
  const [ofOther, ...slices] = await Promise.all([other, ...streams].map(slicesUntilEvents));

  expect(Math.min(...slices) / Math.max(...slices)).toBeLessThan(0.5);
  expect(ofOther).toBeLessThan(Math.max(...slices) / 2);
});

it('a revision is charged until its last fragment is taken, and its fragments do not wait for memory', async () => {
  let heldBytes = 0;
  const memory: Partial<CallMemory> = {
    charge: () => {},
    holdEvents: (bytes) => {
      heldBytes = bytes;
    },
    defersEvents: () => heldBytes > 0,
  };
  const { streams, deleteAll } = await beforeLargeDeletion(1, memory as CallMemory);
  const stream = streams[0] as WatchStream;
  const heldMegabytes: number[] = [];

  deleteAll();
  for (let isFragment = true; isFragment; heldMegabytes.push(Math.round(heldBytes / 1e6)))
    ({ isFragment } = await stream.next());
  void stream.next();

  expect([heldMegabytes, heldBytes]).toEqual([[7, 7, 7], 0]);
});
