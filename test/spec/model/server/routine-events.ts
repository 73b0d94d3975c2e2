/** Events of normal operation. Random walks prefer them, to reach interesting states. */

import type { EventObject } from 'xstate';
import type { ServerEvent } from '../../../../spec/events.ts';
import { contradictsCommitted } from '../../../../spec/rules/append-entries.ts';
import { backlogIsFull } from '../../../../spec/rules/backlog.ts';
import { ownDiskLags, quorumIsActive } from '../../../../spec/rules/check-quorum.ts';
import { termAt } from '../../../../spec/rules/log.ts';
import { sessionIsCurrent } from '../../../../spec/rules/replication.ts';
import type { ServerState } from '../../../../spec/state.ts';
import { timerOf } from '../../../../tools/lib/chart/state-nodes.ts';

/**
 * True for an event of normal operation: no full disk, lost connection, rejection or unexpected response, one
 * term and one leader, and no new requests. Work in progress completes.
 */
export function isRoutine(role: string, state: ServerState, event: EventObject): boolean {
  if (timerOf(event.type) !== undefined) return timerIsRoutine(role, state, event.type);
  if (isRejection(event)) return false;
  if (event.type === 'PreVoteResponse') return role === 'preCandidate';
  if ('term' in event && 'from' in event && event.term !== state.currentTerm) return false;
  const leads = role.startsWith('leader');
  const known = event as ServerEvent;
  switch (known.type) {
    case 'DiskFilled':
    case 'PeerUnreachable':
      return false;
    case 'DiskFreed':
      return state.diskIsFull;
    case 'EntriesSaved':
      return known.currentTerm === state.currentTerm && termAt(state, known.index) === known.term;
    case 'RequestVoteResponse':
      return role.startsWith('candidate');
    case 'AppendEntriesResponse':
    case 'InstallSnapshotResponse':
      return leads && sessionIsCurrent(state, known);
    case 'FollowerTimeout':
      return leads;
    case 'ClientProposal':
      return !leads || !backlogIsFull(state, known);
    case 'PreVoteRequest':
    case 'RequestVoteRequest':
      return !leads;
    case 'ElectionRequested':
      return role.startsWith('follower');
    case 'AppendEntriesRequest':
      return role.startsWith('follower') && !contradictsCommitted(state, known);
    default:
      return true;
  }
}

function isRejection(event: EventObject): boolean {
  return ('voteGranted' in event && event.voteGranted === false) || ('success' in event && !event.success);
}

/**
 * A timer of the current state. A check-quorum period of a leader must end with an active majority and disk.
 */
function timerIsRoutine(role: string, state: ServerState, timeout: string): boolean {
  const [, owner = ''] = timeout.split('.server.');
  if (role !== owner && !role.startsWith(`${owner}.`)) return false;
  const isReview = role.startsWith('leader') && timerOf(timeout) === 'minimumElectionTimeout';
  return !isReview || (quorumIsActive(state) && !ownDiskLags(state));
}
