import { beforeEach, describe, expect, it } from 'vitest';
import { WatchedHistory } from '../../../../tools/verification/torture/watches/watched-history.ts';

let history: WatchedHistory;
const put = (revision: number, key: string, value = 'v') => ({ revision, key, value });

beforeEach(() => {
  history = new WatchedHistory();
});

it('a watcher that receives every revision once, in order and complete, has no violation', () => {
  history.acknowledge([put(3, 'a'), put(3, 'b')]);

  const next = history.take('w1', 2, [put(2, 'a'), put(3, 'a'), put(3, 'b')]);

  expect(history.take('w1', next, [{ revision: 4, key: 'a', value: null }])).toBe(5);
  expect(history.violations).toEqual([]);
});

describe('a violation is', () => {
  it('a revision that is missing', () => {
    expect(history.take('w1', 2, [put(2, 'a'), put(4, 'a')])).toBe(5);

    expect(history.violations).toEqual(['w1 received revision 4, but not 3.']);
  });

  it('a revision that is duplicated or out of order', () => {
    history.take('w1', 5, [put(4, 'a')]);

    expect(history.violations).toEqual(['w1 received events of revision 4 after 4.']);
  });

  it('a revision that is split across two responses', () => {
    history.acknowledge([put(2, 'a'), put(2, 'b')]);

    const next = history.take('w1', 2, [put(2, 'a')]);
    history.take('w1', next, [put(2, 'b')]);

    expect(history.violations).toEqual([
      'w1 has for revision 2: a = v. Others have: a = v, b = v.',
      'w1 received events of revision 2 after 2.',
      'w1 has for revision 2: b = v. Others have: a = v, b = v.',
    ]);
  });

  it('a revision that differs between two servers', () => {
    history.take('w1', 2, [put(2, 'a', 'v')]);
    history.take('w2', 2, [put(2, 'a', 'other')]);

    expect(history.violations).toEqual(['w2 has for revision 2: a = other. Others have: a = v.']);
  });

  it('a reported compaction that never happened', () => {
    history.compact(7);

    expect(history.skip('w1', 3, 8)).toBe(8);
    expect(history.violations).toEqual([]);
    expect(history.skip('w1', 8, 9)).toBe(9);
    expect(history.violations).toEqual([
      'w1 waited for revision 8, and was told to continue at 9; the store was compacted up to 7.',
    ]);
  });
});
