import { setImmediate as nextTurn } from 'node:timers/promises';
import { expect, it } from 'vitest';
import { NoLeaderError, OutcomeUnknownError, StoreFullError } from '../../../../runtime/base/errors.ts';
import { type Abort, abortable } from '../../../../runtime/calls/abort.ts';
import { type CallOutcome, CallWindows, SharedLoad } from '../../../../runtime/calls/call-window.ts';
import { VirtualClock } from '../../../../runtime/raft/clock/virtual-clock.ts';
import type { RequestLimits } from '../../../../runtime/raft/requests/request-limits.ts';
import { SeededRandom } from '../../../../tools/lib/seeded-random.ts';

interface Sent {
  readonly items: readonly number[];
  /** Responds to the first `count` items. */
  respond(count?: number): void;
  fail(error: unknown): void;
}

/** A window whose sends the test completes. */
function open({ hasBatches = false, load = new SharedLoad(), limits = {} as Partial<RequestLimits> } = {}) {
  const sent: Sent[] = [];
  const send = (items: readonly number[]) =>
    new Promise<CallOutcome<number>[]>((resolve, fail) => {
      const respond = (count?: number) => resolve(items.slice(0, count).map((result) => ({ result })));
      sent.push({ items, respond, fail });
    });
  const sendUntil = (items: readonly number[], abort?: Abort) =>
    abort?.send('command', () => send(items)) ?? send(items);
  const time = { nowMs: 0 };
  const windows = new CallWindows(
    { defer: (task) => void setImmediate(task), nowMs: () => time.nowMs },
    limits,
  );
  const window = windows.open<number, number>('test', () => ({
    load,
    send: async (item, abort) => (await sendUntil([item], abort))[0] as CallOutcome<number>,
    ...(hasBatches && { batches: { admits: () => true, send: sendUntil } }),
  }));
  const ends = new Map<number, string>();
  let next = 0;
  const call = (count: number, { bytes = 1, signal = undefined as AbortSignal | undefined } = {}) => {
    for (const item of Array.from({ length: count }, () => next++))
      windows.writes.track(abortable('test', { signal }, (abort) => window.run(item, bytes, abort))).then(
        (result) => ends.set(item, result === item ? 'done' : 'wrong result'),
        ({ name, outcome }) => ends.set(item, `${name} ${outcome}`),
      );
  };
  const counted = () => {
    const counts: Record<string, number> = {};
    for (const end of ends.values()) counts[end] = (counts[end] ?? 0) + 1;
    return counts;
  };
  /** Responds to all that is in flight after this time, and returns how many requests that were. */
  const roundTrip = async (ms: number) => {
    await settle();
    const inFlight = sent.splice(0);
    time.nowMs += ms;
    for (const { respond } of inFlight) respond();
    await settle();
    return inFlight.length;
  };
  const roundTrips = async (...times: number[]) => {
    const counts = [];
    for (const ms of times) counts.push(await roundTrip(ms));
    return counts;
  };
  return { windows, window, sent, ends, call, counted, roundTrips };
}

const settle = () => nextTurn().then(() => nextTurn());

it('has 256 calls or one large call in flight, and sends the next one after a response', async () => {
  const [small, large] = [open(), open()];

  small.call(1000);
  large.call(1000, { bytes: 2 ** 20 });
  await settle();
  small.sent[7]?.respond();
  await settle();

  expect(small.sent.flatMap(({ items }) => items)).toEqual([...Array(257).keys()]);
  expect(large.sent).toHaveLength(1);
  expect(large.counted()).toEqual({ 'QueueFullError refused': 745 });
});

it('doubles the bytes in flight up to 4 MiB, and halves them while responses wait', async () => {
  const { call, roundTrips } = open();
  call(1000, { bytes: 2 ** 16 });

  expect(await roundTrips(...Array(8).fill(100))).toEqual([1, 2, 4, 8, 16, 32, 64, 64]);
  expect(await roundTrips(451, 451, 450, 450)).toEqual([64, 32, 16, 32]);
});

it('does not grow behind a long queue, even if it has never seen a shorter one', async () => {
  const { call, roundTrips } = open();
  call(1000, { bytes: 2 ** 16 });

  expect(await roundTrips(3000, 3000, 3000)).toEqual([1, 1, 1]);
});

it('grows slowly if a round trip is long', async () => {
  const { call, roundTrips } = open();
  call(1000, { bytes: 2 ** 12 });

  expect(await roundTrips(1000, 1000, 1000)).toEqual([16, 20, 25]);
});

it('begins with a small window again after a pause', async () => {
  const { call, roundTrips } = open();
  call(7, { bytes: 2 ** 16 });
  expect(await roundTrips(1, 1, 1, 1000)).toEqual([1, 2, 4, 0]);

  call(7, { bytes: 2 ** 16 });

  expect(await roundTrips(700, 700, 700)).toEqual([1, 2, 4]);
});

it('grows for the next backlog after the round trip has become longer', async () => {
  const { call, roundTrips } = open();
  call(1);
  expect(await roundTrips(1)).toEqual([1]);

  call(7, { bytes: 2 ** 16 });

  expect(await roundTrips(300, 300, 300)).toEqual([1, 2, 4]);
});

it('puts no more bytes into a batch than it may have in flight', async () => {
  const { call, sent } = open({ hasBatches: true });

  call(100, { bytes: 4096 });
  await settle();

  expect(sent.map(({ items }) => items.length)).toEqual([16]);
});

it('windows that share a load have 16 MiB in flight, and beyond that one request each', async () => {
  const load = new SharedLoad();
  const windows = Array.from({ length: 6 }, () => open({ load }));
  for (const { call, roundTrips } of windows) {
    call(15, { bytes: 2 ** 20 });
    expect(await roundTrips(1, 1, 1, 1, 1, 1)).toEqual([1, 1, 2, 4, 4, 3]);
  }

  for (const { call } of windows) call(10, { bytes: 2 ** 20 });
  await settle();

  expect(windows.map(({ sent }) => sent.length)).toEqual([4, 4, 4, 4, 1, 1]);
});

it('sends a lone call without waiting for a turn, and calls that are made together as one batch', async () => {
  const { sent, call } = open({ hasBatches: true });

  call(1);
  await Promise.resolve();
  expect(sent).toHaveLength(1);
  call(20);
  await Promise.resolve();

  expect(sent.map(({ items }) => items.length)).toEqual([1, 20]);
});

it('an aborted call is refused while it waits, and unknown while its batch is in flight', async () => {
  const { sent, call, counted } = open({ hasBatches: true });
  const stop = new AbortController();
  call(1000, { signal: stop.signal });
  await settle();

  stop.abort();
  sent[0]?.respond(3);
  await settle();

  expect(counted()).toEqual({ 'AbortError unknown': 256, 'AbortError refused': 744 });
  expect(sent).toHaveLength(1);
});

it('calls with different signals do not share a batch', async () => {
  const { sent, call, counted } = open({ hasBatches: true });
  const [one, other] = [new AbortController(), new AbortController()];
  for (const signal of [one.signal, other.signal, undefined]) call(10, { signal });

  await settle();
  one.abort();
  for (const position of [1, 2]) await settle().then(() => sent[position]?.respond());
  await settle();

  expect(sent.map(({ items }) => items.length)).toEqual([10, 10, 10]);
  expect(counted()).toEqual({ 'AbortError unknown': 10, done: 20 });
});

it('an outage refuses the calls that have waited for all of it, and no later one', async () => {
  const { sent, call, counted } = open();
  call(300);
  await settle();
  call(1);

  for (const { fail } of sent) fail(new OutcomeUnknownError('lost'));
  await settle();

  expect(counted()).toEqual({ 'OutcomeUnknownError unknown': 256, 'RequestTimeoutError refused': 44 });
  expect(sent.at(-1)?.items).toEqual([300]);
});

it('an outage also reaches the calls far back in the queue, and no later one', async () => {
  const { sent, call, counted } = open();
  call(7000);
  await settle();
  call(1);

  for (const { fail } of sent) fail(new OutcomeUnknownError('lost'));
  await settle();

  expect(counted()).toEqual({ 'OutcomeUnknownError unknown': 256, 'RequestTimeoutError refused': 6744 });
  expect(sent.at(-1)?.items).toEqual([7000]);
});

it('an outage does not end the wait for writes that are still in flight', async () => {
  const { windows, sent, call } = open();
  let isDrained = false;
  call(300);
  void windows.writes.ended().then(() => (isDrained = true));
  await settle();

  sent[0]?.fail(new OutcomeUnknownError('lost'));
  await settle();
  expect(isDrained).toBe(false);
  for (const { respond } of sent) respond();
  await settle();

  expect(isDrained).toBe(true);
});

it('calls settle in their order, also those that follow a long queue', async () => {
  const { sent, call, ends } = open({ hasBatches: true });
  call(2100);

  for (let position = 0; ends.size < 2105; position += 1) {
    if (position === 4) call(5);
    await settle();
    sent[position]?.respond();
  }

  expect([...ends.keys()]).toEqual([...Array(2105).keys()]);
});

it('a close refuses every call that waits, however far back', async () => {
  const { window, call, counted } = open({ hasBatches: true });
  call(7000);
  await settle();

  window.refuseWaiting(new NoLeaderError('none'));
  await settle();

  expect(counted()).toEqual({ 'NoLeaderError refused': 7000 - 256 });
});

it.each([
  ['its error is its own', new StoreFullError(), 0],
  ['another call got a response meanwhile', new NoLeaderError('none'), 1],
])('a failed call refuses no other if %s', async (_, error, responses) => {
  const { sent, call, ends } = open();
  call(600);
  await settle();
  for (const { respond } of sent.slice(1, 1 + responses)) respond();
  await settle();

  sent[0]?.fail(error);
  await settle();

  expect(ends.size).toBe(1 + responses);
});

it('counts waiting calls against the limit that the program has set', async () => {
  const { sent, call, counted } = open({ hasBatches: true, limits: { maxOpenRequests: 1000 } });

  call(1010);
  await settle();
  sent[0]?.respond();
  await settle();
  call(257);
  await settle();

  expect(counted()).toEqual({ done: 256, 'QueueFullError refused': 11 });
});

it('is drained when the calls that were waiting have ended, whatever follows them', async () => {
  const { windows, sent, call } = open();
  let isDrained = false;
  call(300);
  void windows.writes.ended().then(() => (isDrained = true));
  call(1000);

  for (let position = 0; position < 300; position += 1) {
    if (sent[position] === undefined || position === 299) await settle();
    expect(isDrained).toBe(false);
    sent[position]?.respond();
  }
  await settle();

  expect(isDrained).toBe(true);
});

it('ends a job after the writes in flight that it made, but not after an earlier import', async () => {
  const { windows, sent, call } = open();
  const ended: string[] = [];
  const run = (name: string, job: () => unknown) =>
    void windows.writes
      .underLock(job, new VirtualClock(), async (longer) => longer({ isHeld: () => true }))
      .then(() => ended.push(name));
  call(300);

  run('idle job', () => undefined);
  await settle();
  expect(ended).toEqual(['idle job']);
  while (sent.length > 0) {
    for (const { respond } of sent.splice(0)) respond();
    await settle();
  }
  run('writer', async () => [call(1), await settle()]);
  await settle().then(settle);
  expect(ended).toEqual(['idle job']);
  sent[0]?.respond();
  await settle();

  expect(ended).toEqual(['idle job', 'writer']);
});

it.each([1, 2, 3, 4, 5])(
  'runs each call once and in order, wherever batches are cut (seed %i)',
  async (seed) => {
    const random = new SeededRandom(seed, 'window');
    const { sent, call, ends, counted } = open({ hasBatches: true });
    const stop = new AbortController();
    const ran: number[] = [];
    let count = 0;

    for (let round = 0; round < 40 || sent.length > 0; round += 1) {
      const burst = round < 40 ? random.pick([0, 1, 9, 300, ...(round % 8 === 0 ? [5000] : [])]) : 0;
      call(burst, { signal: round < 20 && random.chance(0.3) ? stop.signal : undefined });
      count += burst;
      if (round === 20) stop.abort();
      await settle();
      for (const { items, respond } of sent.splice(0, random.between(1, 300))) {
        const length = items.length === 1 ? 1 : random.pick([0, 1, 100, 256]);
        ran.push(...items.slice(0, length));
        respond(length);
      }
      await settle();
    }

    const mayHaveRun = (item: number) => ['done', 'AbortError unknown'].includes(ends.get(item) as string);
    expect(ends.size).toBe(count);
    expect(counted()['wrong result']).toBeUndefined();
    expect(ran).toEqual([...new Set(ran)].sort((one, other) => one - other).filter(mayHaveRun));
    expect(ran.filter((item) => ends.get(item) === 'done')).toHaveLength(counted().done as number);
  },
);
