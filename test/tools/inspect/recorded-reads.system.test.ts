import { describe, expect, test } from 'vitest';
import { decidingConditions, type GuardResult } from '../../../tools/inspect/why/guard-result.ts';
import { RecordedReads } from '../../../tools/inspect/why/recorded-reads.ts';

const state = {
  term: 3,
  voters: ['n1', 'n2'],
  granted: new Set(['n1']),
  followers: new Map([
    ['n2', { id: 'n2', matchIndex: 4 }],
    ['n3', { id: 'n3', matchIndex: 2 }],
  ]),
  log: [
    { index: 8, term: 2 },
    { index: 9, term: 3 },
  ],
  transfer: null,
  snapshot: { index: 7, bytes: new Uint8Array(3) },
};

function readsOf(rule: (given: typeof state) => unknown): readonly string[] {
  const reads = new RecordedReads();
  rule(reads.record('state', state));
  return reads.list().map(({ path, value }) => `${path} = ${value}`);
}

describe('the values that a rule has read', () => {
  test('are fields, entries by index, and followers by id', () => {
    expect(readsOf(({ term, transfer }) => [term, transfer])).toEqual([
      'state.term = 3',
      'state.transfer = null',
    ]);
    expect(readsOf(({ log }) => [log.length, log[1]?.term, log[2]])).toEqual([
      'state.log.length = 2',
      'state.log[index 9].term = 3',
      'state.log[2] = nothing',
    ]);
    expect(readsOf(({ followers }) => followers.get('n2')?.matchIndex)).toEqual([
      'state.followers.get(n2).matchIndex = 4',
    ]);
    expect(readsOf(({ followers }) => [followers.has('n9'), followers.size])).toEqual([
      'state.followers.has(n9) = false',
      'state.followers.size = 2',
    ]);
  });

  test('are whole lists of names, and objects whose fields were not read', () => {
    expect(readsOf(({ voters, granted }) => voters.filter((one) => granted.has(one)))).toEqual([
      'state.voters = [n1, n2]',
      'state.granted = {n1}',
    ]);
    expect(readsOf(({ snapshot }) => snapshot !== null)).toEqual([
      'state.snapshot = { index: 7, bytes: 3 bytes }',
    ]);
  });

  test('are the same as in the state, for every way to read a map', () => {
    const indices = ({ followers }: typeof state) => [
      ...[...followers].map(([id, { matchIndex }]) => `${id} ${matchIndex}`),
      ...[...followers.values()].map(({ matchIndex }) => matchIndex),
      ...followers.keys(),
    ];
    const reads = new RecordedReads();
    const recorded = reads.record('state', state);

    expect(indices(recorded)).toEqual(indices(state));
    expect(recorded.followers.get('n2') === [...recorded.followers.values()][0]).toBe(true);
  });

  test('are limited in number', () => {
    const reads = readsOf(() => {});
    const many = new RecordedReads();
    const list = many.record(
      'list',
      Array.from({ length: 40 }, (_, position) => ({ position })),
    );
    for (const { position } of list) expect(position).toBeLessThan(40);

    expect(reads).toEqual([]);
    expect(many.list()).toHaveLength(13);
    expect(many.list().at(-1)).toEqual({ path: '…', value: expect.stringMatching(/^\d+ more$/) });
  });
});

describe('the conditions that decided a guard', () => {
  const atom = (name: string, holds: boolean): GuardResult => ({ kind: 'atom', name, holds, reads: [] });
  const namesIn = (truth: GuardResult) => decidingConditions(truth).map(({ name }) => name);

  test('are the false ones of a false `and`, and all of a true one', () => {
    const operands = [atom('a', true), atom('b', false), atom('c', false)];

    expect(namesIn({ kind: 'and', holds: false, operands })).toEqual(['b', 'c']);
    expect(namesIn({ kind: 'or', holds: true, operands })).toEqual(['a']);
    expect(namesIn({ kind: 'and', holds: true, operands: [atom('a', true), atom('d', true)] })).toEqual([
      'a',
      'd',
    ]);
    expect(namesIn({ kind: 'not', holds: false, operands: [{ kind: 'or', holds: true, operands }] })).toEqual(
      ['a'],
    );
  });
});
