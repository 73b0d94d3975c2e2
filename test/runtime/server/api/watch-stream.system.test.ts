/**
 * The responses of a stream, before they are encoded. Clients resume from a progress notification, and
 * Kubernetes relies on it to serve reads from its cache.
 */
import { setImmediate as turn } from 'node:timers/promises';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { fromJsonString } from '@bufbuild/protobuf';
import fc from 'fast-check';
import { describe, expect, it, vi } from 'vitest';
import { VirtualClock } from '../../../../runtime/raft/clock/virtual-clock.ts';
import { HeaderWriter } from '../../../../runtime/server/api/etcd/kv-responses/protobuf-fields.ts';
import { envelopedJsonFormat, gatewayFormat } from '../../../../runtime/server/api/etcd/watch/watch-json.ts';
import { protobufFormat } from '../../../../runtime/server/api/etcd/watch/watch-protobuf.ts';
import { NO_WATCHER, type WatchResult } from '../../../../runtime/server/api/etcd/watch/watch-result.ts';
import { CUT_OFF, WatchStream } from '../../../../runtime/server/api/etcd/watch/watch-stream.ts';
import { WorkTurns } from '../../../../runtime/server/api/etcd/watch/work-turns.ts';
import { WatchResponseSchema } from '../../../../runtime/server/api/protocol/rpc_pb.ts';
import type { CallMemory } from '../../../../runtime/server/http2/call-memory.ts';
import { STORE_VERSION } from '../../../../runtime/store/command-version.ts';
import { KeyValueMachine } from '../../../../runtime/store/key-value-machine.ts';
import { wholeOf, writeAll } from '../../contracts/snapshot-pieces.ts';
import { answerTo, compact, del, key, put } from '../../store/kv-driver.ts';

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

  constructor() {
    this.#machine.onVersion(STORE_VERSION);
  }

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

describe('the deletion of 20,000 keys', () => {
  const KEYS = 20_000;
  const DELETED_AT = KEYS + 2;

  async function watched({ allowsFragments = false, format = protobufFormat, prevKv = true } = {}) {
    const machine = new KeyValueMachine();
    for (let at = 0; at < KEYS; at++) answerTo(machine, put(`a${at}`, 'value'));
    const memory = { hasRoom: true, charge() {}, defersEvents: () => false, holdEvents: vi.fn() };
    const turns = new WorkTurns();
    const open = async (from: string, to: string) => {
      const options = { watchers: machine.watchers, turns, fragmentBytes: 500_000, sizeOf: format.sizeOf };
      const stream = new WatchStream({ ...options, memory: memory as Partial<CallMemory> as CallMemory });
      const range = {
        key: key(from),
        rangeEnd: key(to),
        ...everything,
        prevKv,
        inOperationOrder: true,
      };
      stream.watch({ range, startRevision: 0, watchId: 0n, allowsFragments, wantsProgress: false });
      await stream.next();
      return stream;
    };
    const [stream, other] = [await open('a', 'b'), await open('b', '')];
    answerTo(machine, del('a', { rangeEnd: key('b') }));
    return { machine, stream, other, memory };
  }

  async function restOf(stream: WatchStream): Promise<WatchResult[]> {
    const results: WatchResult[] = [];
    do results.push(await stream.next());
    while (results.at(-1)?.piece?.isLast === false || results.at(-1)?.isFragment === true);
    return results;
  }

  const reinstall = (machine: KeyValueMachine) => writeAll(machine.restore(), [wholeOf(machine.snapshot())]);
  function compactLater(machine: KeyValueMachine): void {
    for (const request of [put('b'), compact(DELETED_AT + 1)]) answerTo(machine, request);
  }

  const eventsOf = (results: readonly WatchResult[]) => results.flatMap(({ events }) => events);

  it.each([false, true])('is held and charged a piece at a time (fragments: %s)', async (allowsFragments) => {
    const { stream, memory } = await watched({ allowsFragments });

    const results = await restOf(stream);
    void stream.nextBatch();

    expect(new Set(eventsOf(results).map(({ previous }) => previous?.key)).size).toBe(KEYS);
    expect(Math.max(...results.map(({ events }) => events.length))).toBeLessThanOrEqual(501);
    const charges = memory.holdEvents.mock.calls.flat();
    expect([charges.filter((bytes) => bytes > 0).length, charges.at(-1)]).toEqual([results.length, 0]);
  });

  it('does not delay another stream', async () => {
    const { machine, stream, other } = await watched();
    answerTo(machine, put('b'));

    const first = await Promise.race([stream.next(), other.next()]);

    expect(first.events).toMatchObject([{ pair: { key: 'b' } }]);
  });

  it('is completed before its watch is canceled', async () => {
    const { stream } = await watched();
    const first = await stream.next();

    stream.cancel(0n);

    expect(eventsOf([first, ...(await restOf(stream))])).toHaveLength(KEYS);
    expect(await stream.next()).toMatchObject({ isCanceled: true });
  });

  it('cancels its watch if it does not fit into a message', async () => {
    const { stream } = await watched({ format: { ...protobufFormat, sizeOf: ({ length }) => length * 1e6 } });

    expect((await stream.next()).cancelReason).toContain('exceed 4 GiB');
  });

  it.each([
    ['for a minute while its client seems not to read', false, 0, 60_000],
    ['for two seconds after its last piece if `defrag` waits', true, 5, 11_600],
    ['for a minute at most', true, 31, 60_000],
  ])('holds back a compaction %s', async (_, isDefragmented, pieces, endMs) => {
    const { machine, stream } = await watched();
    const clock = new VirtualClock();
    machine.watchers.clock = clock;
    await stream.next();
    compactLater(machine);
    if (isDefragmented) answerTo(machine, { kind: 'defragment' });

    for (let left = pieces; left > 0; left--) {
      clock.advance(1900);
      expect((await stream.next()).events[0]?.previous).toBeDefined();
    }

    clock.advance(endMs - 1 - pieces * 1900);
    expect(answerTo(machine, { kind: 'size' })).toMatchObject({ isSwept: false });
    clock.advance(1);
    expect(answerTo(machine, { kind: 'size' })).toMatchObject({ isSwept: true });
  });

  it('holds back a compaction for any time while its client waits for the server', async () => {
    const { machine, stream } = await watched();
    const clock = new VirtualClock();
    machine.watchers.clock = clock;
    const first = stream.next();
    compactLater(machine);

    clock.advance(100_000);

    expect(eventsOf([await first, ...(await restOf(stream))])).toHaveLength(KEYS);
  });

  it('holds back a later compaction although it is compacted itself', async () => {
    const { machine, stream } = await watched({ prevKv: false });
    const first = await stream.next();
    answerTo(machine, compact(DELETED_AT));
    machine.watchers.clock = new VirtualClock();

    compactLater(machine);

    expect(eventsOf([first, ...(await restOf(stream))])).toHaveLength(KEYS);
  });

  it('is reported as compacted if it is freed while it is measured', async () => {
    const sizeOf = vi.fn(protobufFormat.sizeOf);
    const { machine, stream } = await watched({ format: { ...protobufFormat, sizeOf } });
    const response = stream.next();
    while (sizeOf.mock.calls.length === 0) await turn();

    answerTo(machine, compact(DELETED_AT));

    expect(await response).toMatchObject({ isCanceled: true, compactRevision: DELETED_AT + 1, events: [] });
  });

  it('keeps no replaced store in memory while its client does not read', async () => {
    const { machine, stream } = await watched({ format: gatewayFormat });
    await stream.next();
    const store = new WeakRef(machine.readable as object);

    reinstall(machine);
    await turn();
    setFlagsFromString('--expose-gc');
    runInNewContext('gc')();

    expect(store.deref()).toBeUndefined();
    expect((await restOf(stream)).at(-1)?.isCanceled).toBe(true);
  });

  describe.each<[string, (machine: KeyValueMachine) => unknown]>([
    ['its previous pairs are compacted', (machine) => answerTo(machine, compact(DELETED_AT))],
    ['a later revision is compacted', compactLater],
    ['a snapshot is installed', reinstall],
  ])('if %s meanwhile', (_, interfere) => {
    it('ends as canceled on the gateway', async () => {
      const { machine, stream } = await watched({ format: gatewayFormat });
      const first = await stream.next();

      interfere(machine);
      const batch = { results: [first, ...(await restOf(stream))], bytes: 0 };

      const header = new HeaderWriter({ clusterId: 1n, memberId: 2n, raftTerm: 3n });
      const json = Buffer.concat(gatewayFormat.encode(batch, header)).subarray('{"result":'.length, -2);
      const { events, ...fields } = fromJsonString(WatchResponseSchema, `${json}`);
      expect(fields).toMatchObject({ canceled: true, compactRevision: BigInt(DELETED_AT + 1) });
      expect([events.length, machine.watchers.count]).toEqual([first.events.length, 1]);
    });

    it.each([
      ['protobuf', protobufFormat],
      ['JSON', envelopedJsonFormat],
    ])('is cut off as %s, which has announced its length', async (_, format) => {
      const { machine, stream } = await watched({ format });
      await stream.next();

      interfere(machine);

      await expect(stream.next()).rejects.toBe(CUT_OFF);
    });
  });

  it('is completed although it is compacted, if its watch wants no previous pairs', async () => {
    const { machine, stream } = await watched({ prevKv: false });
    const first = await stream.next();

    answerTo(machine, compact(DELETED_AT));

    expect(eventsOf([first, ...(await restOf(stream))])).toHaveLength(KEYS);
  });

  it('ends its fragments with a cancellation if a later revision is compacted', async () => {
    const { machine, stream } = await watched({ allowsFragments: true });
    await stream.next();

    compactLater(machine);

    expect(await restOf(stream)).toMatchObject([{ isCanceled: true, compactRevision: DELETED_AT + 1 }]);
  });

  it('is cut off if the stream fails, because no status can follow', async () => {
    const { stream } = await watched();
    await stream.next();

    stream.fail(new Error('stopped'));

    await expect(stream.next()).rejects.toBe(CUT_OFF);
  });
});
