import { beforeEach, expect, it } from 'vitest';
import { KeyHistory } from '../../../../tools/verification/torture/history.ts';

let keyHistory: KeyHistory;
const stored = (value: string, modRevision: number, version: number) => {
  return { key: 'k', value, modRevision, version };
};

beforeEach(() => {
  keyHistory = new KeyHistory('k');
  keyHistory.acknowledgePut(5, 'a');
  keyHistory.acknowledgePut(9, 'b');
});

it('the stored value may come from the last acknowledged put, or a later one with unknown outcome', () => {
  expect(keyHistory.difference(stored('b', 9, 2))).toBeNull();
  keyHistory.recordUnknownPut('c');
  expect(keyHistory.difference(stored('c', 12, 3))).toBeNull();
  expect(keyHistory.difference(stored('b', 9, 3))).toBeNull();
});

it('an older value, or none, shows that a put was lost', () => {
  expect(keyHistory.difference(stored('a', 5, 1))).toMatch(/revision 9 is lost/);
  expect(keyHistory.difference(undefined)).toMatch(/revision 9 is lost/);
});

it('a key may be missing if it was deleted, or if the outcome of a removal is unknown', () => {
  keyHistory.recordUnknownRemoval();
  expect(keyHistory.difference(undefined)).toBeNull();
  keyHistory.acknowledgeRemoval(11);
  expect(keyHistory.difference(undefined)).toBeNull();
  expect(keyHistory.difference(stored('b', 9, 2))).toMatch(/revision 11 is lost/);
});

it('the value of a refused put, or of another revision, is a difference', () => {
  expect(keyHistory.difference(stored('refused', 12, 3))).toMatch(/no put of this value/);
  expect(keyHistory.difference(stored('a', 9, 2))).toMatch(/another write/);
});

it('the version of a key shows that a put took effect twice', () => {
  expect(keyHistory.difference(stored('b', 9, 3))).toMatch(/was put 3 times instead of 2 to 2 times/);
});

it('a put of unknown outcome must not be lost after it was read once', () => {
  keyHistory.recordUnknownPut('c');
  keyHistory.observe(stored('c', 12, 3));

  expect(keyHistory.difference(stored('c', 12, 3))).toBeNull();
  expect(keyHistory.difference(stored('b', 9, 2))).toMatch(/revision 12 is lost/);
  keyHistory.acknowledgePut(15, 'd');
  expect(keyHistory.difference(stored('d', 15, 3))).toMatch(/was put 3 times instead of 4 to 4 times/);
});
