import { describe, expect, test } from 'vitest';
import { appendEntries, entriesSaved, installSnapshot, snapshotMark, snapshotSaved } from './events.ts';
import { configurationEntry, members } from './members.ts';
import { answerOf, empty, mark, received } from './received-snapshot.ts';
import { safety } from './safety-tag.ts';
import { entriesOf, entryOf, follower } from './server-fixture.ts';

describe('a durable snapshot from the leader', () => {
  test('replaces an empty log and the state machine, and is then acknowledged (§7)', () => {
    const server = received(empty()).step(snapshotSaved(mark));

    expect(server.last.orders).toEqual(['saveLogStart', 'restore', 'useConfiguration', 'send']);
    expect(server.last.logStarts).toEqual([{ start: { index: 4, term: 1 }, keepsRest: false }]);
    expect(server.last.restored).toEqual([mark]);
    expect(server.last.sent).toMatchObject([
      {
        to: 'n2',
        ahead: false,
        message: { type: 'InstallSnapshotResponse', lastIncludedIndex: 4, installed: true },
      },
    ]);
    expect(server.server).toMatchObject({ commitIndex: 4, lastApplied: 4, durableIndex: 4, snapshot: mark });
  });

  test('keeps the later entries of a log that has its last entry (§7, Figure 13)', () => {
    const server = received(follower({ term: 1, log: [1, 1, 1, 1, 1, 1] })).step(snapshotSaved(mark));

    expect(server.last.logStarts).toEqual([{ start: { index: 4, term: 1 }, keepsRest: true }]);
    expect(server.server.log.map(({ index }) => index)).toEqual([5, 6]);
    expect(server.server).toMatchObject({ lastApplied: 4, durableIndex: 6 });
  });

  test('loses no entry after its last one, because that may be acknowledged (§7, Figure 13)', safety, () => {
    const server = received(follower({ term: 1, log: [1, 1, 1, 1, 1, 1] })).step(snapshotSaved(mark));

    expect(server.server.log.at(-1)?.index).toBe(6);
    expect(server.last.logStarts.filter(({ keepsRest }) => !keepsRest)).toEqual([]);
  });

  test('replaces a log that has an entry of a later term at its end (§7, Figure 13)', safety, () => {
    const server = follower({ term: 3, log: [1, 1, 1, 2, 2] });

    for (const offset of [0, 10, 20]) server.step(installSnapshot(mark, offset, { term: 3 }));
    server.step(snapshotSaved(mark));

    expect(server.server).toMatchObject({ log: [], durableIndex: 4 });
  });

  test('leaves a log that ends with its last entry unchanged (§7, Figure 13)', () => {
    const server = received(follower({ term: 1, log: [1, 1, 1, 1] })).step(snapshotSaved(mark));

    expect(server.last.logStarts).toEqual([{ start: { index: 4, term: 1 }, keepsRest: true }]);
    expect(server.server).toMatchObject({ log: [], durableIndex: 4 });
  });

  test('restarts the count of bytes until the next snapshot (§7)', () => {
    const server = received(follower({ term: 1, maxBytes: 5 })).step(snapshotSaved(mark));
    const next = { prevLogIndex: 4, prevLogTerm: 1, entries: entriesOf([1, 1, 1], 4) };

    const early = server.step(appendEntries({ ...next, leaderCommit: 6 })).saved().last.takenSnapshots;
    server.step(appendEntries({ ...next, leaderCommit: 7 }));

    expect(early).toEqual([]);
    expect(server.last.takenSnapshots).toHaveLength(1);
  });

  test('is not confused with another one (Figure 13)', safety, () => {
    const server = received(empty()).step(snapshotSaved({ ...mark, bytes: 26 }));

    expect(server.last.restored).toEqual([]);
  });

  test('is acknowledged to the last sender, in the session of its last piece (§7)', () => {
    const server = received(empty());
    server.step(installSnapshot(mark, 20, { from: 'n3', term: 2, session: 9 })).step(snapshotSaved(mark));

    expect(server.last.sent).toMatchObject([{ to: 'n3', message: { term: 2, session: 9, readRound: 0 } }]);
  });

  test('restarts the count of applied entries (§7)', () => {
    const server = follower({ term: 1, maxEntries: 3, log: [1, 1] });
    server.step(appendEntries({ prevLogIndex: 2, prevLogTerm: 1, leaderCommit: 2 }));
    received(server).step(snapshotSaved(mark));
    const next = { prevLogIndex: 4, prevLogTerm: 1, entries: entriesOf([1, 1, 1], 4) };

    const early = server.step(appendEntries({ ...next, leaderCommit: 6 })).saved().last.takenSnapshots;
    server.step(appendEntries({ ...next, leaderCommit: 7 }));

    expect(early).toEqual([]);
    expect(server.last.takenSnapshots).toMatchObject([{ lastIncludedIndex: 7 }]);
  });

  test('leaves only the configurations that count after it (§6, §7)', () => {
    const log = [configurationEntry(1, 1, 'n1 n2'), entryOf(2, 1), configurationEntry(3, 1, 'n1 n2 n3')];
    const later = [entryOf(4, 1), configurationEntry(5, 1, 'n1 n2 n3 n4')];

    const server = received(follower({ term: 1, log: [...log, ...later] })).step(snapshotSaved(mark));

    expect(server.server.configurations.map(({ index }) => index)).toEqual([3, 5]);
  });

  test('removes a longer log that has another entry at its end (§7, Figure 13)', safety, () => {
    const late = snapshotMark(4, 3);
    const server = follower({ term: 3, log: [1, 1, 1, 1, 1, 1] });

    for (const offset of [0, 10, 20]) server.step(installSnapshot(late, offset, { term: 3 }));
    server.step(snapshotSaved(late));

    expect(server.last.logStarts).toEqual([{ start: { index: 4, term: 3 }, keepsRest: false }]);
    expect(server.server).toMatchObject({ log: [], durableIndex: 4, commitIndex: 4 });
  });

  test('removes a shorter log (§7, Figure 13)', safety, () => {
    const server = received(follower({ term: 1, log: [1, 1] })).step(snapshotSaved(mark));

    expect(server.server).toMatchObject({ log: [], logStart: { index: 4, term: 1 } });
  });

  test('brings its configuration if it replaces the log (§6, §7)', safety, () => {
    const joint = snapshotMark(4, 1, 25, members('n1 n2 n3 to n1 n4'));
    const log = [configurationEntry(1, 1, 'n1 n2 n3 n5')];

    const server = received(follower({ term: 1, log }), joint).step(snapshotSaved(joint));

    expect(server.server.configuration).toEqual(joint.configuration);
    expect(server.server.configurations).toEqual([{ index: 4, configuration: joint.configuration }]);
    expect(server.last.configurations).toEqual([joint.configuration]);
  });

  test('leaves a later configuration of the log in force (§6)', safety, () => {
    const log = [...entriesOf([1, 1, 1, 1]), configurationEntry(5, 1, 'n1 n2 n3 n4')];

    const server = received(follower({ term: 1, log })).step(snapshotSaved(mark));

    expect(server.server.configuration).toEqual(members('n1 n2 n3 n4'));
  });

  test('changes nothing if the server has applied as much since (§7)', () => {
    const server = received(follower({ term: 1, log: [1, 1, 1, 1, 1] }));
    server.step(appendEntries({ prevLogIndex: 5, prevLogTerm: 1, leaderCommit: 5 }));

    server.step(snapshotSaved(mark));

    expect(server.last.restored).toEqual([]);
    expect(server.server).toMatchObject({ lastApplied: 5, commitIndex: 5, incomingSnapshot: null });
    expect(server.server.snapshot).toEqual(mark);
  });

  test('does not decrease commitIndex (Figure 2)', safety, () => {
    const server = follower({ term: 1, log: [1, 1] });
    const entries = entriesOf([1, 1, 1], 2);
    received(server).step(appendEntries({ prevLogIndex: 2, prevLogTerm: 1, entries, leaderCommit: 5 }));

    server.step(snapshotSaved(mark));

    expect(server.server).toMatchObject({ commitIndex: 5, lastApplied: 4, durableIndex: 4 });
  });

  test('is not installed before all pieces have arrived (Figure 13)', safety, () => {
    const server = empty().step(installSnapshot(mark, 0)).step(snapshotSaved(mark));

    expect(server.last.orders).toEqual([]);
    expect(server.server.lastApplied).toBe(0);
  });

  test('is written before another one begins (Figure 13)', safety, () => {
    const server = received(empty()).step(installSnapshot(snapshotMark(6, 1), 0));

    expect(server.last.pieces).toEqual([]);
    expect(answerOf(server)).toMatchObject([{ lastIncludedIndex: 6, offset: 0 }]);
    expect(server.step(snapshotSaved(mark)).last.restored).toEqual([mark]);
  });

  test('does not make pending writes of the old log durable (§7, thesis §10.2.1)', safety, () => {
    const late = snapshotMark(4, 3);
    const server = follower({ term: 3, log: [1, 1, 1, 1, 1, 1] });
    for (const offset of [0, 10, 20]) server.step(installSnapshot(late, offset, { term: 3 }));
    server.step(snapshotSaved(late));

    server.step(entriesSaved({ index: 6, term: 1, currentTerm: 3 }));

    expect(server.server.durableIndex).toBe(4);
  });

  test('lets the leader’s next entries match after it (§5.3, §7)', () => {
    const server = received(empty()).step(snapshotSaved(mark));

    server.step(appendEntries({ prevLogIndex: 4, prevLogTerm: 1, entries: [entryOf(5, 1)] }));

    expect(answerOf(server)).toMatchObject([{ success: true, matchIndex: 5 }]);
    expect(server.server.log.map(({ index }) => index)).toEqual([5]);
  });

  test('stays when later entries of the log are replaced (§5.3, §7)', () => {
    const server = received(follower({ term: 1, log: [1, 1, 1, 1, 1, 1, 1] })).step(snapshotSaved(mark));

    server.step(appendEntries({ term: 2, prevLogIndex: 5, prevLogTerm: 1, entries: [entryOf(6, 2)] }));

    expect(server.server.log.map(({ index, term }) => [index, term])).toEqual([
      [5, 1],
      [6, 2],
    ]);
    expect(server.server).toMatchObject({ logStart: { index: 4, term: 1 }, durableIndex: 5 });
  });

  test('covers late duplicates of its entries, which are not appended again (§7)', () => {
    const server = received(empty()).step(snapshotSaved(mark));

    server.step(appendEntries({ prevLogIndex: 1, prevLogTerm: 1, entries: entriesOf([1, 1], 1) }));
    const late = answerOf(server);
    server.step(appendEntries({ prevLogIndex: 2, prevLogTerm: 1, entries: entriesOf([1, 1, 1], 2) }));

    expect(late).toMatchObject([{ success: true, matchIndex: 3 }]);
    expect(server.last.savedEntries.map(({ index }) => index)).toEqual([5]);
  });

  test('makes the server halt if a leader has another entry within it (§5.4)', safety, () => {
    const server = received(empty()).step(snapshotSaved(mark));

    server.step(appendEntries({ term: 3, prevLogIndex: 4, prevLogTerm: 2 }));

    expect(server.last.halted).toBe('CommittedEntryContradicted');
  });

  test('makes the server halt if a leader has another last entry for it (§5.4)', safety, () => {
    const server = received(empty()).step(snapshotSaved(mark));

    server.step(appendEntries({ term: 3, prevLogIndex: 3, prevLogTerm: 1, entries: [entryOf(4, 2)] }));

    expect(server.last.halted).toBe('CommittedEntryContradicted');
  });
});
