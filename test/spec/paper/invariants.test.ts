import { describe, expect, test } from 'vitest';
import { invariants } from '../../../spec/properties/invariants.ts';
import { requestVoteResponse } from './events.ts';
import { PlantedCluster } from './planted-cluster.ts';
import { safety } from './safety-tag.ts';
import { entriesOf, entryOf } from './server-fixture.ts';

const leader = { role: 'leader.supported.heartbeat' } as const;
const other = { ...entryOf(1, 1), command: Uint8Array.of(99) };

describe('the safety properties of Figure 3', () => {
  test('I1 finds a second leader in one term (§5.2)', safety, () => {
    const cluster = new PlantedCluster({ n1: { ...leader, term: 1, vote: 'n1' } });

    cluster.plant('n2', { ...leader, term: 1, vote: 'n2' });

    expect(cluster.violated('n2')).toBe('I1');
  });

  test('I1 accepts a second leader in another term (§5.2)', safety, () => {
    const cluster = new PlantedCluster({ n1: { ...leader, term: 1, vote: 'n1' } });

    cluster.plant('n2', { ...leader, term: 2, vote: 'n2' });

    expect(cluster.violated('n2')).toBeNull();
  });

  test('I20 finds a leader that was elected by a minority (§5.2)', safety, () => {
    const cluster = new PlantedCluster();

    cluster.plant('n1', { ...leader, term: 1, vote: 'n1', votesOf: ['n1'] });

    expect(cluster.violated('n1')).toBe('I20');
  });

  test('I20 finds a leader whose own vote is not durable (§5.2)', safety, () => {
    const cluster = new PlantedCluster();

    cluster.plant('n1', { ...leader, term: 1, vote: 'n1', votesOf: ['n1', 'n2'], disk: { vote: null } });

    expect(cluster.violated('n1')).toBe('I20');
  });

  test('I20 counts only votes for this leader in this term (§5.2)', safety, () => {
    const cluster = new PlantedCluster({ n2: { ...leader, term: 1, vote: 'n2' } });

    cluster.plant('n1', { ...leader, term: 2, vote: 'n1', votesOf: ['n2'] });

    expect(cluster.violated('n1')).toBeNull();
    expect(cluster.plant('n1', { term: 3, votesOf: ['n1'] }).violated('n1')).toBe('I20');
  });

  test('I2 finds two commands at one index and term (§5.3)', safety, () => {
    const cluster = new PlantedCluster({ n1: { term: 1, log: entriesOf([1]) } });

    cluster.plant('n2', { term: 1, log: [other] });

    expect(cluster.violated('n2')).toBe('I2');
  });

  test('I2 finds logs that match at an index, but not before it (§5.3)', safety, () => {
    const cluster = new PlantedCluster({ n1: { term: 3, log: entriesOf([1, 3]) } });

    cluster.plant('n2', { term: 3, log: entriesOf([2, 3]) });

    expect(cluster.violated('n2')).toBe('I2');
  });

  test('I2 finds an entry at the wrong index (§5.3)', safety, () => {
    const cluster = new PlantedCluster();

    cluster.plant('n2', { term: 1, log: [entryOf(2, 1)] });

    expect(cluster.violated('n2')).toBe('I2');
  });

  test('I3 finds a new leader without a committed entry (§5.4)', safety, () => {
    const holding = { term: 1, log: entriesOf([1]) };
    const cluster = new PlantedCluster({ n2: holding, n1: { ...holding, ...leader, vote: 'n1', commit: 1 } });
    cluster.look('n1');

    cluster.plant('n3', { ...leader, term: 2, vote: 'n3', log: [] });

    expect(cluster.violated('n3')).toBe('I3');
  });

  test('I3 finds an old leader that commits an entry which a newer leader lacks (§5.4)', safety, () => {
    const holding = { term: 1, log: entriesOf([1]) };
    const n1 = { ...holding, ...leader, vote: 'n1' };
    const cluster = new PlantedCluster({ n1, n2: holding, n3: { ...leader, term: 2, vote: 'n3' } });

    cluster.plant('n1', { commit: 1 });

    expect(cluster.violated('n1')).toBe('I3');
  });

  test(
    'I3 accepts a late leader of a term before the one in which an entry was committed (§5.4)',
    safety,
    () => {
      const holding = { term: 3, log: entriesOf([3]) };
      const n1 = { ...holding, ...leader, vote: 'n1', commit: 1 };
      const cluster = new PlantedCluster({ n2: holding, n3: { term: 2 } });
      cluster.plant('n1', n1).look('n1');

      cluster.plant('n3', { ...leader, term: 2, vote: 'n3' });

      expect(cluster.violated('n3')).toBeNull();
    },
  );

  test(
    'I21 finds the commit of Figure 8, where a majority would still elect another log (§5.4.2)',
    safety,
    () => {
      const copied = { term: 4, log: entriesOf([1, 2]) };
      const cluster = new PlantedCluster({ n2: copied, n3: { term: 3, log: entriesOf([1, 3]) } });

      cluster.plant('n1', { ...copied, ...leader, vote: 'n1', log: entriesOf([1, 2, 4]), commit: 2 });

      expect(cluster.violated('n1')).toBe('I21');
    },
  );

  test('I21 accepts it together with an entry of the leader’s own term (§5.4.2)', safety, () => {
    const copied = { term: 4, log: entriesOf([1, 2, 4]) };
    const cluster = new PlantedCluster({ n2: copied, n3: { term: 3, log: entriesOf([1, 3]) } });

    cluster.plant('n1', { ...copied, ...leader, vote: 'n1', commit: 3 });

    expect(cluster.violated('n1')).toBeNull();
  });

  test('I4 finds two commands applied at one index (§5.4.3)', safety, () => {
    const cluster = new PlantedCluster();
    cluster.look('n1', { applied: [entryOf(1, 1)] });

    const violated = cluster.violated('n2', { applied: [other] });

    expect(violated).toBe('I4');
  });

  test('I4 finds a skipped index (§5.3)', safety, () => {
    const cluster = new PlantedCluster();

    const violated = cluster.violated('n1', { applied: [entryOf(2, 1)] });

    expect(violated).toBe('I4');
  });

  test('I5 finds a leader that changes its log (§5.3)', safety, () => {
    const cluster = new PlantedCluster({ n1: { ...leader, term: 2, vote: 'n1', log: entriesOf([1, 2]) } });

    cluster.plant('n1', { log: entriesOf([1]) });

    expect(cluster.violated('n1')).toBe('I5');
  });

  test('I5 accepts a follower that changes its log (§5.3)', safety, () => {
    const cluster = new PlantedCluster({ n1: { term: 2, log: entriesOf([1, 1]) } });

    cluster.plant('n1', { log: entriesOf([1, 2]) });

    expect(cluster.violated('n1')).toBeNull();
  });
});

describe('values that never decrease', () => {
  test('I6 finds a term that decreases (§5.1)', () => {
    const cluster = new PlantedCluster({ n1: { term: 2, disk: { term: 0 } } });

    cluster.plant('n1', { term: 1 });

    expect(cluster.violated('n1')).toBe('I6');
  });

  test('I6 finds a vote that changes within a term (§5.2)', () => {
    const cluster = new PlantedCluster({ n1: { term: 2, vote: 'n2', disk: { term: 0, vote: null } } });

    cluster.plant('n1', { vote: 'n3' });

    expect(cluster.violated('n1')).toBe('I6');
  });

  test('I6 finds a disk that loses its vote (§5.2)', () => {
    const cluster = new PlantedCluster({ n1: { term: 2, vote: 'n2' } });

    cluster.plant('n1', { disk: { term: 2, vote: null } });

    expect(cluster.violated('n1')).toBe('I6');
  });

  test('I6 finds a server that starts with an older term than its disk has (§5.1)', () => {
    const cluster = new PlantedCluster({ n1: { term: 2 } });
    cluster.plant('n1', { running: false }).look('n1', { event: null });

    cluster.plant('n1', { running: true, term: 0, disk: { term: 2 } });

    expect(cluster.violated('n1', { event: null })).toBe('I6');
  });

  test('I6 accepts that a crash undoes a term that was not durable (§5.1)', safety, () => {
    const cluster = new PlantedCluster({ n1: { term: 2, disk: { term: 1 } } });
    cluster.plant('n1', { running: false }).look('n1', { event: null });

    cluster.plant('n1', { running: true, term: 1 });

    expect(cluster.violated('n1', { event: null })).toBeNull();
  });

  test('I6 finds votes for two candidates in one term (§5.2)', () => {
    const cluster = new PlantedCluster({ n1: { term: 1, vote: 'n2' } });
    const vote = requestVoteResponse({ from: 'n1', term: 1 });

    const violated = cluster.violated('n1', {
      sent: [
        ['n2', vote],
        ['n3', vote],
      ],
    });

    expect(violated).toBe('I6');
  });

  test('I7 finds a commitIndex that decreases (Figure 2)', () => {
    const holding = { term: 1, log: entriesOf([1, 1]) };
    const cluster = new PlantedCluster({ n2: holding, n1: { ...holding, commit: 2 } });
    cluster.look('n1');

    cluster.plant('n1', { commit: 1 });

    expect(cluster.violated('n1')).toBe('I7');
  });

  test('I7 accepts that a restart begins at 0 (Figure 2)', safety, () => {
    const holding = { term: 1, log: entriesOf([1]) };
    const cluster = new PlantedCluster({ n2: holding });
    cluster.plant('n1', { ...holding, commit: 1 }).look('n1');
    cluster.plant('n1', { running: false }).look('n1', { event: null });

    cluster.plant('n1', { running: true, commit: 0 });

    expect(cluster.violated('n1', { event: null })).toBeNull();
  });
});

describe('pending requests', () => {
  const leading = { ...leader, term: 1, vote: 'n1', log: entriesOf([1]), durable: 1, match: { n2: 0 } };

  test('I19 accepts a leader with a pending command that is not applied (§8)', () => {
    const cluster = new PlantedCluster();

    expect(cluster.plant('n1', { ...leading, pending: [1] }).violated('n1')).toBeNull();
  });

  test('I19 finds a command that was applied but not answered (§8)', () => {
    const holding = { term: 1, log: entriesOf([1]), durable: 1 };
    const cluster = new PlantedCluster({ n2: holding, n3: holding });

    cluster.plant('n1', { ...leading, pending: [1], commit: 1, applied: 1 });

    expect(cluster.violated('n1', { applied: entriesOf([1]) })).toBe('I19');
  });

  test.each([
    ['proposals', { pending: [1], match: {} }],
    ['what it knew of followers', {}],
    ['reads', { readsWait: true, match: {} }],
    ['the number of a round of reads', { readRound: 1, match: {} }],
  ])('I19 finds a former leader that keeps %s (Figure 2)', (_what, kept) => {
    const cluster = new PlantedCluster();

    cluster.plant('n1', { ...leading, ...kept, role: 'follower.silent' });

    expect(cluster.violated('n1')).toBe('I19');
  });
});

test('every invariant has its own id and a citation', () => {
  const ids = invariants.map(({ id }) => id);

  expect(new Set(ids).size).toBe(ids.length);
  expect(invariants.filter(({ paper }) => !/§|Figure/.test(paper))).toEqual([]);
});
