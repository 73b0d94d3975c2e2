import { getEventListeners } from 'node:events';
import { expect, it, vi } from 'vitest';
import { NoLeaderError } from '../../../runtime/base/errors.ts';
import { abortable } from '../../../runtime/calls/abort.ts';
import { CallWindows } from '../../../runtime/calls/call-window.ts';
import { KeyQueues } from '../../../runtime/calls/key-queues.ts';
import { type Keyspace, writeInOrder } from '../../../runtime/calls/key-writes.ts';
import { keyOfText } from '../../../runtime/calls/store-keys.ts';
import { SeededRandom } from '../../../tools/lib/seeded-random.ts';

const clock = { nowMs: () => 0, defer: (task: () => void) => void setImmediate(task) };
const nextTurn = () => new Promise<void>(clock.defer);

/** Returns a compare-and-set that deletes one key. Its commands get these responses, in order. */
function comparer(responses: (boolean | Error)[]) {
  const keyspace: Keyspace = {
    queues: new KeyQueues(new CallWindows(clock)),
    prefix: '',
    async change() {
      const response = responses.shift() ?? new Error('One command too many.');
      if (response instanceof Error) throw response;
      return response;
    },
    read: async () => ({ value: Uint8Array.of(2) }),
  };
  return (expected: number) => {
    const condition = { expected: Uint8Array.of(expected) };
    return writeInOrder(keyspace, { key: keyOfText('key'), next: undefined, condition }, undefined);
  };
}

it('sends no compare-and-set that would fail like the one before it', async () => {
  const compare = comparer([false, true]);

  expect(await Promise.all([1, 1, 3, 2, 2].map(compare))).toEqual([false, false, false, true, false]);
});

it('refuses the writes that have waited through an outage, but sends a retry', async () => {
  const compare = comparer([new NoLeaderError('No leader.'), true]);

  const first = compare(0).catch(() => 'failed');
  await Promise.resolve();
  const retried = compare(1).catch(() => compare(1));
  const others = [2, 3, 4].map((expected) => compare(expected).catch(({ outcome }) => outcome));

  expect(await Promise.all([first, retried, ...others])).toEqual([
    'failed',
    true,
    ...others.map(() => 'refused'),
  ]);
});

/** A keyspace that never responds, and in which one call may wait. */
const silentKeyspace = (): Keyspace => ({
  queues: new KeyQueues(new CallWindows(clock, { maxOpenRequests: 1 })),
  prefix: '',
  change: () => new Promise(() => {}),
  read: async () => undefined,
});

const deletionOf = (key: string) => ({ key: keyOfText(key), next: undefined, condition: 'exists' }) as const;

it('a write that is aborted while it waits leaves no listener on its signal', async () => {
  const [keyspace, stop] = [silentKeyspace(), new AbortController()];
  void writeInOrder(keyspace, deletionOf('a'), undefined);
  const waiting = abortable('delete', { signal: stop.signal }, (abort) =>
    writeInOrder(keyspace, deletionOf('a'), abort),
  );

  stop.abort();

  await expect(waiting).rejects.toMatchObject({ name: 'AbortError', outcome: 'refused' });
  expect(getEventListeners(stop.signal, 'abort')).toEqual([]);
});

it('a command with several keys that exceeds the limits waits in none of their queues', async () => {
  const keyspace = silentKeyspace();
  for (const key of ['a', 'b', 'a']) void writeInOrder(keyspace, deletionOf(key), undefined);
  const enqueue = vi.spyOn(keyspace.queues, 'enqueue');

  const sent = keyspace.queues.sendInTurn(['a', 'b'], { bytes: 1, abort: undefined }, async () => true);

  await expect(sent).rejects.toMatchObject({ name: 'QueueFullError' });
  expect(enqueue.mock.calls.map(([key]) => key)).toEqual(['a']);
});

it('the backlog of one key does not refuse a compare-and-set of another', async () => {
  const keyspace = silentKeyspace();
  for (const key of ['a', 'a']) void writeInOrder(keyspace, deletionOf(key), undefined);
  const write = { ...deletionOf('b'), condition: { expected: undefined } };

  const result = writeInOrder({ ...keyspace, change: async () => true }, write, undefined);

  expect(await result).toBe(true);
});

/** Makes numbered writes of one or more keys, whose commands stay in flight until `respond` ends one. */
class OverlappingWrites {
  /** By key, the numbers of the writes whose commands were sent. */
  readonly sent = new Map<string, number[]>();
  readonly inFlight: { keys: string[]; resolve(result: boolean): void; reject(error: Error): void }[] = [];
  readonly overlaps: string[] = [];
  readonly queues = new KeyQueues(new CallWindows(clock, { maxOpenRequests: 12 }));

  write(number: number, keys: string[], signal: AbortSignal): Promise<boolean> {
    const change = () => this.#send(number, keys);
    if (keys.length > 1)
      return abortable('write', { signal }, (abort) =>
        this.queues.sendInTurn(keys, { bytes: 1, abort }, change),
      );
    const keyspace = { queues: this.queues, prefix: '', change, read: async () => undefined };
    const write = { key: keyOfText(keys.join()), next: Uint8Array.of(number), condition: 'none' } as const;
    return writeInOrder(keyspace, write, undefined);
  }

  #send(number: number, keys: string[]): Promise<boolean> {
    for (const key of keys) {
      if (this.inFlight.some((command) => command.keys.includes(key))) this.overlaps.push(`${number} ${key}`);
      this.sent.set(key, [...(this.sent.get(key) ?? []), number]);
    }
    return new Promise((resolve, reject) => this.inFlight.push({ keys, resolve, reject }));
  }

  respond(random: SeededRandom): void {
    if (this.inFlight.length === 0) return;
    const [command] = this.inFlight.splice(this.inFlight.indexOf(random.pick(this.inFlight)), 1);
    if (random.chance(0.1)) command?.reject(new NoLeaderError('No leader.'));
    else command?.resolve(true);
  }

  wasSent(number: number): boolean {
    return [...this.sent.values()].some((numbers) => numbers.includes(number));
  }
}

const KEYS = ['a', 'b', 'c', 'd'];

it.each(Array.from({ length: 20 }, (_, seed) => seed))(
  'sends the writes of each key one by one and in order, despite aborts and refusals, seed %i',
  async (seed) => {
    const random = new SeededRandom(seed);
    const writes = new OverlappingWrites();
    const stops: AbortController[] = [];
    const results: Promise<unknown>[] = [];
    const aborted: number[] = [];

    while (results.length < 200 || writes.inFlight.length > 0) {
      if (results.length < 200 && random.chance(0.6)) {
        const keys = new Set([random.pick(KEYS), ...KEYS.filter(() => random.chance(0.2))]);
        const stop = new AbortController();
        const number = stops.push(stop) - 1;
        results.push(writes.write(number, [...keys], stop.signal).catch(() => undefined));
        if (keys.size > 1 && random.chance(0.2) && !writes.wasSent(number)) aborted.push(number);
      } else writes.respond(random);
      await nextTurn();
      for (const number of aborted) if (!writes.wasSent(number) && random.chance(0.3)) stops[number]?.abort();
      if (random.chance(0.02)) writes.queues.refuseWaiting(new Error('Closed.'));
      await nextTurn();
    }

    await Promise.all(results);
    expect(writes.overlaps).toEqual([]);
    for (const numbers of writes.sent.values()) expect(numbers).toEqual(numbers.toSorted((a, b) => a - b));
    expect(aborted.filter((number) => stops[number]?.signal.aborted && writes.wasSent(number))).toEqual([]);
    expect(KEYS.filter((key) => writes.queues.isBusy(key))).toEqual([]);
  },
);
