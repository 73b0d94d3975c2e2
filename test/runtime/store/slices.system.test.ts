/** Requests in slices. `swarm/` compares their responses with those of requests without slices. */
import { describe, expect, it } from 'vitest';
import type { SlicedWork } from '../../../runtime/raft/state-machine.ts';
import { KeyValueMachine } from '../../../runtime/store/key-value-machine.ts';
import { encodeRequest } from '../../../runtime/store/request-encoding.ts';
import type { KvRequest } from '../../../runtime/store/requests.ts';
import { decodeResult } from '../../../runtime/store/result-encoding.ts';
import { answerBytes, answerTo, del, key, put, range, txn } from './kv-driver.ts';

/** Limits with which every possible request runs in slices, as short as possible. */
const smallest = { keysAtOnce: 0, bytesAtOnce: 0, unitsPerSlice: 1 };
const isQuery = ({ kind }: KvRequest) =>
  ['range', 'hash', 'size', 'members', 'lease', 'leases'].includes(kind);

function begin(machine: KeyValueMachine, request: KvRequest): Uint8Array | SlicedWork {
  const bytes = encodeRequest(request);
  return isQuery(request) ? machine.queryInSlices(bytes) : machine.applyInSlices(bytes);
}

/** The answer, and the number of slices; 0 without slices. */
function finish(work: Uint8Array | SlicedWork): { answer: Uint8Array; slices: number } {
  if (work instanceof Uint8Array) return { answer: work, slices: 0 };
  for (let slices = 1; ; slices++) {
    const answer = work.next();
    if (answer !== null) return { answer, slices };
  }
}

const everything = range('\0', { rangeEnd: key('\0') });

function filled(count: number, limits = {}): KeyValueMachine {
  const machine = new KeyValueMachine({ limits });
  for (let name = 0; name < count; name++) answerTo(machine, put(`k${10_000 + name}`, `${name % 7}`));
  return machine;
}

it('a range returns long values that are overwritten and compacted before they are copied', () => {
  const [plain, sliced] = [new KeyValueMachine(), new KeyValueMachine({ limits: smallest })];
  const putAll = (machine: KeyValueMachine, letter: string) => {
    for (let name = 0; name < 100; name++) answerTo(machine, put(`k${name}`, letter.repeat(30 * name)));
  };
  for (const machine of [plain, sliced]) putAll(machine, 'a');

  const work = begin(sliced, everything) as SlicedWork;
  for (let slice = 0; slice < 110; slice++) expect(work.next()).toBeNull();
  putAll(sliced, 'b');
  answerTo(sliced, { kind: 'compact', revision: 201 });
  putAll(sliced, 'c');

  expect(Buffer.from(finish(work).answer).equals(answerBytes(plain, everything))).toBe(true);
});

describe('a slice reads no more keys than its limit', () => {
  const keys = 5000;
  const unitsPerSlice = 500;
  const least = keys / unitsPerSlice;

  it.each([
    ['a range', everything],
    ['a range of an old revision', { ...everything, revision: 2000 }],
    ['a range that is sorted', { ...everything, sortTarget: 'version', sortOrder: 'descend' }],
    ['a range that is filtered', { ...everything, minModRevision: keys, limit: 1 }],
    ['a deletion', del('k', { rangeEnd: key('l') })],
    ['a deletion with the pairs before', del('k', { rangeEnd: key('l'), prevKv: true })],
    ['a comparison', txn([{ ...everything, result: 'greater', target: 'mod', value: 0 }], [put('a')])],
    ['a nested transaction', txn([], [txn([], [everything]), put('a')])],
    ['a checksum', { kind: 'hash', revision: 0, from: key(''), seed: 0 }],
  ] as [string, KvRequest][])('%s', (_, request) => {
    const machine = filled(keys, { unitsPerSlice });

    expect(finish(begin(machine, request)).slices).toBeGreaterThanOrEqual(least);
  });
});

it('a transaction does not measure the values that lie far beyond the limit of its range', () => {
  const machine = filled(1000);
  answerTo(machine, put('last', 'x'.repeat(1024 * 1024)));

  expect(finish(begin(machine, txn([], [{ ...everything, limit: 10 }]))).slices).toBe(0);
});

it('an answer above the limit is dropped, and the command still takes effect', () => {
  const machine = filled(5000, { maxResultBytes: 100_000 });
  const remove = txn([], [everything, put('a'), del('k', { rangeEnd: key('l') })]);

  const [read, removed, after] = [everything, remove, everything].map((request) =>
    decodeResult(finish(begin(machine, request)).answer),
  );

  expect([read, removed]).toEqual(Array(2).fill({ kind: 'refused', refusal: 'answerTooLarge' }));
  expect(after).toMatchObject({ kind: 'range', count: 1 });
});
