// Generated from spec/machines/server.machine.ts by tools/generate.
// Do not edit: change the source and run `npm run generate`.

import type {
  ClientRead,
  CompactionRequested,
  DiskFilled,
  DiskFreed,
  ElectionRequested,
  EntriesApplied,
  EntriesSaved,
  FollowerTimeout,
  HeartbeatRequested,
  MachineLagChanged,
  PeerGone,
  PeerUnreachable,
  ReconfigurationRequested,
  SnapshotFailed,
  SnapshotSaved,
  TransferRequested,
} from '../../spec/events.ts';
import {
  candidateAfterElectionTimeout,
  candidateOnDiskFilled,
  candidateOnElectionRequested,
  candidateOnEntriesSaved,
  candidateOnMachineLagChanged,
} from './candidate.ts';
import {
  followerAfterElectionTimeout,
  followerHearingAfterMinimumElectionTimeout,
  followerHearingOnElectionRequested,
  followerHearingOnPeerGone,
  followerOnElectionRequested,
} from './follower.ts';
import {
  leaderOnDiskFilled,
  leaderOnFollowerTimeout,
  leaderOnPeerUnreachable,
  leaderOnReconfigurationRequested,
} from './leader.ts';
import {
  leaderOnClientRead,
  leaderOnElectionRequested,
  leaderSupportedAfterMinimumElectionTimeout,
  leaderSupportedHeartbeatAfterHeartbeatInterval,
  leaderSupportedHeartbeatOnHeartbeatRequested,
  leaderSupportedOnTransferRequested,
  leaderSupportedTransferringHeartbeatAfterHeartbeatInterval,
  leaderSupportedTransferringHeartbeatOnHeartbeatRequested,
  leaderSupportedTransferringOnReconfigurationRequested,
  leaderSupportedTransferringOnTransferRequested,
} from './leader-2.ts';
import {
  preCandidateAfterElectionTimeout,
  preCandidateOnDiskFilled,
  preCandidateOnElectionRequested,
  preCandidateOnMachineLagChanged,
} from './pre-candidate.ts';
import type { ConnectedEffects, Server } from './role.ts';
import {
  serverOnClientRead,
  serverOnCompactionRequested,
  serverOnDiskFilled,
  serverOnDiskFreed,
  serverOnEntriesApplied,
  serverOnEntriesSaved,
  serverOnFollowerTimeout,
  serverOnHeartbeatRequested,
  serverOnMachineLagChanged,
  serverOnPeerGone,
  serverOnPeerUnreachable,
  serverOnReconfigurationRequested,
  serverOnSnapshotFailed,
  serverOnSnapshotSaved,
  serverOnTransferRequested,
} from './server.ts';

export function dispatchClientRead(server: Server, event: ClientRead, effects: ConnectedEffects): boolean {
  switch (server.role) {
    case 'leader.supported.heartbeat':
    case 'leader.supported.transferring.heartbeat':
      return leaderOnClientRead(server, event, effects);
    case 'halted':
      return false;
    default:
      return serverOnClientRead(server, event, effects);
  }
}

export function dispatchReconfigurationRequested(
  server: Server,
  event: ReconfigurationRequested,
  effects: ConnectedEffects,
): boolean {
  switch (server.role) {
    case 'leader.supported.heartbeat':
      return leaderOnReconfigurationRequested(server, event, effects);
    case 'leader.supported.transferring.heartbeat':
      return leaderSupportedTransferringOnReconfigurationRequested(server, event, effects);
    case 'halted':
      return false;
    default:
      return serverOnReconfigurationRequested(server, event, effects);
  }
}

export function dispatchTransferRequested(
  server: Server,
  event: TransferRequested,
  effects: ConnectedEffects,
): boolean {
  switch (server.role) {
    case 'leader.supported.heartbeat':
      return leaderSupportedOnTransferRequested(server, event, effects);
    case 'leader.supported.transferring.heartbeat':
      return leaderSupportedTransferringOnTransferRequested(server, event, effects);
    case 'halted':
      return false;
    default:
      return serverOnTransferRequested(server, event, effects);
  }
}

export function dispatchEntriesSaved(
  server: Server,
  event: EntriesSaved,
  effects: ConnectedEffects,
): boolean {
  switch (server.role) {
    case 'candidate.volunteer':
    case 'candidate.nominee':
      return candidateOnEntriesSaved(server, event, effects);
    case 'halted':
      return false;
    default:
      return serverOnEntriesSaved(server, event, effects);
  }
}

export function dispatchEntriesApplied(
  server: Server,
  event: EntriesApplied,
  effects: ConnectedEffects,
): boolean {
  switch (server.role) {
    case 'halted':
      return false;
    default:
      return serverOnEntriesApplied(server, event, effects);
  }
}

export function dispatchMachineLagChanged(
  server: Server,
  event: MachineLagChanged,
  effects: ConnectedEffects,
): boolean {
  switch (server.role) {
    case 'preCandidate':
      return preCandidateOnMachineLagChanged(server, event, effects);
    case 'candidate.volunteer':
    case 'candidate.nominee':
      return candidateOnMachineLagChanged(server, event, effects);
    case 'halted':
      return false;
    default:
      return serverOnMachineLagChanged(server, event, effects);
  }
}

export function dispatchDiskFilled(server: Server, event: DiskFilled, effects: ConnectedEffects): boolean {
  switch (server.role) {
    case 'follower.silent':
    case 'follower.hearing':
      return serverOnDiskFilled(server, event, effects);
    case 'preCandidate':
      return preCandidateOnDiskFilled(server, event, effects);
    case 'candidate.volunteer':
    case 'candidate.nominee':
      return candidateOnDiskFilled(server, event, effects);
    case 'leader.supported.heartbeat':
    case 'leader.supported.transferring.heartbeat':
      return leaderOnDiskFilled(server, event, effects);
    default:
      return false;
  }
}

export function dispatchDiskFreed(server: Server, event: DiskFreed, effects: ConnectedEffects): boolean {
  switch (server.role) {
    case 'halted':
      return false;
    default:
      return serverOnDiskFreed(server, event, effects);
  }
}

export function dispatchSnapshotSaved(
  server: Server,
  event: SnapshotSaved,
  effects: ConnectedEffects,
): boolean {
  switch (server.role) {
    case 'halted':
      return false;
    default:
      return serverOnSnapshotSaved(server, event, effects);
  }
}

export function dispatchSnapshotFailed(
  server: Server,
  event: SnapshotFailed,
  effects: ConnectedEffects,
): boolean {
  switch (server.role) {
    case 'halted':
      return false;
    default:
      return serverOnSnapshotFailed(server, event, effects);
  }
}

export function dispatchCompactionRequested(
  server: Server,
  event: CompactionRequested,
  effects: ConnectedEffects,
): boolean {
  switch (server.role) {
    case 'halted':
      return false;
    default:
      return serverOnCompactionRequested(server, event, effects);
  }
}

export function dispatchElectionRequested(
  server: Server,
  event: ElectionRequested,
  effects: ConnectedEffects,
): boolean {
  switch (server.role) {
    case 'follower.silent':
      return followerOnElectionRequested(server, event, effects);
    case 'follower.hearing':
      return followerHearingOnElectionRequested(server, event, effects);
    case 'preCandidate':
      return preCandidateOnElectionRequested(server, event, effects);
    case 'candidate.volunteer':
    case 'candidate.nominee':
      return candidateOnElectionRequested(server, event, effects);
    case 'leader.supported.heartbeat':
    case 'leader.supported.transferring.heartbeat':
      return leaderOnElectionRequested(server, event, effects);
    default:
      return false;
  }
}

export function dispatchHeartbeatRequested(
  server: Server,
  event: HeartbeatRequested,
  effects: ConnectedEffects,
): boolean {
  switch (server.role) {
    case 'leader.supported.heartbeat':
      return leaderSupportedHeartbeatOnHeartbeatRequested(server, event, effects);
    case 'leader.supported.transferring.heartbeat':
      return leaderSupportedTransferringHeartbeatOnHeartbeatRequested(server, event, effects);
    case 'halted':
      return false;
    default:
      return serverOnHeartbeatRequested(server, event, effects);
  }
}

export function dispatchPeerUnreachable(
  server: Server,
  event: PeerUnreachable,
  effects: ConnectedEffects,
): boolean {
  switch (server.role) {
    case 'leader.supported.heartbeat':
    case 'leader.supported.transferring.heartbeat':
      return leaderOnPeerUnreachable(server, event, effects);
    case 'halted':
      return false;
    default:
      return serverOnPeerUnreachable(server, event, effects);
  }
}

export function dispatchPeerGone(server: Server, event: PeerGone, effects: ConnectedEffects): boolean {
  switch (server.role) {
    case 'follower.hearing':
      return followerHearingOnPeerGone(server, event, effects);
    case 'halted':
      return false;
    default:
      return serverOnPeerGone(server, event, effects);
  }
}

export function dispatchFollowerTimeout(
  server: Server,
  event: FollowerTimeout,
  effects: ConnectedEffects,
): boolean {
  switch (server.role) {
    case 'leader.supported.heartbeat':
    case 'leader.supported.transferring.heartbeat':
      return leaderOnFollowerTimeout(server, event, effects);
    case 'halted':
      return false;
    default:
      return serverOnFollowerTimeout(server, event, effects);
  }
}

export function dispatchAfterElectionTimeout(server: Server, effects: ConnectedEffects): boolean {
  switch (server.role) {
    case 'follower.silent':
    case 'follower.hearing':
      return followerAfterElectionTimeout(server, effects);
    case 'preCandidate':
      return preCandidateAfterElectionTimeout(server, effects);
    case 'candidate.volunteer':
    case 'candidate.nominee':
      return candidateAfterElectionTimeout(server, effects);
    default:
      return false;
  }
}

export function dispatchAfterMinimumElectionTimeout(server: Server, effects: ConnectedEffects): boolean {
  switch (server.role) {
    case 'follower.hearing':
      return followerHearingAfterMinimumElectionTimeout(server, effects);
    case 'leader.supported.heartbeat':
    case 'leader.supported.transferring.heartbeat':
      return leaderSupportedAfterMinimumElectionTimeout(server, effects);
    default:
      return false;
  }
}

export function dispatchAfterHeartbeatInterval(server: Server, effects: ConnectedEffects): boolean {
  switch (server.role) {
    case 'leader.supported.heartbeat':
      return leaderSupportedHeartbeatAfterHeartbeatInterval(server, effects);
    case 'leader.supported.transferring.heartbeat':
      return leaderSupportedTransferringHeartbeatAfterHeartbeatInterval(server, effects);
    default:
      return false;
  }
}
