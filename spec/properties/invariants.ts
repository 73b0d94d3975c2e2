/**
 * The properties that must hold in a cluster after every step: those that users would see violated, the
 * lemmas that imply them (lemmas/), and the invariants of this design. invariant-checker.ts runs the checks.
 */

import { lemmas } from '../lemmas/proof.ts';
import type { NodeId } from '../vocabulary.ts';
import { type Check, entryIn, isLeader, lastIndexOf, sameEntry, unchangedThrough } from './cluster-view.ts';
import {
  candidatesFollowNoLeader,
  heartbeatsReachAllFollowers,
  leaderIsMember,
  leadersDoNotBecomeCandidates,
  matchIndexNeverDecreases,
  noCommandsDuringTransfer,
  noStaleLeaderState,
} from './invariants-of-leadership.ts';

export interface Violation {
  readonly id: string;
  readonly name: string;
  readonly server: NodeId;
  /** A sentence that describes the violation. */
  readonly seen: string;
}

export interface Invariant {
  readonly id: string;
  readonly name: string;
  /** The property in a sentence. */
  readonly meaning: string;
  readonly paper: string;
  /**
   * True if a violation is a safety violation in itself: two leaders in a term, or a committed entry that
   * changes. Another design may break any other property and still be safe.
   */
  readonly isHarm?: true;
  readonly check: Check;
}

const electionSafety: Check = (own, _before, { step }, past) => {
  const { state } = own;
  const other = isLeader(own) ? past.leaders.get(state.currentTerm) : undefined;
  return other === undefined || other === step.server
    ? null
    : `${other} has led term ${state.currentTerm} as well.`;
};

const stateMachineSafety: Check = ({ running }, before, { step }, past) => {
  let expected = before.running && running ? before.applyingIndex : (step.applied[0]?.index ?? 1) - 1;
  for (const entry of step.applied) {
    expected += 1;
    if (entry.index !== expected) return `It applied ${entry.index} where ${expected} was due.`;
    const known = past.applied[entry.index - 1];
    if (known !== undefined && !sameEntry(known, entry))
      return `Another command was applied at ${entry.index} before.`;
  }
  return null;
};

const indexesNeverRegress: Check = ({ running, state }, before) => {
  if (!running || !before.running) return null;
  if (state.commitIndex < before.commitIndex)
    return `commitIndex: ${before.commitIndex} to ${state.commitIndex}.`;
  if (state.lastApplied < before.lastApplied)
    return `lastApplied: ${before.lastApplied} to ${state.lastApplied}.`;
  if (state.applyingIndex < before.applyingIndex)
    return `applyingIndex: ${before.applyingIndex} to ${state.applyingIndex}.`;
  return null;
};

const committedNeverChanges: Check = ({ running, state }, before, _view, past) => {
  if (!running) return null;
  const kept = unchangedThrough(state, before);
  if (before.running && kept < before.commitIndex) return `It replaced its committed index ${kept + 1}.`;
  const through = Math.min(state.commitIndex, past.committed.length);
  for (let index = Math.max(before.commitIndex, state.logStart.index) + 1; index <= through; index += 1) {
    const entry = past.committed[index - 1]?.entry;
    const own = entryIn(state, index);
    if (!sameEntry(entry, own))
      return `It commits ${index}@${own?.term}, but another entry, ${index}@${entry?.term}, was committed before.`;
  }
  return null;
};

const preVoteChangesNothing: Check = ({ role, state }, before, { step }) => {
  if (step.event !== 'PreVoteRequest') return null;
  // A pre-candidate may yield to the sender. A follower must not, or requests could put off its timeout.
  const hasYielded = before.role.startsWith('preCandidate') && role.startsWith('follower.silent');
  if (step.touchedTimers && !hasYielded) return 'A pre-vote touched its timers.';
  if (role !== before.role && !hasYielded) return `A pre-vote made it ${role}.`;
  const changed = (['currentTerm', 'votedFor', 'leaderId', 'commitIndex', 'lastApplied'] as const).find(
    (field) => state[field] !== before[field],
  );
  if (changed !== undefined) return `A pre-vote changed its ${changed}.`;
  return unchangedThrough(state, before) === lastIndexOf(before) ? null : 'A pre-vote changed its log.';
};

const properties: readonly Invariant[] = [
  {
    id: 'I18',
    name: 'a pre-vote changes nothing',
    meaning: 'A pre-vote request does not change the server that receives it, unless that one asks too.',
    paper: 'thesis §9.6',
    check: preVoteChangesNothing,
  },
  {
    id: 'I1',
    name: 'election safety',
    meaning: 'At most one leader is elected in a term.',
    paper: '§5.2, Figure 3',
    isHarm: true,
    check: electionSafety,
  },
  {
    id: 'I7',
    name: 'commitIndex and lastApplied never decrease',
    meaning: 'commitIndex and lastApplied never decrease while a server runs.',
    paper: 'Figure 2',
    check: indexesNeverRegress,
  },
  {
    id: 'I23',
    name: 'a leader has a vote',
    meaning: 'A leader is a voter, or is committing its own removal.',
    paper: '§6, thesis §4.2.2',
    check: leaderIsMember,
  },
  {
    id: 'I9',
    name: 'committed entries never change',
    meaning: 'A committed entry is never replaced.',
    paper: '§5.4',
    isHarm: true,
    check: committedNeverChanges,
  },
  {
    id: 'I4',
    name: 'state machine safety',
    meaning:
      'If a server has applied an entry at an index, no other server applies a different entry at this index.',
    paper: '§5.4.3, Figure 3',
    isHarm: true,
    check: stateMachineSafety,
  },
  {
    id: 'I19',
    name: 'the state of a leader is complete, and ends with its term',
    meaning: 'A server that is no longer leader tracks no followers and has no open requests.',
    paper: '§5.3, §8',
    check: noStaleLeaderState,
  },
  {
    id: 'I75',
    name: 'a candidate follows no leader',
    meaning: 'A candidate follows no leader.',
    paper: '§5.2, thesis §9.6',
    check: candidatesFollowNoLeader,
  },
  {
    id: 'I25',
    name: 'a leader never becomes a candidate directly',
    meaning: 'A leader becomes a follower before it becomes a candidate again.',
    paper: 'Figure 4',
    check: leadersDoNotBecomeCandidates,
  },
  {
    id: 'I26',
    name: 'no new commands during a leadership transfer',
    meaning: 'A leader accepts no commands while it transfers leadership.',
    paper: 'thesis §3.10',
    check: noCommandsDuringTransfer,
  },
  {
    id: 'I27',
    name: 'heartbeats go to every follower',
    meaning: 'A leader sends every heartbeat to every follower.',
    paper: '§5.2',
    check: heartbeatsReachAllFollowers,
  },
  {
    id: 'I28',
    name: 'matchIndex never decreases',
    meaning: 'The matchIndex of a follower never decreases while its replication session lasts.',
    paper: '§5.3',
    check: matchIndexNeverDecreases,
  },
];

/** The first violated property is reported, so those that explain a faulty run best come first. */
const precedence = 'I6 I14 I18 I1 I20 I5 I2 I7 I12 I11 I30 I10 I23 I22 I13 I9 I8 I21 I3 I4 I19'.split(' ');
const rankOf = ({ id }: Invariant) => (precedence.includes(id) ? precedence.indexOf(id) : precedence.length);

export const invariants: readonly Invariant[] = [
  ...properties,
  ...lemmas.flatMap(({ check, ...lemma }) => (check === undefined ? [] : [{ ...lemma, check }])),
].sort((one, other) => rankOf(one) - rankOf(other));
