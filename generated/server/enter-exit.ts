// Generated from spec/machines/server.machine.ts by tools/generate.
// Do not edit: change the source and run `npm run generate`.

import { startCheckQuorumPeriod } from '../../spec/rules/check-quorum.ts';
import { abandonProposals, refuseReads } from '../../spec/rules/clients.ts';
import { forgetVotes, requestForcedVotes, requestVotes, startElection } from '../../spec/rules/elections.ts';
import { requestPreVotes } from '../../spec/rules/pre-vote.ts';
import { startTransferDelay } from '../../spec/rules/preference.ts';
import { abandonChange, announceFinalCommit } from '../../spec/rules/reconfiguration.ts';
import { becomeLeader, resetLeaderState, sendHeartbeats } from '../../spec/rules/replication.ts';
import { endTransfer } from '../../spec/rules/transfer.ts';
import type { ConnectedEffects, Server } from './role.ts';

/** Leaves the active states inside server, the innermost first. */
export function exitInsideServer(server: Server, effects: ConnectedEffects): void {
  switch (server.role) {
    case 'follower.silent':
      exitFollower(server, effects);
      return;
    case 'follower.hearing':
      exitFollowerHearing(server, effects);
      exitFollower(server, effects);
      return;
    case 'preCandidate':
      exitPreCandidate(server, effects);
      return;
    case 'candidate.volunteer':
    case 'candidate.nominee':
      exitCandidate(server, effects);
      return;
    case 'leader.supported.heartbeat':
      exitLeaderSupportedHeartbeat(server, effects);
      exitLeaderSupported(server, effects);
      exitLeader(server, effects);
      return;
    case 'leader.supported.transferring.heartbeat':
      exitLeaderSupportedTransferringHeartbeat(server, effects);
      exitLeaderSupported(server, effects);
      exitLeader(server, effects);
      return;
    default:
      return;
  }
}

/**
 * The server follows a leader, or waits for one.
 * @paper §5.2
 */
export function enterFollower(_server: Server, effects: ConnectedEffects): void {
  effects.startTimer('electionTimeout');
}

/** Leaves follower. */
export function exitFollower(_server: Server, effects: ConnectedEffects): void {
  effects.cancelTimer('electionTimeout');
}

/** Leaves the active states inside follower, the innermost first. */
export function exitInsideFollower(server: Server, effects: ConnectedEffects): void {
  switch (server.role) {
    case 'follower.hearing':
      exitFollowerHearing(server, effects);
      return;
    default:
      return;
  }
}

/**
 * A leader sent something within the minimum election timeout, so this server supports no other candidate.
 * @thesis §9.6
 */
export function enterFollowerHearing(_server: Server, effects: ConnectedEffects): void {
  effects.startTimer('minimumElectionTimeout');
}

/** Leaves follower.hearing. */
export function exitFollowerHearing(_server: Server, effects: ConnectedEffects): void {
  effects.cancelTimer('minimumElectionTimeout');
}

/**
 * The server asks whether it could win an election, before it increases its term.
 * @thesis §9.6
 */
export function enterPreCandidate(server: Server, effects: ConnectedEffects): void {
  requestPreVotes(server, undefined, effects);
  effects.startTimer('electionTimeout');
}

/** Leaves preCandidate. */
export function exitPreCandidate(server: Server, effects: ConnectedEffects): void {
  forgetVotes(server);
  effects.cancelTimer('electionTimeout');
}

/**
 * The server runs for election in a new term.
 * @paper §5.2
 */
export function enterCandidate(server: Server, effects: ConnectedEffects): void {
  startElection(server, undefined, effects);
  effects.startTimer('electionTimeout');
}

/** Leaves candidate. */
export function exitCandidate(server: Server, effects: ConnectedEffects): void {
  forgetVotes(server);
  effects.cancelTimer('electionTimeout');
}

/** The server runs for election because neither it nor a majority hears a leader. */
export function enterCandidateVolunteer(server: Server, effects: ConnectedEffects): void {
  requestVotes(server, undefined, effects);
}

/**
 * The leader or an operator told the server to run for election, even if other servers hear a leader.
 * @thesis §4.2.3
 */
export function enterCandidateNominee(server: Server, effects: ConnectedEffects): void {
  requestForcedVotes(server, undefined, effects);
}

/**
 * The server replicates its log, and commits entries.
 * @paper §5.3
 */
export function enterLeader(server: Server, effects: ConnectedEffects): void {
  becomeLeader(server, undefined, effects);
  startTransferDelay(server);
}

/** Leaves leader. */
export function exitLeader(server: Server, effects: ConnectedEffects): void {
  announceFinalCommit(server, undefined, effects);
  abandonProposals(server, undefined, effects);
  abandonChange(server, undefined, effects);
  endTransfer(server, undefined, effects);
  refuseReads(server, undefined, effects);
  resetLeaderState(server, undefined, effects);
}

/** Leaves the active states inside leader, the innermost first. */
export function exitInsideLeader(server: Server, effects: ConnectedEffects): void {
  switch (server.role) {
    case 'leader.supported.heartbeat':
      exitLeaderSupportedHeartbeat(server, effects);
      exitLeaderSupported(server, effects);
      return;
    case 'leader.supported.transferring.heartbeat':
      exitLeaderSupportedTransferringHeartbeat(server, effects);
      exitLeaderSupported(server, effects);
      return;
    default:
      return;
  }
}

/**
 * A majority responded within the last election timeout. The state is re-entered for each new period.
 * @thesis §6.2
 */
export function enterLeaderSupported(server: Server, effects: ConnectedEffects): void {
  startCheckQuorumPeriod(server, undefined, effects);
  effects.startTimer('minimumElectionTimeout');
}

/** Leaves leader.supported. */
export function exitLeaderSupported(_server: Server, effects: ConnectedEffects): void {
  effects.cancelTimer('minimumElectionTimeout');
}

/** Leaves the active states inside leader.supported, the innermost first. */
export function exitInsideLeaderSupported(server: Server, effects: ConnectedEffects): void {
  switch (server.role) {
    case 'leader.supported.heartbeat':
      exitLeaderSupportedHeartbeat(server, effects);
      return;
    case 'leader.supported.transferring.heartbeat':
      exitLeaderSupportedTransferringHeartbeat(server, effects);
      return;
    default:
      return;
  }
}

/**
 * The leader sends heartbeats. The state is re-entered at each heartbeat interval.
 * @paper §5.2
 */
export function enterLeaderSupportedHeartbeat(server: Server, effects: ConnectedEffects): void {
  sendHeartbeats(server, undefined, effects);
  effects.startTimer('heartbeatInterval');
}

/** Leaves leader.supported.heartbeat. */
export function exitLeaderSupportedHeartbeat(_server: Server, effects: ConnectedEffects): void {
  effects.cancelTimer('heartbeatInterval');
}

/**
 * The leader sends heartbeats. The state is re-entered at each heartbeat interval.
 * @paper §5.2
 */
export function enterLeaderSupportedTransferringHeartbeat(server: Server, effects: ConnectedEffects): void {
  sendHeartbeats(server, undefined, effects);
  effects.startTimer('heartbeatInterval');
}

/** Leaves leader.supported.transferring.heartbeat. */
export function exitLeaderSupportedTransferringHeartbeat(_server: Server, effects: ConnectedEffects): void {
  effects.cancelTimer('heartbeatInterval');
}
