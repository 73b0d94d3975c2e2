import { describe, expect, it } from 'vitest';
import { KeyValueMachine } from '../../../runtime/store/key-value-machine.ts';
import type { KvRequest } from '../../../runtime/store/requests.ts';
import { decodeResult } from '../../../runtime/store/result-encoding.ts';
import { CONTENT_BYTES } from '../../../runtime/store/snapshot-format.ts';
import { cutAt, piecesOf, type Snapshotting, wholeOf, writeAll } from '../contracts/snapshot-pieces.ts';
import { answerBytes, answerTo, ask, compact, del, key, put, range, txn } from './kv-driver.ts';

const hash: KvRequest = { kind: 'hash', revision: 0, from: key(''), seed: 0 };

/** A machine, and its deferred work. */
class Laggard {
  readonly #later: (() => void)[] = [];
  readonly machine: Snapshotting = new KeyValueMachine({ later: (work) => this.#later.push(work) });

  rest(): void {
    while (this.#later.length > 0) this.#later.shift()?.();
  }
}

/** Both machines get the same requests, and then all queries about their state. */
function expectAlike(one: Laggard, other: Laggard, requests: readonly KvRequest[]): void {
  for (const request of requests) {
    expectSameAnswer(one, other, request);
    expectSameAnswer(one, other, hash);
  }
  expectSameAnswer(one, other, { kind: 'members' });
  for (let revision = 1; revision <= 60; revision++) {
    expectSameAnswer(one, other, range('\0', { rangeEnd: key('\0'), revision }));
  }
  expect(sizeOf(other)).toEqual(sizeOf(one));
  expectSameBytes(wholeOf(other.machine.snapshot()), wholeOf(one.machine.snapshot()));
}

function expectSameAnswer(one: Laggard, other: Laggard, request: KvRequest): void {
  const answers = [one, other].map(({ machine }) => answerBytes(machine, request)) as [
    Uint8Array,
    Uint8Array,
  ];
  if (Buffer.compare(...answers) !== 0) expect(decodeResult(answers[1])).toEqual(decodeResult(answers[0]));
}

function expectSameBytes(actual: Uint8Array, expected: Uint8Array): void {
  // `toEqual` is slow, but shows the difference.
  const order = Buffer.compare(actual, expected);
  if (order !== 0) expect(actual).toEqual(expected);
  expect(order).toBe(0);
}

/** After all compacted versions are freed. The layout of the memory is not part of the state. */
function sizeOf(laggard: Laggard): unknown {
  laggard.rest();
  const answer = ask(laggard.machine, { kind: 'size' }) as Record<string, unknown>;
  expect(answer.isSwept).toBe(true);
  return { ...answer, bytes: 0 };
}

function laggardAfter(requests: readonly KvRequest[]): Laggard {
  const laggard = new Laggard();
  for (const request of requests) answerTo(laggard.machine, request);
  return laggard;
}

describe('a machine that is restored from a snapshot', () => {
  it('has the same announcements, whatever their order was', () => {
    const announce = (name: string): KvRequest => ({
      kind: 'announce',
      member: key(name),
      name: key(name),
      clientUrls: [],
    });
    const [one, other] = [
      laggardAfter([announce('n1'), announce('n2')]),
      laggardAfter([announce('n2'), announce('n1')]),
    ];

    expectAlike(one, other, []);
  });

  it('keeps both versions of a key that a transaction set and deleted', () => {
    const original = laggardAfter([
      put('a', '1'),
      txn([], [put('a', '2'), del('a', { rangeEnd: key('\0') })]),
    ]);
    const restored = new Laggard();

    writeAll(restored.machine.restore(), [wholeOf(original.machine.snapshot())]);

    expectAlike(original, restored, [put('a', '4'), compact(3), put('b', '5')]);
  });

  it('frees versions in the order in which they were replaced, not in the order of the keys', () => {
    const rounds = Array.from({ length: 3000 }, (_, at) => put(`k${(at * 7) % 1000}`, `${at}`));
    const original = laggardAfter(rounds);
    const restored = new Laggard();

    writeAll(restored.machine.restore(), [wholeOf(original.machine.snapshot())]);

    const compactions = [1500, 1501, 2500, 3000].map(compact);
    for (const each of compactions) expectAlike(original, restored, [each, put('k1'), put('k2')]);
  });

  it('has keys and values that are longer than a section', () => {
    const long = 'x'.repeat(3 * CONTENT_BYTES + 1);
    const original = laggardAfter([put(long, '1'), put('a', long), put('a', 'short'), put('b', long)]);
    const restored = new Laggard();

    const whole = wholeOf(original.machine.snapshot());
    writeAll(restored.machine.restore(), cutAt(whole, [0.1, 0.2, 0.7]));

    expect(whole.length).toBeGreaterThan(9 * CONTENT_BYTES);
    expectAlike(original, restored, [put('b', 'short'), compact(4)]);
  });
});

describe('a snapshot', () => {
  const many = 30_000;
  const named = (name: number) => `k${String(name).padStart(6, '0')}`;
  const size = (machine: KeyValueMachine) => ask(machine, { kind: 'size' }) as Record<string, number>;

  it('has chunks of 64 KiB, and empty ones if the search for the next key takes long', () => {
    const { machine } = laggardAfter([put(named(0)), put(named(many))]);
    const expected = wholeOf(machine.snapshot());
    const source = machine.snapshot();
    for (let name = 1; name < many; name++) answerTo(machine, put(named(name), 'x'.repeat(100)));

    const pieces = piecesOf(source);
    const full = piecesOf(machine.snapshot()).map(({ length }) => length);

    expect(pieces.filter(({ length }) => length === 0).length).toBeGreaterThan(3);
    expect(Buffer.concat(pieces).equals(expected)).toBe(true);
    expect(Math.min(...full.slice(1, -1))).toBe(CONTENT_BYTES + 12);
    expect(Math.max(...full)).toBe(CONTENT_BYTES + 20);
  });

  it('keeps a value that moves while it is written, although another store reuses its memory', () => {
    const [own, other] = [new Laggard(), new Laggard()];
    const names = Array.from({ length: 300 }, (_, at) => `k${at}`);
    for (const name of names) {
      ask(own.machine, put(name, `${name} `.repeat(200)));
      // The gaps are small, so that only the defragmentation below moves the values.
      ask(own.machine, put(`${name}/gap`, ' '.repeat(300)));
    }
    for (const name of names) ask(own.machine, del(`${name}/gap`));
    ask(own.machine, compact(1 + 3 * names.length));
    own.rest();
    const expected = wholeOf(own.machine.snapshot());
    const source = own.machine.snapshot();

    const first = source.next() as Uint8Array;
    ask(own.machine, { kind: 'defragment' });
    own.rest();
    for (const name of names) ask(other.machine, put(name, 'x'.repeat(4000)));

    expectSameBytes(Buffer.concat([first, wholeOf(source)]), expected);
  });

  it('ends with the last key of its state, however many are added later', () => {
    const { machine } = laggardAfter([put('a'), put('c'), del('c')]);
    const source = machine.snapshot();
    for (let name = 0; name < many; name++) answerTo(machine, put(named(name)));

    expect(piecesOf(source)).toHaveLength(1);
  });

  it.each(['at once', 'later'])(
    'keeps what is compacted meanwhile; when it is closed, that is freed %s',
    (when) => {
      const later: (() => void)[] = [];
      const options = when === 'later' ? { later: (work: () => void) => later.push(work) } : {};
      const machine = new KeyValueMachine(options);
      const work = () => {
        while (later.length > 0) later.shift()?.();
      };
      for (let round = 0; round < 20; round++) answerTo(machine, put('k', 'x'.repeat(10_000)));
      const [first, second] = [machine.snapshot(), machine.snapshot()];

      answerTo(machine, compact(20));
      work();
      expect(size(machine)).toMatchObject({ isSwept: false });
      first.close();
      work();
      expect(size(machine).bytesInUse).toBeGreaterThan(200_000);
      second.close();
      work();

      expect(size(machine)).toMatchObject({ isSwept: true });
      expect(size(machine).bytesInUse).toBeLessThan(25_000);
    },
  );

  it('does not affect the new state if it is closed after a restore', () => {
    const machine = new KeyValueMachine();
    for (const request of [put('k', '1'), put('k', '2')]) answerTo(machine, request);
    const source = machine.snapshot();
    writeAll(machine.restore(), [wholeOf(laggardAfter([put('a', '1'), put('a', '2')]).machine.snapshot())]);

    const held = machine.snapshot();
    answerTo(machine, compact(3));
    source.close();

    expect(size(machine)).toMatchObject({ isSwept: false });
    held.close();
    expect(size(machine)).toMatchObject({ isSwept: true });
  });
});

it('a snapshot that lends its chunks has the same bytes, in a few buffers', () => {
  const machine = new KeyValueMachine();
  for (const name of 'abcdefghij') ask(machine, put(name, name.repeat(CONTENT_BYTES)));
  const source = machine.snapshot();
  const copies: Uint8Array[] = [];
  const buffers = new Set<ArrayBufferLike>();

  source.lendChunks?.();
  for (let chunk = source.next(); chunk !== null; chunk = source.next()) {
    copies.push(chunk.slice());
    buffers.add(chunk.buffer);
  }

  expect(Buffer.concat(copies).equals(Buffer.concat(piecesOf(machine.snapshot())))).toBe(true);
  expect(buffers.size).toBeLessThan(5);
});
