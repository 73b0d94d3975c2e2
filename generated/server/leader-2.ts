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
import { ownDiskKeepsUp, quorumIsActive } from '../../spec/rules/check-quorum.ts';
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
import {
  beginChange,
  changeIsPossible,
  changeIsUnderWay,
  ownTermIsCommitted,
  promotedLearnersAreCaughtUp,
  refuseEarlyChange,
  refuseImpossibleChange,
  refuseLaggingLearner,
  refuseSecondChange,
} from '../../spec/rules/reconfiguration.ts';
import { replicateChange } from '../../spec/rules/replication.ts';
import {
  beginTransfer,
  giveUpTransfer,
  refuseTarget,
  refuseWhileTransferring,
  sendTimeoutNow,
  targetHasWholeLog,
  targetIsEligible,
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

/** @paper §5.3 */
export function leaderOnReconfigurationRequested(
  server: Server,
  event: ReconfigurationRequested,
  effects: ConnectedEffects,
): boolean {
  // An earlier change of members is not finished. (§6)
  if (changeIsUnderWay(server)) {
    effects.took(first.leaderOnReconfigurationRequested);
    refuseSecondChange(server, event, effects);
    return false;
  }
  // The leader has not committed an entry of its own term yet. (thesis §4.1)
  if (!ownTermIsCommitted(server)) {
    effects.took(first.leaderOnReconfigurationRequested + 1);
    refuseEarlyChange(server, event, effects);
    return false;
  }
  // The members do not allow the change. (§6)
  if (!changeIsPossible(server, event)) {
    effects.took(first.leaderOnReconfigurationRequested + 2);
    refuseImpossibleChange(server, event, effects);
    return false;
  }
  // The learner must catch up before it is promoted. (thesis §4.2.1)
  if (!promotedLearnersAreCaughtUp(server, event)) {
    effects.took(first.leaderOnReconfigurationRequested + 3);
    refuseLaggingLearner(server, event, effects);
    return false;
  }
  // The new configuration takes effect as soon as it is in the log. (§6)
  effects.took(first.leaderOnReconfigurationRequested + 4);
  beginChange(server, event, effects);
  replicateChange(server, event, effects);
  return false;
}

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
  // A majority or the leader's own disk has not responded for an election timeout. Another server may be
  // able to lead. (thesis §6.2)
  if (!(quorumIsActive(server) && ownDiskKeepsUp(server))) {
    effects.took(first.leaderSupportedAfterMinimumElectionTimeout);
    exitInsideLeaderSupported(server, effects);
    exitLeaderSupported(server, effects);
    exitLeader(server, effects);
    forgetLeader(server);
    server.role = 'follower.silent';
    enterFollower(server, effects);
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
    effects.took(first.leaderSupportedAfterMinimumElectionTimeout + 1);
    exitInsideLeaderSupported(server, effects);
    exitLeaderSupported(server, effects);
    startPreferredTransfer(server);
    server.role = 'leader.supported.transferring.heartbeat';
    enterLeaderSupported(server, effects);
    enterLeaderSupportedTransferringHeartbeat(server, effects);
    return false;
  }
  // The next period begins. A transfer that took an election timeout is given up. (thesis §3.10, §6.2)
  effects.took(first.leaderSupportedAfterMinimumElectionTimeout + 2);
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

/**
 * Other servers wait to learn what is committed, or this server needs its lease, or an operator requested a
 * heartbeat.
 * @paper §5.3 @thesis §6.4.1
 */
export function leaderSupportedHeartbeatOnHeartbeatRequested(
  server: Server,
  event: HeartbeatRequested,
  effects: ConnectedEffects,
): boolean {
  effects.took(first.leaderSupportedHeartbeatOnHeartbeatRequested);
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
  enterLeaderSupportedTransferringHeartbeat(server, effects);
  return false;
}
