// @module-tag safety

import { describe, expect, test } from 'vitest';
import { quorumsMeet } from '../../../spec/lemmas/quorums.ts';
import { configurationEntry, members } from './members.ts';
import { PlantedCluster } from './planted-cluster.ts';
import { entriesOf } from './server-fixture.ts';

const leader = { role: 'leader.supported.heartbeat' } as const;
const joint = { configuration: members('n1 n2 n3 to n1 n4 n5'), configurationIndex: 1 };
/** A log whose first entry is a configuration of term 1. */
const log = [configurationEntry(1, 1, 'n1 n2 n3 to n1 n4 n5')];

describe('the majorities of two configurations', () => {
  test.each([
    ['n1 n2 n3', 'n1 n2 n3', true],
    ['n1 n2 n3', 'n1 n2 n3 n4', true],
    ['n1 n2 n3', 'n1 n2 n3 n4 n5', false],
    ['n1 n2 n3', 'n1 n2 n4', false],
    ['n1', 'n2', false],
    ['n1 n2 n3', 'n1 n2 n3 to n4 n5', true],
    ['n1 n2 n3 to n4 n5', 'n4 n5', true],
    ['n1 n2 n3 to n4 n5', 'n1 n2 n3 to n6 n7', true],
    ['n1 n2 n3 to n4 n5', 'n6 n7 n8', false],
    ['n1 n2 n3 to n4 n5 n6', 'n1 n2 n7', false],
    ['n1 n2 n3 to n1 n2 n4', 'n1 n2 n3 n4', true],
  ])('of %s and of %s: that they always share a server is %s (§6)', (one, other, expected) => {
    expect(quorumsMeet(members(one), members(other))).toBe(expected);
    expect(quorumsMeet(members(other), members(one))).toBe(expected);
  });
});

describe('configurations in force', () => {
  test('I10 finds two configurations whose majorities may share no server (§6)', () => {
    const cluster = new PlantedCluster();

    cluster.plant('n3', { configuration: members('n3 n4 n5') });

    expect(cluster.violated('n3')).toBe('I10');
    expect(cluster.violated('n1')).toBe('I10');
  });

  test('I10 accepts C-old,new together with C-old or C-new (§6)', () => {
    const cluster = new PlantedCluster({ n1: joint });

    cluster.plant('n3', { configuration: members('n1 n2 n3') }).plant('n2', joint);

    expect([cluster.violated('n3'), cluster.violated('n2')]).toEqual([null, null]);
  });

  test('I10 skips a server that is down, or knows no members (§6)', () => {
    const cluster = new PlantedCluster();

    cluster.plant('n3', { running: false, configuration: members('n3 n4 n5') });
    cluster.plant('n2', { configuration: members('') });

    expect([cluster.violated('n1'), cluster.violated('n2')]).toEqual([null, null]);
  });

  test('I10 skips a server without the committed entries, because it can decide nothing (§5.4.1, §6)', () => {
    const holding = { term: 1, log: entriesOf([1]) };
    const cluster = new PlantedCluster({ n2: holding });
    cluster.plant('n1', { ...holding, ...leader, vote: 'n1', commit: 1 }).look('n1');

    cluster.plant('n3', { configuration: members('n3 n4 n5') });

    expect(cluster.violated('n3')).toBeNull();
    expect(cluster.plant('n3', holding).violated('n3')).toBe('I10');
  });

  test('I11 finds a second change before the first is committed (§6)', () => {
    const cluster = new PlantedCluster();

    cluster.plant('n1', { configurationIndex: 2, earlierConfigurations: [0, 1] });

    expect(cluster.violated('n1')).toBe('I11');
  });

  test('I11 accepts a second change after the first is committed, also in the same step (§6)', () => {
    const holding = { term: 1, log: entriesOf([1, 1]) };
    const changing = { ...holding, configurationIndex: 2, earlierConfigurations: [0, 1] };
    const cluster = new PlantedCluster({ n2: holding });

    cluster.plant('n1', { ...changing, commit: 1 });
    expect(cluster.violated('n1')).toBeNull();

    cluster.plant('n2', changing);
    expect(cluster.violated('n2')).toBeNull();
  });

  test('I30 finds a server that does not use the latest configuration in its log (§6)', () => {
    const cluster = new PlantedCluster({ n1: { term: 1, log, ...joint } });
    expect(cluster.violated('n1')).toBeNull();

    cluster.plant('n2', { term: 1, log });

    expect(cluster.violated('n2')).toBe('I30');
  });

  test('I30 finds a server that could not return to an earlier configuration in its log (§6)', () => {
    const changes = [...log, configurationEntry(2, 1, 'n1 n4 n5')];
    const latest = { configuration: members('n1 n4 n5'), configurationIndex: 2 };

    const cluster = new PlantedCluster({ n1: { term: 1, log: changes, ...latest } });

    expect(cluster.violated('n1')).toBe('I30');
  });

  test('I23 finds a leader that has applied its own removal (§6, thesis §4.2.2)', () => {
    const leading = { ...leader, term: 1, vote: 'n1', log: entriesOf([1]), durable: 1 };
    const removed = { configuration: members('n2 n3'), configurationIndex: 1 };
    const holding = { term: 1, log: entriesOf([1]), durable: 1 };
    const cluster = new PlantedCluster({ n2: holding, n3: holding });

    cluster.plant('n1', { ...leading, ...removed, votesOf: ['n2', 'n3'], commit: 1 });
    expect(cluster.violated('n1')).toBeNull();

    cluster.plant('n1', { applied: 1 });
    expect(cluster.violated('n1', { applied: entriesOf([1]) })).toBe('I23');
  });
});

describe('a joint configuration', () => {
  const all = { ...joint, term: 1, log };

  test('I20 finds a leader with a majority of one configuration only (§6)', () => {
    const cluster = new PlantedCluster({ n1: joint, n4: joint, n5: joint });

    cluster.plant('n1', { ...leader, term: 1, vote: 'n1', votesOf: ['n1', 'n4', 'n5'] });

    expect(cluster.violated('n1')).toBe('I20');
    cluster.plant('n1', { votesOf: ['n1', 'n2', 'n4'] });
    expect(cluster.violated('n1')).toBeNull();
  });

  test('I8 finds a committed entry that is durable on a majority of one configuration only (§6)', () => {
    const cluster = new PlantedCluster({ n1: all, n4: all, n5: all });

    cluster.plant('n1', { commit: 1 });

    expect(cluster.violated('n1')).toBe('I8');
  });

  test('I8 uses the configuration that decided the commit, not a later one (§6)', () => {
    const holding = { term: 1, log: entriesOf([1]) };
    const cluster = new PlantedCluster({ n1: holding, n2: holding });
    cluster.plant('n1', { commit: 1 }).look('n1');

    cluster.plant('n1', { configuration: members('n1 n2 n3 n4') });
    cluster.plant('n3', { configuration: members('n1 n2 n3 n4') });

    expect(cluster.violated('n3')).toBeNull();
    expect(cluster.plant('n2', { log: [] }).violated('n2')).toBe('I8');
  });

  test('I8 uses the configuration that decided the commit, even if the next one was appended in the same step (§6)', () => {
    const grown = { configuration: members('n1 n2 n3 to n1 n2 n3 n4 n5'), configurationIndex: 2 };
    const before = { earlierConfigurations: [0], earlierMembers: members('n1 n2 n3') };
    const first = { term: 1, log: entriesOf([1]) };
    const both = [...first.log, configurationEntry(2, 1, 'n1 n2 n3 to n1 n2 n3 n4 n5')];
    const cluster = new PlantedCluster({ n1: first, n2: first, n4: {}, n5: {} });

    cluster.plant('n1', { ...grown, ...before, log: both, commit: 1 });

    expect(cluster.violated('n1')).toBeNull();
    const alone = new PlantedCluster({ n1: first, n4: {}, n5: {} });
    alone.plant('n1', { ...grown, ...before, log: both, commit: 1 });
    expect(alone.violated('n1')).toBe('I8');
  });

  test('I21 finds a server without the committed entries that could win both majorities (§6)', () => {
    const cluster = new PlantedCluster({ n1: all, n2: all, n4: all, n5: joint });

    cluster.plant('n1', { commit: 1 });
    expect(cluster.violated('n1')).toBeNull();

    const other = { ...joint, term: 2, log: entriesOf([2]) };
    const beaten = new PlantedCluster({ n1: all, n2: all, n3: other, n4: all, n5: joint });
    expect(beaten.plant('n1', { commit: 1 }).violated('n1')).toBe('I21');
  });
});
