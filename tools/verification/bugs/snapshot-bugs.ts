/** Bugs in snapshots and compacted logs. */

import { type KnownBug, ONLY_DISRUPTS } from './known-bug.ts';

const install = 'spec/rules/install-snapshot.ts';
const sending = 'spec/rules/progress/sending.ts';
const leader = 'spec/machines/leader.ts';

export const snapshotBugs: readonly KnownBug[] = [
  {
    id: 'snapshot-response-not-activity',
    name: 'a response to a piece of a snapshot does not count as activity',
    why: 'A leader steps down while all followers receive snapshots, although they respond.',
    changes: [
      {
        path: leader,
        from: `      /**
       * The leader records that the follower is active, and passes the response to the follower's own chart.
       * @paper §7, @thesis §6.2
       */
      {
        guard: and(['termIsCurrent', 'sessionIsCurrent']),
        actions: ['recordActivity', 'confirmReadRound', 'passResponseToFollower'],`,
        to: `      /**
       * The leader records that the follower is active, and passes the response to the follower's own chart.
       * @paper §7, @thesis §6.2
       */
      {
        guard: and(['termIsCurrent', 'sessionIsCurrent']),
        actions: ['confirmReadRound', 'passResponseToFollower'],`,
      },
      {
        path: sending,
        from: '  effects.sendAhead(follower.id, requestAfter(follower, leader, 0 as LogIndex, []));\n',
        to: '  void [follower, effects, leader];\n',
      },
    ],
  },
  {
    id: 'own-snapshot-installed',
    name: "a server writes its own snapshot and a leader's at the same time",
    why: 'One can replace the other before it is complete.',
    simulation: { mode: 'cluster', firstSeed: 88 },
    changes: [
      {
        path: install,
        from: '  state.takingSnapshot = null;\n  effects.savePiece',
        to: '  effects.savePiece',
      },
      {
        path: 'spec/rules/compaction.ts',
        from: '  return incomingSnapshot === null || (isOvertaken && incomingSnapshot.offset < incomingSnapshot.mark.bytes);',
        to: '  return incomingSnapshot === null || isOvertaken || incomingSnapshot.offset <= incomingSnapshot.mark.bytes;',
      },
      {
        path: 'spec/rules/compaction.ts',
        from: '  state.takingSnapshot = lastApplied;\n  state.incomingSnapshot = null;\n',
        to: '  state.takingSnapshot = lastApplied;\n',
      },
    ],
  },
  {
    id: 'old-snapshot-taken',
    name: 'a snapshot is installed although the server has applied newer entries',
    why: 'The newer entries are undone and applied again.',
    simulation: { mode: 'cluster', firstSeed: 20 },
    exploration: { bounds: 'newcomer', violation: /^I\d+: / },
    changes: [
      {
        path: install,
        from: '  return snapshot.lastIncludedIndex <= state.commitIndex;',
        to: '  return snapshot.lastIncludedIndex < state.logStart.index;',
      },
      {
        path: install,
        from: '  return isIt && snapshot.lastIncludedIndex > state.applyingIndex;',
        to: '  return isIt;',
      },
    ],
  },
  {
    id: 'piece-at-any-offset',
    name: 'a piece of a snapshot is accepted at any offset',
    why: 'Pieces that arrive twice or in another order produce a corrupt snapshot.',
    simulation: { mode: 'cluster', firstSeed: 428 },
    exploration: { bounds: 'newcomer', violation: /A piece at \d came after/ },
    path: install,
    from: 'return event.offset === (isContinuedBy(incomingSnapshot, event) ? incomingSnapshot.offset : 0);',
    to: 'return isContinuedBy(incomingSnapshot, event);',
  },
  {
    id: 'snapshot-of-two-leaders',
    name: 'a follower continues the snapshot of one leader with the chunks of another',
    why: 'Their bytes may differ, and the state machine restores the mixture.',
    simulation: { mode: 'cluster', firstSeed: 38 },
    path: install,
    from: 'incoming.from === from ||',
    to: 'from !== null ||',
  },
  {
    id: 'snapshot-never-sent',
    name: 'a leader does not send a snapshot instead of compacted entries',
    why: 'A follower that needs compacted entries never catches up.',
    simulation: { mode: 'cluster', firstSeed: 2 },
    path: sending,
    from: `_event: unknown, { logStart }: Leader): boolean {
  return follower.nextIndex <= logStart.index;`,
    to: `_event: unknown, { log, logStart }: Leader): boolean {
  return log.length > 0 && follower.nextIndex <= logStart.index;`,
  },
  {
    id: 'candidate-ignores-snapshots',
    name: 'a candidate ignores snapshots',
    why: 'It starts one election after the other, although the leader of its term sends a snapshot.',
    hiddenFromSearch: ONLY_DISRUPTS,
    changes: [
      {
        path: 'spec/machines/candidates.ts',
        from: `    InstallSnapshotRequest: { guard: 'termIsCurrent', target: 'follower', actions: 'reprocessEvent' },
    EntriesSaved: [`,
        to: `    InstallSnapshotRequest: ignore('mutant'),
    EntriesSaved: [`,
      },
      {
        path: 'spec/machines/candidates.ts',
        from: "import { raft } from './server-setup.ts';",
        to: "import { ignore } from './ignore.ts';\nimport { raft } from './server-setup.ts';",
      },
    ],
  },
  {
    id: 'log-replayed-twice-after-snapshot',
    name: 'a log that overlaps its snapshot is read as if it began after it',
    why: 'Entries that the snapshot contains are applied again, with wrong indexes.',
    simulation: { mode: 'cluster', firstSeed: 3 },
    path: 'spec/boot.ts',
    from: 'log.slice(before + 1)',
    to: 'log.slice(before)',
  },
  {
    id: 'commit-index-starts-below-snapshot',
    name: 'a server that starts does not treat its snapshot as committed',
    why: 'A read can return a state that is older than the snapshot.',
    simulation: { mode: 'cluster', firstSeed: 2 },
    path: 'spec/boot.ts',
    from: '    commitIndex: logStart.index,\n',
    to: '    commitIndex: 0 as LogIndex,\n',
  },
];
