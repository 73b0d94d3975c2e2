// Generated from spec/machines/admission.machine.ts by tools/generate.
// Do not edit: change the source and run `npm run generate`.

import type {
  ForceRequested,
  HistoryCommitted,
  LossReported,
  PeerMet,
  PeersProbed,
  RedialIntervalPassed,
  RemovalReported,
  ReplicationBegan,
  Started,
} from '../../spec/admission.ts';
import {
  admitAsGuest,
  admitAsOutsider,
  admitFully,
  areFellows,
  bothAreMembers,
  foundersDisagree,
  inheritDisks,
  isHost,
  logsCompete,
  mayJoinPeer,
  ownDiskIsLost,
  peerDiskIsLost,
  peerIsBelieved,
  peerIsForeign,
  peerMayJoin,
  peerWasForcedFromHere,
  recordPeer,
  refuseForeignPeer,
  refuseOwnDisk,
  refusePeerDisk,
  removalIsProved,
  reportMismatch,
  stopAsLost,
  stopAsRemoved,
  stopAsSuperseded,
  stopGathering,
  stopListening,
  wasLeftOut,
} from '../../spec/rules/admission.ts';
import * as first from './numbers.ts';
import type { Admission, StepEffects } from './role.ts';

export function admissionOnPeerMet(admission: Admission, event: PeerMet, effects: StepEffects): boolean {
  // Their logs may have different entries with the same index and term.
  if (peerIsForeign(admission, event)) {
    effects.took(first.admissionOnPeerMet);
    refuseForeignPeer(admission, event, effects);
    reportMismatch(admission, event, effects);
    return false;
  }
  // This server has forgotten its vote. It says so, because it may not believe the peer and go on.
  if (ownDiskIsLost(admission, event)) {
    effects.took(first.admissionOnPeerMet + 1);
    refuseOwnDisk(admission, event, effects);
    reportMismatch(admission, event, effects);
    return false;
  }
  // The peer has forgotten its vote.
  if (peerDiskIsLost(admission, event)) {
    effects.took(first.admissionOnPeerMet + 2);
    refusePeerDisk(admission, event, effects);
    return false;
  }
  // One that is still gathering will meet the new disk. Otherwise all must begin again, without data.
  if (foundersDisagree(admission, event)) {
    effects.took(first.admissionOnPeerMet + 3);
    refuseForeignPeer(admission, event, effects);
    reportMismatch(admission, event, effects);
    return false;
  }
  // From here on, Raft decides.
  if (bothAreMembers(admission, event)) {
    effects.took(first.admissionOnPeerMet + 4);
    recordPeer(admission, event, effects);
    admitFully(admission, event, effects);
    return false;
  }
  // The others may need its vote to elect a leader.
  if (areFellows(admission, event) && wasLeftOut(admission, event)) {
    effects.took(first.admissionOnPeerMet + 5);
    inheritDisks(admission, event, effects);
    stopGathering(admission);
    recordPeer(admission, event, effects);
    admitFully(admission, event, effects);
    return false;
  }
  // They found the cluster together.
  if (areFellows(admission, event)) {
    effects.took(first.admissionOnPeerMet + 6);
    recordPeer(admission, event, effects);
    admitFully(admission, event, effects);
    return false;
  }
  // It votes too, because a leader that restarts after adding it may need that vote.
  if (mayJoinPeer(admission, event)) {
    effects.took(first.admissionOnPeerMet + 7);
    recordPeer(admission, event, effects);
    admitFully(admission, event, effects);
    return false;
  }
  // The peer gets full access once its card has the id.
  if (peerMayJoin(admission, event)) {
    effects.took(first.admissionOnPeerMet + 8);
    recordPeer(admission, event, effects);
    admitAsGuest(admission, event, effects);
    return false;
  }
  // The groups that the two hosts share go on working.
  if (logsCompete(admission, event) && isHost(admission, event)) {
    effects.took(first.admissionOnPeerMet + 9);
    recordPeer(admission, event, effects);
    admitAsOutsider(admission, event, effects);
    reportMismatch(admission, event, effects);
    return false;
  }
  // For example, a removed founder has started with an empty directory.
  if (logsCompete(admission, event)) {
    effects.took(first.admissionOnPeerMet + 10);
    refuseForeignPeer(admission, event, effects);
    reportMismatch(admission, event, effects);
    return false;
  }
  // One of them waits to be added or was removed, or a host runs only groups of the application.
  effects.took(first.admissionOnPeerMet + 11);
  recordPeer(admission, event, effects);
  admitAsOutsider(admission, event, effects);
  return false;
}

export function admissionOnLossReported(
  admission: Admission,
  event: LossReported,
  effects: StepEffects,
): boolean {
  // The operator must bring back the right directory, or replace the server.
  if (peerIsBelieved(admission, event)) {
    effects.took(first.admissionOnLossReported);
    stopAsLost(admission, event, effects);
    return false;
  }
  // A forgotten member, or a founder with an empty disk, must not stop a server that has data.
  effects.took(first.admissionOnLossReported + 1);
  return false;
}

export function admissionOnRemovalReported(
  admission: Admission,
  event: RemovalReported,
  effects: StepEffects,
): boolean {
  // A server that has a leader does not ask, so a mistaken force cannot stop a working majority.
  if (peerWasForcedFromHere(admission, event)) {
    effects.took(first.admissionOnRemovalReported);
    stopAsSuperseded(admission, event, effects);
    return false;
  }
  // Removed servers could otherwise elect a leader of their own.
  if (removalIsProved(admission, event)) {
    effects.took(first.admissionOnRemovalReported + 1);
    stopAsRemoved(admission, event, effects);
    return false;
  }
  // The peer is of another history, or has an earlier configuration.
  effects.took(first.admissionOnRemovalReported + 2);
  return false;
}

/** A peer of an earlier cluster would have dialled this server by now. */
export function admissionOnRedialIntervalPassed(
  admission: Admission,
  _event: RedialIntervalPassed,
  effects: StepEffects,
): boolean {
  effects.took(first.admissionOnRedialIntervalPassed);
  stopListening(admission);
  return false;
}

/** A server that has not learned the id yet may have acknowledged data, too. */
export function admissionOnForceRequested(
  admission: Admission,
  _event: ForceRequested,
  effects: StepEffects,
): boolean {
  effects.took(first.admissionOnForceRequested);
  admission.role = 'forcing';
  return false;
}

export function admissionOnStarted(_admission: Admission, _event: Started, effects: StepEffects): boolean {
  // The server has started already.
  effects.took(first.admissionOnStarted);
  return false;
}

export function admissionOnReplicationBegan(
  _admission: Admission,
  _event: ReplicationBegan,
  effects: StepEffects,
): boolean {
  // The server knows its history.
  effects.took(first.admissionOnReplicationBegan);
  return false;
}

export function admissionOnHistoryCommitted(
  _admission: Admission,
  _event: HistoryCommitted,
  effects: StepEffects,
): boolean {
  // The server is not running.
  effects.took(first.admissionOnHistoryCommitted);
  return false;
}

export function admissionOnPeersProbed(
  _admission: Admission,
  _event: PeersProbed,
  effects: StepEffects,
): boolean {
  // A peer has decided the matter, or the server has not asked.
  effects.took(first.admissionOnPeersProbed);
  return false;
}
