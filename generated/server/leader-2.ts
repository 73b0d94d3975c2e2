// Generated from spec/machines/server.machine.ts by tools/generate.
// Do not edit: change the source and run `npm run generate`.

import type {
  ClientProposal,
  ClientRead,
  ElectionRequested,
  HeartbeatRequested,
  ReconfigurationRequested,
  TransferRequested,
} from '../../spec/events.ts';
import { forgetLeader } from '../../spec/rules/append-entries.ts';
import {
  fasterServerIsReady,
  ownDiskLags,
  quorumIsActive,
  yieldToFasterServer,
} from '../../spec/rules/check-quorum.ts';
import { announceCommit, onlyCommitIsAwaited } from '../../spec/rules/express.ts';
import { renewLease } from '../../spec/rules/leadership.ts';
import { revokeLease } from '../../spec/rules/leases.ts';
import {
  countDownTransferDelay,
  preferredServerIsReady,
  startPreferredTransfer,
  transferDelayIsOver,
} from '../../spec/rules/preference.ts';
import {
  refuseLaggingTarget,
  requestedTargetIsBehind,
  transferTargetIsBehind,
} from '../../spec/rules/readiness.ts';
import { acceptRead } from '../../spec/rules/reads.ts';
import { changeIsUnderWay } from '../../spec/rules/reconfiguration.ts';
import {
  askTargetAgain,
  beginTransfer,
  extendTransfer,
  giveUpTransfer,
  refuseTarget,
  refuseWhileTransferring,
  sendTimeoutNow,
  targetHasWholeLog,
  targetIsEligible,
  targetIsVoting,
  transferIsUnderWay,
} from '../../spec/rules/transfer.ts';
import {
  enterFollower,
  enterLeaderSupported,
  enterLeaderSupportedHeartbeat,
  enterLeaderSupportedTransferringHeartbeat,
  exitInsideLeaderSupported,
  exitLeader,
  exitLeaderSupported,
  exitLeaderSupportedHeartbeat,
  exitLeaderSupportedTransferringHeartbeat,
} from './enter-exit.ts';
import { leaderAlways } from './leader.ts';
import * as first from './numbers.ts';
import type { ConnectedEffects, Server, Settling } from './role.ts';

/**
 * The read waits until a majority confirms that this server still leads.
 * @thesis §6.4
 */
export function leaderOnClientRead(server: Server, event: ClientRead, effects: ConnectedEffects): boolean {
  effects.took(first.leaderOnClientRead);
  acceptRead(server, event);
  return false;
}

/** @paper §5.3 */
export function leaderOnElectionRequested(
  _server: Server,
  _event: ElectionRequested,
  effects: ConnectedEffects,
): boolean {
  // The server is already the leader.
  effects.took(first.leaderOnElectionRequested);
  return false;
}

/** @thesis §6.2 */
export function leaderSupportedAfterMinimumElectionTimeout(
  server: Server,
  effects: ConnectedEffects,
): boolean {
  // A majority has not responded for an election timeout. Another server may be able to lead. (thesis
  // §6.2)
  if (!quorumIsActive(server)) {
    effects.took(first.leaderSupportedAfterMinimumElectionTimeout);
    exitInsideLeaderSupported(server, effects);
    exitLeaderSupported(server, effects);
    exitLeader(server, effects);
    forgetLeader(server);
    server.role = 'follower.silent';
    enterFollower(server, effects);
    return false;
  }
  // The target's disk is slow, so it gets another period. (thesis §3.10)
  if (targetIsVoting(server)) {
    effects.took(first.leaderSupportedAfterMinimumElectionTimeout + 1);
    exitInsideLeaderSupported(server, effects);
    exitLeaderSupported(server, effects);
    extendTransfer(server);
    server.role = 'leader.supported.transferring.heartbeat';
    enterLeaderSupported(server, effects);
    enterLeaderSupportedTransferringHeartbeat(server, effects);
    return false;
  }
  // Another voter holds entries long before the leader's own disk does. (thesis §3.10)
  if (ownDiskLags(server) && fasterServerIsReady(server)) {
    effects.took(first.leaderSupportedAfterMinimumElectionTimeout + 2);
    exitInsideLeaderSupported(server, effects);
    exitLeaderSupported(server, effects);
    yieldToFasterServer(server, undefined, effects);
    server.role = 'leader.supported.transferring.heartbeat';
    enterLeaderSupported(server, effects);
    enterLeaderSupportedTransferringHeartbeat(server, effects);
    return false;
  }
  // A server of higher priority is ready to lead. It has an election timeout to take over. (thesis
  // §3.10)
  if (
    transferDelayIsOver(server) &&
    !transferIsUnderWay(server) &&
    !changeIsUnderWay(server) &&
    preferredServerIsReady(server)
  ) {
    effects.took(first.leaderSupportedAfterMinimumElectionTimeout + 3);
    exitInsideLeaderSupported(server, effects);
    exitLeaderSupported(server, effects);
    startPreferredTransfer(server);
    server.role = 'leader.supported.transferring.heartbeat';
    enterLeaderSupported(server, effects);
    enterLeaderSupportedTransferringHeartbeat(server, effects);
    return false;
  }
  // The next period begins. A transfer that took an election timeout is given up. (thesis §3.10, §6.2)
  effects.took(first.leaderSupportedAfterMinimumElectionTimeout + 4);
  exitInsideLeaderSupported(server, effects);
  exitLeaderSupported(server, effects);
  giveUpTransfer(server, undefined, effects);
  countDownTransferDelay(server);
  server.role = 'leader.supported.heartbeat';
  enterLeaderSupported(server, effects);
  enterLeaderSupportedHeartbeat(server, effects);
  return false;
}

/** @thesis §6.2 */
export function leaderSupportedOnTransferRequested(
  server: Server,
  event: TransferRequested,
  effects: ConnectedEffects,
): boolean {
  // The target is still applying its log, so it would not take over. (thesis §3.10)
  if (requestedTargetIsBehind(server, event)) {
    effects.took(first.leaderSupportedOnTransferRequested);
    refuseLaggingTarget(server, event, effects);
    return false;
  }
  // The target has an election timeout to take over. (thesis §3.10)
  if (targetIsEligible(server, event)) {
    effects.took(first.leaderSupportedOnTransferRequested + 1);
    exitInsideLeaderSupported(server, effects);
    exitLeaderSupported(server, effects);
    beginTransfer(server, event);
    server.role = 'leader.supported.transferring.heartbeat';
    enterLeaderSupported(server, effects);
    enterLeaderSupportedTransferringHeartbeat(server, effects);
    return false;
  }
  // The target has no vote, or is this server. (thesis §3.10)
  effects.took(first.leaderSupportedOnTransferRequested + 2);
  refuseTarget(server, event, effects);
  return false;
}

/**
 * The next heartbeat is due.
 * @paper §5.2, Figure 2
 */
export function leaderSupportedHeartbeatAfterHeartbeatInterval(
  server: Server,
  effects: ConnectedEffects,
): boolean {
  effects.took(first.leaderSupportedHeartbeatAfterHeartbeatInterval);
  exitLeaderSupportedHeartbeat(server, effects);
  enterLeaderSupportedHeartbeat(server, effects);
  return false;
}

/** @paper §5.2 */
export function leaderSupportedHeartbeatOnHeartbeatRequested(
  server: Server,
  event: HeartbeatRequested,
  effects: ConnectedEffects,
): boolean {
  // The express heartbeats keep their own pace. (§5.3)
  if (onlyCommitIsAwaited(server, event)) {
    effects.took(first.leaderSupportedHeartbeatOnHeartbeatRequested);
    announceCommit(server, event, effects);
    return false;
  }
  // Other servers wait to learn what is committed, or this server needs its lease, or an operator
  // requested a heartbeat. (§5.3, thesis §6.4.1)
  effects.took(first.leaderSupportedHeartbeatOnHeartbeatRequested + 1);
  exitLeaderSupportedHeartbeat(server, effects);
  renewLease(server, event);
  enterLeaderSupportedHeartbeat(server, effects);
  return false;
}

/** @thesis §3.10 */
export function leaderSupportedTransferringAlways(server: Server, effects: ConnectedEffects): Settling {
  // The target turns out to be behind, so the leader accepts requests again. (thesis §3.10)
  if (transferTargetIsBehind(server)) {
    effects.took(first.leaderSupportedTransferringAlways);
    exitLeaderSupportedTransferringHeartbeat(server, effects);
    giveUpTransfer(server, undefined, effects);
    server.role = 'leader.supported.heartbeat';
    enterLeaderSupportedHeartbeat(server, effects);
    return 'changed';
  }
  // The target has the whole log, so the leader tells it to start an election. (thesis §3.10)
  if (targetHasWholeLog(server)) {
    effects.took(first.leaderSupportedTransferringAlways + 1);
    revokeLease(server);
    sendTimeoutNow(server, undefined, effects);
    return 'changed';
  }
  return leaderAlways(server, effects);
}

/**
 * The target might lack a new command when it runs for election.
 * @thesis §3.10
 */
export function leaderSupportedTransferringOnClientProposal(
  server: Server,
  event: ClientProposal,
  effects: ConnectedEffects,
): boolean {
  effects.took(first.leaderSupportedTransferringOnClientProposal);
  refuseWhileTransferring(server, event, effects);
  return false;
}

/**
 * The target might lack the new configuration when it runs for election.
 * @thesis §3.10
 */
export function leaderSupportedTransferringOnReconfigurationRequested(
  server: Server,
  event: ReconfigurationRequested,
  effects: ConnectedEffects,
): boolean {
  effects.took(first.leaderSupportedTransferringOnReconfigurationRequested);
  refuseWhileTransferring(server, event, effects);
  return false;
}

/**
 * Another transfer is in progress.
 * @thesis §3.10
 */
export function leaderSupportedTransferringOnTransferRequested(
  server: Server,
  event: TransferRequested,
  effects: ConnectedEffects,
): boolean {
  effects.took(first.leaderSupportedTransferringOnTransferRequested);
  refuseWhileTransferring(server, event, effects);
  return false;
}

/**
 * The next heartbeat is due.
 * @paper §5.2
 */
export function leaderSupportedTransferringHeartbeatAfterHeartbeatInterval(
  server: Server,
  effects: ConnectedEffects,
): boolean {
  effects.took(first.leaderSupportedTransferringHeartbeatAfterHeartbeatInterval);
  exitLeaderSupportedTransferringHeartbeat(server, effects);
  askTargetAgain(server);
  enterLeaderSupportedTransferringHeartbeat(server, effects);
  return false;
}

/**
 * Other servers wait to learn what is committed, or this server needs its lease, or an operator requested a
 * heartbeat.
 * @paper §5.3 @thesis §6.4.1
 */
export function leaderSupportedTransferringHeartbeatOnHeartbeatRequested(
  server: Server,
  event: HeartbeatRequested,
  effects: ConnectedEffects,
): boolean {
  effects.took(first.leaderSupportedTransferringHeartbeatOnHeartbeatRequested);
  exitLeaderSupportedTransferringHeartbeat(server, effects);
  renewLease(server, event);
  askTargetAgain(server);
  enterLeaderSupportedTransferringHeartbeat(server, effects);
  return false;
}
