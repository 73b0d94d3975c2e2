// Generated from spec/machines/server.machine.ts by tools/generate.
// Do not edit: change the source and run `npm run generate`.

import type {
  CampaignAllowed,
  CampaignBarred,
  ClientProposal,
  ClientRead,
  CompactionRequested,
  DiskFilled,
  DiskFreed,
  EntriesApplied,
  EntriesSaved,
  FollowerTimeout,
  HeartbeatRequested,
  MachineLagChanged,
  PeerGone,
  PeerUnreachable,
  ReconfigurationRequested,
  RestoreProgressed,
  SaveStageChanged,
  SnapshotFailed,
  SnapshotSaved,
  TransferRequested,
} from '../../spec/events.ts';
import type {
  AppendEntriesRequest,
  AppendEntriesResponse,
  InstallSnapshotRequest,
  InstallSnapshotResponse,
  PreVoteResponse,
  RequestVoteRequest,
  RequestVoteResponse,
  TimeoutNowRequest,
} from '../../spec/messages.ts';
import { refuseOldLeader } from '../../spec/rules/append-entries.ts';
import { allowCampaign, barCampaign } from '../../spec/rules/campaign-bar.ts';
import { abandonProposalsInSnapshot, redirectToLeader } from '../../spec/rules/clients.ts';
import {
  answerApplied,
  applyCommitted,
  committedIsUnapplied,
  confirmsApplied,
  markApplied,
} from '../../spec/rules/commitment.ts';
import {
  abandonOwnSnapshot,
  logIsLong,
  noFollowerReceivesSnapshot,
  ownSnapshotFailed,
  ownSnapshotIsNew,
  recordSnapshot,
  snapshotIsPossible,
  takeSnapshot,
} from '../../spec/rules/compaction.ts';
import {
  dropRequestedEntries,
  logHoldsRequestedEntries,
  snapshotCoversRequest,
} from '../../spec/rules/dropped-entries.ts';
import { confirmsEntries, markDurable } from '../../spec/rules/durability.ts';
import { refuseVote, voteIsGranted } from '../../spec/rules/elections.ts';
import { markDiskFree, markDiskFull } from '../../spec/rules/full-disk.ts';
import {
  abandonIncomingSnapshot,
  acknowledgeSnapshot,
  incomingSnapshotFailed,
  incomingSnapshotIsAhead,
  installSnapshot,
  refuseOldSnapshot,
} from '../../spec/rules/install-snapshot.ts';
import { oldLeaseMayBeInForce, waitOutOldLease } from '../../spec/rules/leases.ts';
import { recordMachineLag } from '../../spec/rules/readiness.ts';
import { notifyFollowersOfCompaction } from '../../spec/rules/replication.ts';
import { holdsCommands, recordRestore, refuseUntilRestored } from '../../spec/rules/restored-voters.ts';
import { recordSaveStage } from '../../spec/rules/saves.ts';
import { adoptTerm, termIsNewer, termIsOlder } from '../../spec/rules/terms.ts';
import { enterFollower, enterFollowerHearing, exitInsideServer } from './enter-exit.ts';
import * as first from './numbers.ts';
import type { ConnectedEffects, Server, Settling } from './role.ts';

/** @paper Figure 2 */
export function serverAlways(server: Server, effects: ConnectedEffects): Settling {
  // The server applies entries in log order, once they are committed and on its own disk. (§5.3, Figure
  // 2)
  if (committedIsUnapplied(server)) {
    effects.took(first.serverAlways);
    applyCommitted(server, undefined, effects);
    return 'changed';
  }
  // Each server takes its own snapshots, without asking the leader. (§7)
  if (
    logIsLong(server) &&
    snapshotIsPossible(server) &&
    noFollowerReceivesSnapshot(server) &&
    !holdsCommands(server)
  ) {
    effects.took(first.serverAlways + 1);
    takeSnapshot(server, undefined, effects);
    return 'changed';
  }
  // At boot with leases: the server may have promised a leader, before it restarted, not to elect
  // another one. (thesis §6.4.1)
  if (oldLeaseMayBeInForce(server)) {
    effects.took(first.serverAlways + 2);
    exitInsideServer(server, effects);
    waitOutOldLease(server);
    server.role = 'follower.hearing';
    enterFollower(server, effects);
    enterFollowerHearing(server, effects);
    return 'changed';
  }
  return 'at rest';
}

/** @paper Figure 2 */
export function serverOnPreVoteResponse(
  server: Server,
  event: PreVoteResponse,
  effects: ConnectedEffects,
): boolean {
  // The rejection carries a newer term. (§5.1)
  if (!voteIsGranted(server, event) && termIsNewer(server, event)) {
    effects.took(first.serverOnPreVoteResponse);
    exitInsideServer(server, effects);
    adoptTerm(server, event, effects);
    server.role = 'follower.silent';
    enterFollower(server, effects);
    return false;
  }
  // A refusal in this term, or an answer to a pre-vote that is over.
  effects.took(first.serverOnPreVoteResponse + 1);
  return false;
}

/** @paper Figure 2 */
export function serverOnRequestVoteRequest(
  server: Server,
  event: RequestVoteRequest,
  effects: ConnectedEffects,
): boolean {
  // The server adopts the newer term first, and then processes the request as a follower. (§5.1, Figure
  // 2)
  if (termIsNewer(server, event)) {
    effects.took(first.serverOnRequestVoteRequest);
    exitInsideServer(server, effects);
    adoptTerm(server, event, effects);
    server.role = 'follower.silent';
    enterFollower(server, effects);
    return true;
  }
  // The candidate's term is out of date. (§5.1, Figure 2)
  if (termIsOlder(server, event)) {
    effects.took(first.serverOnRequestVoteRequest + 1);
    refuseVote(server, event, effects);
    return false;
  }
  return false;
}

/** @paper Figure 2 */
export function serverOnRequestVoteResponse(
  server: Server,
  event: RequestVoteResponse,
  effects: ConnectedEffects,
): boolean {
  // The response carries a newer term. (§5.1, Figure 2)
  if (termIsNewer(server, event)) {
    effects.took(first.serverOnRequestVoteResponse);
    exitInsideServer(server, effects);
    adoptTerm(server, event, effects);
    server.role = 'follower.silent';
    enterFollower(server, effects);
    return false;
  }
  // A refusal, or an answer to an election that is over.
  effects.took(first.serverOnRequestVoteResponse + 1);
  return false;
}

/** @paper Figure 2 */
export function serverOnAppendEntriesRequest(
  server: Server,
  event: AppendEntriesRequest,
  effects: ConnectedEffects,
): boolean {
  // The server adopts the newer term first, and then processes the request as a follower. (§5.1, Figure
  // 2)
  if (termIsNewer(server, event)) {
    effects.took(first.serverOnAppendEntriesRequest);
    exitInsideServer(server, effects);
    adoptTerm(server, event, effects);
    server.role = 'follower.silent';
    enterFollower(server, effects);
    return true;
  }
  // The sender was leader in an older term; the response tells it the current one. (§5.1, Figure 2)
  if (termIsOlder(server, event)) {
    effects.took(first.serverOnAppendEntriesRequest + 1);
    refuseOldLeader(server, event, effects);
    return false;
  }
  return false;
}

/** @paper Figure 2 */
export function serverOnAppendEntriesResponse(
  server: Server,
  event: AppendEntriesResponse,
  effects: ConnectedEffects,
): boolean {
  // The response carries a newer term. (§5.1, Figure 2)
  if (termIsNewer(server, event)) {
    effects.took(first.serverOnAppendEntriesResponse);
    exitInsideServer(server, effects);
    adoptTerm(server, event, effects);
    server.role = 'follower.silent';
    enterFollower(server, effects);
    return false;
  }
  // The server no longer leads, or the answer belongs to an earlier session.
  effects.took(first.serverOnAppendEntriesResponse + 1);
  return false;
}

/** @paper Figure 2 */
export function serverOnInstallSnapshotRequest(
  server: Server,
  event: InstallSnapshotRequest,
  effects: ConnectedEffects,
): boolean {
  // The server adopts the newer term first, and then processes the request as a follower. (§5.1)
  if (termIsNewer(server, event)) {
    effects.took(first.serverOnInstallSnapshotRequest);
    exitInsideServer(server, effects);
    adoptTerm(server, event, effects);
    server.role = 'follower.silent';
    enterFollower(server, effects);
    return true;
  }
  // The sender was leader in an older term; the response tells it the current one. (§5.1, Figure 13)
  if (termIsOlder(server, event)) {
    effects.took(first.serverOnInstallSnapshotRequest + 1);
    refuseOldSnapshot(server, event, effects);
    return false;
  }
  return false;
}

/** @paper Figure 2 */
export function serverOnInstallSnapshotResponse(
  server: Server,
  event: InstallSnapshotResponse,
  effects: ConnectedEffects,
): boolean {
  // The response carries a newer term. (§5.1)
  if (termIsNewer(server, event)) {
    effects.took(first.serverOnInstallSnapshotResponse);
    exitInsideServer(server, effects);
    adoptTerm(server, event, effects);
    server.role = 'follower.silent';
    enterFollower(server, effects);
    return false;
  }
  // The server no longer leads, or the answer belongs to an earlier session.
  effects.took(first.serverOnInstallSnapshotResponse + 1);
  return false;
}

/** @paper Figure 2 */
export function serverOnClientProposal(
  server: Server,
  event: ClientProposal,
  effects: ConnectedEffects,
): boolean {
  // The loss of one server could still lose the command, or stop the restored group. (thesis §4.4)
  if (holdsCommands(server)) {
    effects.took(first.serverOnClientProposal);
    refuseUntilRestored(server, event, effects);
    return false;
  }
  // Only the leader accepts commands. (§8)
  effects.took(first.serverOnClientProposal + 1);
  redirectToLeader(server, event, effects);
  return false;
}

/** @paper Figure 2 */
export function serverOnTimeoutNowRequest(
  server: Server,
  event: TimeoutNowRequest,
  effects: ConnectedEffects,
): boolean {
  // The server adopts the newer term first, and then processes the request as a follower. (§5.1)
  if (termIsNewer(server, event)) {
    effects.took(first.serverOnTimeoutNowRequest);
    exitInsideServer(server, effects);
    adoptTerm(server, event, effects);
    server.role = 'follower.silent';
    enterFollower(server, effects);
    return true;
  }
  // The server is a candidate or the leader, cannot lead, or the request is from an older term.
  effects.took(first.serverOnTimeoutNowRequest + 1);
  return false;
}

/**
 * Only the leader changes the members.
 * @paper §6
 */
export function serverOnReconfigurationRequested(
  server: Server,
  event: ReconfigurationRequested,
  effects: ConnectedEffects,
): boolean {
  effects.took(first.serverOnReconfigurationRequested);
  redirectToLeader(server, event, effects);
  return false;
}

/**
 * Only the leader can transfer leadership.
 * @thesis §3.10
 */
export function serverOnTransferRequested(
  server: Server,
  event: TransferRequested,
  effects: ConnectedEffects,
): boolean {
  effects.took(first.serverOnTransferRequested);
  redirectToLeader(server, event, effects);
  return false;
}

/**
 * Only the leader knows what is committed.
 * @thesis §6.4
 */
export function serverOnClientRead(server: Server, event: ClientRead, effects: ConnectedEffects): boolean {
  effects.took(first.serverOnClientRead);
  redirectToLeader(server, event, effects);
  return false;
}

/** @paper Figure 2 */
export function serverOnEntriesSaved(
  server: Server,
  event: EntriesSaved,
  effects: ConnectedEffects,
): boolean {
  // More of the log is durable. (thesis §10.2.1)
  if (confirmsEntries(server, event)) {
    effects.took(first.serverOnEntriesSaved);
    markDurable(server, event);
    return false;
  }
  // The write confirms nothing new, or its entries have been replaced since.
  effects.took(first.serverOnEntriesSaved + 1);
  return false;
}

/** @paper Figure 2 */
export function serverOnEntriesApplied(
  server: Server,
  event: EntriesApplied,
  effects: ConnectedEffects,
): boolean {
  // The state machine has applied more entries. (§5.3, Figure 2)
  if (confirmsApplied(server, event)) {
    effects.took(first.serverOnEntriesApplied);
    markApplied(server, event);
    answerApplied(server, event, effects);
    return false;
  }
  // The entries were already reported, or a snapshot has replaced them.
  effects.took(first.serverOnEntriesApplied + 1);
  return false;
}

/**
 * The state machine has fallen behind, or has caught up.
 * @paper Figure 2
 */
export function serverOnMachineLagChanged(
  server: Server,
  event: MachineLagChanged,
  effects: ConnectedEffects,
): boolean {
  effects.took(first.serverOnMachineLagChanged);
  recordMachineLag(server, event);
  return false;
}

/**
 * A save of the state machine begins, has become long, or is over.
 * @thesis §5.2
 */
export function serverOnSaveStageChanged(
  server: Server,
  event: SaveStageChanged,
  effects: ConnectedEffects,
): boolean {
  effects.took(first.serverOnSaveStageChanged);
  recordSaveStage(server, event);
  return false;
}

/**
 * The server starts no election from now on.
 * @paper §5.2
 */
export function serverOnCampaignBarred(
  server: Server,
  event: CampaignBarred,
  effects: ConnectedEffects,
): boolean {
  effects.took(first.serverOnCampaignBarred);
  barCampaign(server, event);
  return false;
}

/**
 * The server may start an election at its next timeout.
 * @paper §5.2
 */
export function serverOnCampaignAllowed(
  server: Server,
  _event: CampaignAllowed,
  effects: ConnectedEffects,
): boolean {
  effects.took(first.serverOnCampaignAllowed);
  allowCampaign(server);
  return false;
}

/**
 * The server holds commands until the restored data is safe.
 * @thesis §4.4
 */
export function serverOnRestoreProgressed(
  server: Server,
  event: RestoreProgressed,
  effects: ConnectedEffects,
): boolean {
  effects.took(first.serverOnRestoreProgressed);
  recordRestore(server, event);
  return false;
}

/**
 * The disk accepts no entries until it has space again.
 * @paper Figure 2
 */
export function serverOnDiskFilled(server: Server, _event: DiskFilled, effects: ConnectedEffects): boolean {
  effects.took(first.serverOnDiskFilled);
  markDiskFull(server);
  return false;
}

/**
 * The disk accepts entries again.
 * @paper Figure 2
 */
export function serverOnDiskFreed(server: Server, _event: DiskFreed, effects: ConnectedEffects): boolean {
  effects.took(first.serverOnDiskFreed);
  markDiskFree(server);
  return false;
}

/** @paper Figure 2 */
export function serverOnSnapshotSaved(
  server: Server,
  event: SnapshotSaved,
  effects: ConnectedEffects,
): boolean {
  // A snapshot from the leader is complete. It replaces the state machine and the start of the log. (§7,
  // Figure 13)
  if (incomingSnapshotIsAhead(server, event)) {
    effects.took(first.serverOnSnapshotSaved);
    abandonProposalsInSnapshot(server, event, effects);
    installSnapshot(server, event, effects);
    acknowledgeSnapshot(server, event, effects);
    notifyFollowersOfCompaction(server, event, effects);
    return false;
  }
  // The server's own snapshot is durable, so the log can drop the entries that it covers. (§7)
  if (ownSnapshotIsNew(server, event)) {
    effects.took(first.serverOnSnapshotSaved + 1);
    recordSnapshot(server, event, effects);
    notifyFollowersOfCompaction(server, event, effects);
    return false;
  }
  // The server already has a snapshot that covers as much.
  effects.took(first.serverOnSnapshotSaved + 2);
  return false;
}

/** @paper Figure 2 */
export function serverOnSnapshotFailed(
  server: Server,
  event: SnapshotFailed,
  effects: ConnectedEffects,
): boolean {
  // The server could not write its own snapshot. (§7)
  if (ownSnapshotFailed(server, event)) {
    effects.took(first.serverOnSnapshotFailed);
    abandonOwnSnapshot(server);
    return false;
  }
  // The server could not store the leader's snapshot. (§7, Figure 13)
  if (incomingSnapshotFailed(server, event)) {
    effects.took(first.serverOnSnapshotFailed + 1);
    abandonIncomingSnapshot(server);
    return false;
  }
  // The server has already replaced this snapshot by another one.
  effects.took(first.serverOnSnapshotFailed + 2);
  return false;
}

/** @paper Figure 2 */
export function serverOnCompactionRequested(
  server: Server,
  event: CompactionRequested,
  effects: ConnectedEffects,
): boolean {
  // The snapshot covers the entries that the runtime wants out of the log. (§7)
  if (snapshotCoversRequest(server, event) && logHoldsRequestedEntries(server, event)) {
    effects.took(first.serverOnCompactionRequested);
    dropRequestedEntries(server, event, effects);
    notifyFollowersOfCompaction(server, event, effects);
    return false;
  }
  // The entries are already dropped, or not applied yet.
  if (snapshotCoversRequest(server, event)) {
    effects.took(first.serverOnCompactionRequested + 1);
    return false;
  }
  // An operator or a test requested a snapshot. (§7)
  if (snapshotIsPossible(server) && !holdsCommands(server)) {
    effects.took(first.serverOnCompactionRequested + 2);
    takeSnapshot(server, event, effects);
    return false;
  }
  // A snapshot is in progress, nothing was applied since the last one, or a restore needs that.
  effects.took(first.serverOnCompactionRequested + 3);
  return false;
}

/** @paper Figure 2 */
export function serverOnHeartbeatRequested(
  _server: Server,
  _event: HeartbeatRequested,
  effects: ConnectedEffects,
): boolean {
  // Only a leader sends heartbeats.
  effects.took(first.serverOnHeartbeatRequested);
  return false;
}

/** @paper Figure 2 */
export function serverOnPeerUnreachable(
  _server: Server,
  _event: PeerUnreachable,
  effects: ConnectedEffects,
): boolean {
  // Only a leader has followers to reach.
  effects.took(first.serverOnPeerUnreachable);
  return false;
}

/** @paper Figure 2 */
export function serverOnPeerGone(_server: Server, _event: PeerGone, effects: ConnectedEffects): boolean {
  // The server does not follow this peer, or may have promised it a lease.
  effects.took(first.serverOnPeerGone);
  return false;
}

/** @paper Figure 2 */
export function serverOnFollowerTimeout(
  _server: Server,
  _event: FollowerTimeout,
  effects: ConnectedEffects,
): boolean {
  // The server started this timer as leader, and no longer leads.
  effects.took(first.serverOnFollowerTimeout);
  return false;
}
