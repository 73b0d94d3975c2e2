// Generated from spec/machines/admission.machine.ts by tools/generate.
// Do not edit: change the source and run `npm run generate`.

import type {
  AdmissionEvent,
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
  admissionOnForceRequested,
  admissionOnHistoryCommitted,
  admissionOnLossReported,
  admissionOnPeerMet,
  admissionOnPeersProbed,
  admissionOnRedialIntervalPassed,
  admissionOnRemovalReported,
  admissionOnReplicationBegan,
  admissionOnStarted,
} from './admission.ts';
import {
  applicantFreeOnPeerMet,
  applicantFreeProbingOnPeersProbed,
  applicantOnHistoryCommitted,
  applicantOnReplicationBegan,
  applicantWaitingOnPeerMet,
} from './applicant.ts';
import { forcingOnPeerMet, forcingOnPeersProbed } from './forcing.ts';
import { memberOnHistoryCommitted } from './member.ts';
import type { Admission, StepEffects, Timeout } from './role.ts';
import { startingOnStarted } from './starting.ts';

/** Calls the handler of the active state. Returns true if the same event must be processed again. */
export function dispatch(
  admission: Admission,
  event: AdmissionEvent | Timeout,
  effects: StepEffects,
): boolean {
  switch (event.type) {
    case 'Started':
      return dispatchStarted(admission, event, effects);
    case 'PeerMet':
      return dispatchPeerMet(admission, event, effects);
    case 'ReplicationBegan':
      return dispatchReplicationBegan(admission, event, effects);
    case 'HistoryCommitted':
      return dispatchHistoryCommitted(admission, event, effects);
    case 'PeersProbed':
      return dispatchPeersProbed(admission, event, effects);
    case 'RedialIntervalPassed':
      return dispatchRedialIntervalPassed(admission, event, effects);
    case 'ForceRequested':
      return dispatchForceRequested(admission, event, effects);
    case 'LossReported':
      return dispatchLossReported(admission, event, effects);
    case 'RemovalReported':
      return dispatchRemovalReported(admission, event, effects);
    case 'Timeout':
      return false;
  }
}

function dispatchStarted(admission: Admission, event: Started, effects: StepEffects): boolean {
  switch (admission.role) {
    case 'starting':
      return startingOnStarted(admission, event, effects);
    case 'forced':
    case 'refused':
      return false;
    default:
      return admissionOnStarted(admission, event, effects);
  }
}

function dispatchPeerMet(admission: Admission, event: PeerMet, effects: StepEffects): boolean {
  switch (admission.role) {
    case 'starting':
    case 'member':
      return admissionOnPeerMet(admission, event, effects);
    case 'applicant.waiting':
      return applicantWaitingOnPeerMet(admission, event, effects);
    case 'forcing':
      return forcingOnPeerMet(admission, event, effects);
    case 'forced':
    case 'refused':
      return false;
    default:
      return applicantFreeOnPeerMet(admission, event, effects);
  }
}

function dispatchReplicationBegan(
  admission: Admission,
  event: ReplicationBegan,
  effects: StepEffects,
): boolean {
  switch (admission.role) {
    case 'starting':
    case 'member':
    case 'forcing':
      return admissionOnReplicationBegan(admission, event, effects);
    case 'forced':
    case 'refused':
      return false;
    default:
      return applicantOnReplicationBegan(admission, event, effects);
  }
}

function dispatchHistoryCommitted(
  admission: Admission,
  event: HistoryCommitted,
  effects: StepEffects,
): boolean {
  switch (admission.role) {
    case 'starting':
    case 'forcing':
      return admissionOnHistoryCommitted(admission, event, effects);
    case 'member':
      return memberOnHistoryCommitted(admission, event, effects);
    case 'forced':
    case 'refused':
      return false;
    default:
      return applicantOnHistoryCommitted(admission, event, effects);
  }
}

function dispatchPeersProbed(admission: Admission, event: PeersProbed, effects: StepEffects): boolean {
  switch (admission.role) {
    case 'applicant.free.probing':
      return applicantFreeProbingOnPeersProbed(admission, event, effects);
    case 'forcing':
      return forcingOnPeersProbed(admission, event, effects);
    case 'forced':
    case 'refused':
      return false;
    default:
      return admissionOnPeersProbed(admission, event, effects);
  }
}

function dispatchRedialIntervalPassed(
  admission: Admission,
  event: RedialIntervalPassed,
  effects: StepEffects,
): boolean {
  switch (admission.role) {
    case 'forced':
    case 'refused':
      return false;
    default:
      return admissionOnRedialIntervalPassed(admission, event, effects);
  }
}

function dispatchForceRequested(admission: Admission, event: ForceRequested, effects: StepEffects): boolean {
  switch (admission.role) {
    case 'forced':
    case 'refused':
      return false;
    default:
      return admissionOnForceRequested(admission, event, effects);
  }
}

function dispatchLossReported(admission: Admission, event: LossReported, effects: StepEffects): boolean {
  switch (admission.role) {
    case 'forced':
    case 'refused':
      return false;
    default:
      return admissionOnLossReported(admission, event, effects);
  }
}

function dispatchRemovalReported(
  admission: Admission,
  event: RemovalReported,
  effects: StepEffects,
): boolean {
  switch (admission.role) {
    case 'forced':
    case 'refused':
      return false;
    default:
      return admissionOnRemovalReported(admission, event, effects);
  }
}
