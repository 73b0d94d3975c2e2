// Generated from spec/machines/admission.machine.ts by tools/generate.
// Do not edit: change the source and run `npm run generate`.

import type { HistoryCommitted, PeerMet, PeersProbed, ReplicationBegan } from '../../spec/admission.ts';
import {
  adoptHistory,
  clusterExists,
  inheritDisks,
  isInvited,
  knowsAllFounders,
  lacksRestore,
  leaderNamesHistory,
  learnHistory,
  listensForPeers,
  noteData,
  peerAwaitsId,
  waitForMember,
  waitForRestore,
} from '../../spec/rules/admission.ts';
import { admissionOnPeerMet } from './admission.ts';
import * as first from './numbers.ts';
import type { Admission, Settling, StepEffects } from './role.ts';

export function applicantOnReplicationBegan(
  admission: Admission,
  event: ReplicationBegan,
  effects: StepEffects,
): boolean {
  // It takes the id before the data, so no other history can overwrite that.
  if (leaderNamesHistory(admission, event)) {
    effects.took(first.applicantOnReplicationBegan);
    inheritDisks(admission, event, effects);
    adoptHistory(admission, event);
    admission.role = 'member';
    return false;
  }
  // The server stays blank, so that it is not foreign to that history.
  if (peerAwaitsId(admission, event)) {
    effects.took(first.applicantOnReplicationBegan + 1);
    inheritDisks(admission, event, effects);
    return false;
  }
  // The disks tell later which leaders have written its log.
  effects.took(first.applicantOnReplicationBegan + 2);
  inheritDisks(admission, event, effects);
  noteData(admission);
  return false;
}

/** The cluster is founded. */
export function applicantOnHistoryCommitted(
  admission: Admission,
  event: HistoryCommitted,
  effects: StepEffects,
): boolean {
  effects.took(first.applicantOnHistoryCommitted);
  learnHistory(admission, event);
  admission.role = 'member';
  return false;
}

export function applicantFreeOnPeerMet(admission: Admission, event: PeerMet, effects: StepEffects): boolean {
  // As a member it can help to elect a leader, even if the one that has told it the id fails.
  if (isInvited(admission, event)) {
    effects.took(first.applicantFreeOnPeerMet);
    inheritDisks(admission, event, effects);
    adoptHistory(admission, event);
    admission.role = 'member';
    return false;
  }
  // Only some servers were restored. The others would serve an empty store in their place.
  if (lacksRestore(admission, event)) {
    effects.took(first.applicantFreeOnPeerMet + 1);
    waitForRestore(admission, event);
    admission.role = 'applicant.waiting';
    return false;
  }
  // For example, a standalone node is grown, and the new members lack `joinExisting`.
  if (clusterExists(admission, event)) {
    effects.took(first.applicantFreeOnPeerMet + 2);
    waitForMember(admission, event);
    admission.role = 'applicant.waiting';
    return false;
  }
  return admissionOnPeerMet(admission, event, effects);
}

export function applicantFreeProbingOnPeersProbed(
  admission: Admission,
  _event: PeersProbed,
  effects: StepEffects,
): boolean {
  // The server may have grown into a cluster, and lost its disk. It has nobody to ask.
  if (listensForPeers(admission)) {
    effects.took(first.applicantFreeProbingOnPeersProbed);
    admission.role = 'applicant.free.listening';
    return false;
  }
  // No peer that responds has data.
  effects.took(first.applicantFreeProbingOnPeersProbed + 1);
  admission.role = 'applicant.free.gathering';
  return false;
}

/** No member of an existing cluster has dialled. */
export function applicantFreeListeningAlways(admission: Admission, effects: StepEffects): Settling {
  if (!listensForPeers(admission)) {
    effects.took(first.applicantFreeListeningAlways);
    admission.role = 'applicant.free.founding';
    return 'changed';
  }
  return 'at rest';
}

/** Each founder has recorded this disk in turn, and none has data that this server lacks. */
export function applicantFreeGatheringAlways(admission: Admission, effects: StepEffects): Settling {
  if (knowsAllFounders(admission)) {
    effects.took(first.applicantFreeGatheringAlways);
    admission.role = 'applicant.free.founding';
    return 'changed';
  }
  return 'at rest';
}

export function applicantWaitingOnPeerMet(
  admission: Admission,
  event: PeerMet,
  effects: StepEffects,
): boolean {
  // The server that it met first may have been a forgotten one, or behind.
  if (isInvited(admission, event)) {
    effects.took(first.applicantWaitingOnPeerMet);
    inheritDisks(admission, event, effects);
    adoptHistory(admission, event);
    admission.role = 'member';
    return false;
  }
  // The server that it met first was not the restored one.
  if (lacksRestore(admission, event)) {
    effects.took(first.applicantWaitingOnPeerMet + 1);
    waitForRestore(admission, event);
    return false;
  }
  return admissionOnPeerMet(admission, event, effects);
}
