// @module-tag safety

/** Which hosts may found the directory, for every way in which four hosts can list each other. */

import { expect, test } from 'vitest';
import type { Card } from '../../../spec/admission.ts';
import { foundingBarOf } from '../../../spec/rules/host-founders.ts';

type Lists = Readonly<Record<string, string>>;

const IDS = [...'abcd'];
const NEW = { history: null, waitsFor: null, isJoiner: false };

const cardOf = (name: string, peers: string, hasEntries = false) =>
  ({ name, history: null, hasEntries, host: { peers: [...peers], hasGroups: false } }) as unknown as Card;

/** The host has met all that have a list. */
function barOf(
  name: string,
  lists: Lists,
  neighbours = '',
  state: Parameters<typeof foundingBarOf>[0] = NEW,
) {
  const cards = Object.entries(lists).flatMap(([other, peers]) =>
    other === name ? [] : cardOf(other, peers),
  );
  return foundingBarOf(state, { name, peers: [...(lists[name] ?? '')], hasGroups: false }, cards, [
    ...neighbours,
  ]);
}

/** Each host has three bits of `number`, one for each other host. */
function listsNumbered(number: number): Lists {
  const listOf = (id: string, at: number) => {
    const others = IDS.filter((other) => other !== id).filter((_, bit) => (number >> (3 * at + bit)) & 1);
    return [id, [id, ...others].sort().join('')];
  };
  return Object.fromEntries(IDS.map(listOf));
}

/** One test for each list of the first two hosts, which keeps each below the limit on loops. */
const SHARES = 64;

test.each(Array.from({ length: SHARES }, (_, share) => share))(
  'two lists that may found a directory are equal, or have no host in common (share %i)',
  (share) => {
    const all = Array.from({ length: 8 ** IDS.length / SHARES }, (_, at) =>
      listsNumbered(at * SHARES + share),
    );

    const overlaps = all.filter((lists) => {
      const founders = new Set(IDS.filter((id) => barOf(id, lists) === null).map((id) => lists[id]));
      const hosts = [...[...founders].join('')];
      return new Set(hosts).size < hosts.length;
    });

    expect(overlaps).toEqual([]);
  },
);

test('a host founds no directory beside a neighbour whose peers do not lead to it', () => {
  const lists = { a: 'ab', b: 'ab', c: 'c' };

  expect(barOf('a', lists, 'c')).toEqual({ reason: 'otherPeers', hosts: ['c'] });
  expect(barOf('a', { ...lists, c: 'bc' }, 'c')).toBeNull();
});

test('a host founds no directory before it has met its peers, or if it is a new joiner', () => {
  expect(barOf('a', { a: 'ab' })).toEqual({ reason: 'unmet', hosts: ['b'] });
  expect(barOf('a', { a: 'a' }, '', { ...NEW, isJoiner: true })?.reason).toBe('isJoiner');
});

test('a host founds no directory once it has met a host that has one', () => {
  const own = { name: 'a', peers: ['a', 'b'], hasGroups: true };

  expect(foundingBarOf(NEW, own, [cardOf('b', 'ab', true)], [])).toEqual({ reason: 'exists', hosts: ['b'] });
  expect(barOf('a', { a: 'a' }, '', { ...NEW, waitsFor: 'b' })).toEqual({ reason: 'exists', hosts: ['b'] });
});
