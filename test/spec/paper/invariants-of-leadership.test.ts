import { describe, expect, test } from 'vitest';
import { appendEntries } from './events.ts';
import { members } from './members.ts';
import { PlantedCluster } from './planted-cluster.ts';
import { safety } from './safety-tag.ts';
import { entriesOf } from './server-fixture.ts';

const leading = { role: 'leader.supported.heartbeat', term: 1, vote: 'n1' } as const;
const standing = { role: 'candidate.volunteer', term: 2, vote: 'n1' } as const;

describe('a candidate', () => {
  test('I24 finds a learner that is a candidate (thesis §4.2.1)', safety, () => {
    const configuration = members('n2 n3 + n1');
    const cluster = new PlantedCluster({ n1: { configuration }, n2: { configuration } });

    cluster.plant('n1', { role: 'preCandidate' });

    expect(cluster.violated('n1')).toBe('I24');
  });

  test('I24 accepts a removed server whose removal may not be committed (thesis §4.2.2)', safety, () => {
    const later = { configuration: members('n2 n3'), configurationIndex: 1 };
    const earlier = { earlierConfigurations: [0], earlierMembers: members('n1 n2 n3') };
    const log = entriesOf([1]);
    const cluster = new PlantedCluster({ n1: { term: 1, log }, n2: { term: 1, log }, n3: { term: 1, log } });

    cluster.plant('n1', { ...later, ...earlier, ...standing });

    expect(cluster.violated('n1')).toBeNull();
    const late = new PlantedCluster({ n1: { term: 1, log }, n2: { term: 1, log }, n3: { term: 1, log } });
    late.plant('n1', { ...later, ...earlier, ...standing, commit: 1 });
    expect(late.violated('n1')).toBe('I24');
  });

  test('I75 finds a candidate that still knows a leader (thesis §9.6)', () => {
    const cluster = new PlantedCluster();

    cluster.plant('n1', { ...standing, leaderId: 'n2' });

    expect(cluster.violated('n1')).toBe('I75');
  });

  test('I25 finds a leader that becomes a candidate directly (Figure 4)', () => {
    const cluster = new PlantedCluster({ n1: leading });

    cluster.plant('n1', standing);

    expect(cluster.violated('n1')).toBe('I25');
    const resigned = new PlantedCluster({ n1: leading });
    resigned.plant('n1', { role: 'follower.silent' }).look('n1');
    expect(resigned.plant('n1', standing).violated('n1')).toBeNull();
  });
});

describe('a leader', () => {
  test('I26 finds a command that it accepts during a leadership transfer (thesis §3.10)', () => {
    const role = 'leader.supported.transferring.heartbeat';
    const cluster = new PlantedCluster({ n1: { ...leading, role } });

    cluster.plant('n1', { log: entriesOf([1]) });

    expect(cluster.violated('n1')).toBe('I26');
  });

  test('I27 finds a heartbeat that omits a follower (§5.2)', () => {
    const cluster = new PlantedCluster({ n1: { ...leading, match: { n2: 0, n3: 0 } } });
    const sent = [['n2', appendEntries({ from: 'n1', term: 1 })]] as const;

    expect(cluster.violated('n1', { event: 'heartbeatInterval', sent })).toBe('I27');
    const both = [...sent, ['n3', appendEntries({ from: 'n1', term: 1 })]] as const;
    expect(cluster.violated('n1', { event: 'heartbeatInterval', sent: both })).toBeNull();
  });

  test('I28 finds a matchIndex that an older response has decreased (§5.3)', () => {
    const log = entriesOf([1, 1]);
    const cluster = new PlantedCluster({ n1: { ...leading, log, match: { n2: 2 } }, n2: { term: 1, log } });

    cluster.plant('n1', { match: { n2: 1 } });

    expect(cluster.violated('n1')).toBe('I28');
    expect(cluster.plant('n1', { match: { n2: 2 } }).violated('n1')).toBeNull();
  });

  test('I28 does not compare with a session of an earlier term (§5.3)', () => {
    const log = entriesOf([1, 1]);
    const cluster = new PlantedCluster({ n1: { ...leading, log, match: { n2: 2 } }, n2: { term: 1, log } });
    expect(
      cluster.plant('n1', { role: 'follower.silent', term: 2, leaderId: null, match: {} }).look('n1'),
    ).toBeNull();
    expect(cluster.plant('n1', { ...leading, term: 3, log: entriesOf([1, 1, 3]) }).look('n1')).toBeNull();

    cluster.plant('n1', { match: { n2: 0 } });

    expect(cluster.look('n1')).toBeNull();
  });

  test(
    'I29 finds a leader that is replaced although its vote is needed (§5.2, thesis §6.4.1)',
    safety,
    () => {
      const log = entriesOf([1]);
      const given = { term: 1, log, commit: 1, applied: 1, durable: 1, configuration: members('n1 + n2 n3') };
      const cluster = new PlantedCluster({ n1: { ...given, ...leading }, n2: given, n3: given });

      cluster.plant('n2', { role: 'leader.supported.heartbeat', term: 2, vote: 'n2' });

      expect(cluster.violated('n1')).toBe('I29');
      expect(cluster.plant('n1', { role: 'follower.silent' }).violated('n1')).toBeNull();
    },
  );
});
