// Generated from spec/machines/admission.machine.ts by tools/generate.
// Do not edit: change the source and run `npm run generate`.

import type { PeerMet, PeersProbed } from '../../spec/admission.ts';
import {
  countPeer,
  majorityIsAlive,
  peerHasSameData,
  peerIsForcing,
  peerWasForcedFromHere,
  refuseForMajority,
  refuseForRival,
  refuseForSibling,
} from '../../spec/rules/admission.ts';
import * as first from './numbers.ts';
import type { Admission, StepEffects } from './role.ts';

export function forcingOnPeerMet(admission: Admission, event: PeerMet, effects: StepEffects): boolean {
  // The option is in settings that the servers share, and they start one after the other.
  if (peerWasForcedFromHere(admission, event)) {
    effects.took(first.forcingOnPeerMet);
    refuseForSibling(admission, event, effects);
    admission.role = 'refused';
    return false;
  }
  // The option is in settings that the servers share, and they start together.
  if (peerHasSameData(admission, event) && peerIsForcing(admission, event)) {
    effects.took(first.forcingOnPeerMet + 1);
    refuseForRival(admission, event, effects);
    admission.role = 'refused';
    return false;
  }
  // It counts towards a majority.
  if (peerHasSameData(admission, event)) {
    effects.took(first.forcingOnPeerMet + 2);
    countPeer(admission, event);
    return false;
  }
  // The peer cannot help to elect a leader.
  effects.took(first.forcingOnPeerMet + 3);
  return false;
}

export function forcingOnPeersProbed(
  admission: Admission,
  event: PeersProbed,
  effects: StepEffects,
): boolean {
  // The cluster is healthy.
  if (majorityIsAlive(admission, event)) {
    effects.took(first.forcingOnPeersProbed);
    refuseForMajority(admission, event, effects);
    admission.role = 'refused';
    return false;
  }
  // The operator has promised that the others are gone for good.
  effects.took(first.forcingOnPeersProbed + 1);
  admission.role = 'forced';
  return false;
}
