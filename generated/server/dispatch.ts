// Generated from spec/machines/server.machine.ts by tools/generate.
// Do not edit: change the source and run `npm run generate`.

import type { ClientProposal, ServerEvent } from '../../spec/events.ts';
import type {
  AppendEntriesRequest,
  AppendEntriesResponse,
  InstallSnapshotRequest,
  InstallSnapshotResponse,
  PreVoteRequest,
  PreVoteResponse,
  RequestVoteRequest,
  RequestVoteResponse,
  TimeoutNowRequest,
} from '../../spec/messages.ts';
import {
  candidateOnAppendEntriesRequest,
  candidateOnInstallSnapshotRequest,
  candidateOnPreVoteRequest,
  candidateOnRequestVoteRequest,
  candidateOnRequestVoteResponse,
} from './candidate.ts';
import {
  dispatchAfterElectionTimeout,
  dispatchAfterHeartbeatInterval,
  dispatchAfterMinimumElectionTimeout,
  dispatchClientRead,
  dispatchCompactionRequested,
  dispatchDiskFilled,
  dispatchDiskFreed,
  dispatchElectionRequested,
  dispatchEntriesApplied,
  dispatchEntriesSaved,
  dispatchFollowerTimeout,
  dispatchHeartbeatRequested,
  dispatchMachineLagChanged,
  dispatchPeerGone,
  dispatchPeerUnreachable,
  dispatchReconfigurationRequested,
  dispatchSnapshotFailed,
  dispatchSnapshotSaved,
  dispatchTransferRequested,
} from './dispatch-2.ts';
import {
  followerHearingOnAppendEntriesResponse,
  followerHearingOnInstallSnapshotResponse,
  followerHearingOnPreVoteRequest,
  followerHearingOnPreVoteResponse,
  followerHearingOnRequestVoteRequest,
  followerHearingOnRequestVoteResponse,
  followerOnAppendEntriesRequest,
  followerOnInstallSnapshotRequest,
  followerOnPreVoteRequest,
  followerOnRequestVoteRequest,
  followerOnTimeoutNowRequest,
} from './follower.ts';
import {
  leaderOnAppendEntriesRequest,
  leaderOnAppendEntriesResponse,
  leaderOnClientProposal,
  leaderOnInstallSnapshotRequest,
  leaderOnInstallSnapshotResponse,
  leaderOnPreVoteRequest,
  leaderOnRequestVoteRequest,
} from './leader.ts';
import { leaderSupportedTransferringOnClientProposal } from './leader-2.ts';
import {
  preCandidateOnAppendEntriesRequest,
  preCandidateOnInstallSnapshotRequest,
  preCandidateOnPreVoteRequest,
  preCandidateOnPreVoteResponse,
  preCandidateOnRequestVoteRequest,
} from './pre-candidate.ts';
import type { ConnectedEffects, Server, Timeout } from './role.ts';
import {
  serverOnAppendEntriesResponse,
  serverOnClientProposal,
  serverOnInstallSnapshotResponse,
  serverOnPreVoteResponse,
  serverOnRequestVoteResponse,
  serverOnTimeoutNowRequest,
} from './server.ts';

/** Calls the handler of the active state. Returns true if the same event must be processed again. */
export function dispatch(server: Server, event: ServerEvent | Timeout, effects: ConnectedEffects): boolean {
  switch (event.type) {
    case 'PreVoteRequest':
      return dispatchPreVoteRequest(server, event, effects);
    case 'PreVoteResponse':
      return dispatchPreVoteResponse(server, event, effects);
    case 'RequestVoteRequest':
      return dispatchRequestVoteRequest(server, event, effects);
    case 'RequestVoteResponse':
      return dispatchRequestVoteResponse(server, event, effects);
    case 'AppendEntriesRequest':
      return dispatchAppendEntriesRequest(server, event, effects);
    case 'AppendEntriesResponse':
      return dispatchAppendEntriesResponse(server, event, effects);
    case 'InstallSnapshotRequest':
      return dispatchInstallSnapshotRequest(server, event, effects);
    case 'InstallSnapshotResponse':
      return dispatchInstallSnapshotResponse(server, event, effects);
    case 'TimeoutNowRequest':
      return dispatchTimeoutNowRequest(server, event, effects);
    case 'ClientProposal':
      return dispatchClientProposal(server, event, effects);
    case 'ClientRead':
      return dispatchClientRead(server, event, effects);
    case 'ReconfigurationRequested':
      return dispatchReconfigurationRequested(server, event, effects);
    case 'TransferRequested':
      return dispatchTransferRequested(server, event, effects);
    case 'EntriesSaved':
      return dispatchEntriesSaved(server, event, effects);
    case 'EntriesApplied':
      return dispatchEntriesApplied(server, event, effects);
    case 'MachineLagChanged':
      return dispatchMachineLagChanged(server, event, effects);
    case 'DiskFilled':
      return dispatchDiskFilled(server, event, effects);
    case 'DiskFreed':
      return dispatchDiskFreed(server, event, effects);
    case 'SnapshotSaved':
      return dispatchSnapshotSaved(server, event, effects);
    case 'SnapshotFailed':
      return dispatchSnapshotFailed(server, event, effects);
    case 'CompactionRequested':
      return dispatchCompactionRequested(server, event, effects);
    case 'ElectionRequested':
      return dispatchElectionRequested(server, event, effects);
    case 'HeartbeatRequested':
      return dispatchHeartbeatRequested(server, event, effects);
    case 'PeerUnreachable':
      return dispatchPeerUnreachable(server, event, effects);
    case 'PeerGone':
      return dispatchPeerGone(server, event, effects);
    case 'FollowerTimeout':
      return dispatchFollowerTimeout(server, event, effects);
    case 'Timeout':
      switch (event.timer) {
        case 'electionTimeout':
          return dispatchAfterElectionTimeout(server, effects);
        case 'minimumElectionTimeout':
          return dispatchAfterMinimumElectionTimeout(server, effects);
        case 'heartbeatInterval':
          return dispatchAfterHeartbeatInterval(server, effects);
      }
  }
}

function dispatchPreVoteRequest(server: Server, event: PreVoteRequest, effects: ConnectedEffects): boolean {
  switch (server.role) {
    case 'follower.silent':
      return followerOnPreVoteRequest(server, event, effects);
    case 'follower.hearing':
      return followerHearingOnPreVoteRequest(server, event, effects);
    case 'preCandidate':
      return preCandidateOnPreVoteRequest(server, event, effects);
    case 'candidate.volunteer':
    case 'candidate.nominee':
      return candidateOnPreVoteRequest(server, event, effects);
    case 'leader.supported.heartbeat':
    case 'leader.supported.transferring.heartbeat':
      return leaderOnPreVoteRequest(server, event, effects);
    default:
      return false;
  }
}

function dispatchPreVoteResponse(server: Server, event: PreVoteResponse, effects: ConnectedEffects): boolean {
  switch (server.role) {
    case 'follower.hearing':
      return followerHearingOnPreVoteResponse(server, event, effects);
    case 'preCandidate':
      return preCandidateOnPreVoteResponse(server, event, effects);
    case 'halted':
      return false;
    default:
      return serverOnPreVoteResponse(server, event, effects);
  }
}

function dispatchRequestVoteRequest(
  server: Server,
  event: RequestVoteRequest,
  effects: ConnectedEffects,
): boolean {
  switch (server.role) {
    case 'follower.silent':
      return followerOnRequestVoteRequest(server, event, effects);
    case 'follower.hearing':
      return followerHearingOnRequestVoteRequest(server, event, effects);
    case 'preCandidate':
      return preCandidateOnRequestVoteRequest(server, event, effects);
    case 'candidate.volunteer':
    case 'candidate.nominee':
      return candidateOnRequestVoteRequest(server, event, effects);
    case 'leader.supported.heartbeat':
    case 'leader.supported.transferring.heartbeat':
      return leaderOnRequestVoteRequest(server, event, effects);
    default:
      return false;
  }
}

function dispatchRequestVoteResponse(
  server: Server,
  event: RequestVoteResponse,
  effects: ConnectedEffects,
): boolean {
  switch (server.role) {
    case 'follower.hearing':
      return followerHearingOnRequestVoteResponse(server, event, effects);
    case 'candidate.volunteer':
    case 'candidate.nominee':
      return candidateOnRequestVoteResponse(server, event, effects);
    case 'halted':
      return false;
    default:
      return serverOnRequestVoteResponse(server, event, effects);
  }
}

function dispatchAppendEntriesRequest(
  server: Server,
  event: AppendEntriesRequest,
  effects: ConnectedEffects,
): boolean {
  switch (server.role) {
    case 'follower.silent':
    case 'follower.hearing':
      return followerOnAppendEntriesRequest(server, event, effects);
    case 'preCandidate':
      return preCandidateOnAppendEntriesRequest(server, event, effects);
    case 'candidate.volunteer':
    case 'candidate.nominee':
      return candidateOnAppendEntriesRequest(server, event, effects);
    case 'leader.supported.heartbeat':
    case 'leader.supported.transferring.heartbeat':
      return leaderOnAppendEntriesRequest(server, event, effects);
    default:
      return false;
  }
}

function dispatchAppendEntriesResponse(
  server: Server,
  event: AppendEntriesResponse,
  effects: ConnectedEffects,
): boolean {
  switch (server.role) {
    case 'follower.hearing':
      return followerHearingOnAppendEntriesResponse(server, event, effects);
    case 'leader.supported.heartbeat':
    case 'leader.supported.transferring.heartbeat':
      return leaderOnAppendEntriesResponse(server, event, effects);
    case 'halted':
      return false;
    default:
      return serverOnAppendEntriesResponse(server, event, effects);
  }
}

function dispatchInstallSnapshotRequest(
  server: Server,
  event: InstallSnapshotRequest,
  effects: ConnectedEffects,
): boolean {
  switch (server.role) {
    case 'follower.silent':
    case 'follower.hearing':
      return followerOnInstallSnapshotRequest(server, event, effects);
    case 'preCandidate':
      return preCandidateOnInstallSnapshotRequest(server, event, effects);
    case 'candidate.volunteer':
    case 'candidate.nominee':
      return candidateOnInstallSnapshotRequest(server, event, effects);
    case 'leader.supported.heartbeat':
    case 'leader.supported.transferring.heartbeat':
      return leaderOnInstallSnapshotRequest(server, event, effects);
    default:
      return false;
  }
}

function dispatchInstallSnapshotResponse(
  server: Server,
  event: InstallSnapshotResponse,
  effects: ConnectedEffects,
): boolean {
  switch (server.role) {
    case 'follower.hearing':
      return followerHearingOnInstallSnapshotResponse(server, event, effects);
    case 'leader.supported.heartbeat':
    case 'leader.supported.transferring.heartbeat':
      return leaderOnInstallSnapshotResponse(server, event, effects);
    case 'halted':
      return false;
    default:
      return serverOnInstallSnapshotResponse(server, event, effects);
  }
}

function dispatchTimeoutNowRequest(
  server: Server,
  event: TimeoutNowRequest,
  effects: ConnectedEffects,
): boolean {
  switch (server.role) {
    case 'follower.silent':
    case 'follower.hearing':
      return followerOnTimeoutNowRequest(server, event, effects);
    case 'halted':
      return false;
    default:
      return serverOnTimeoutNowRequest(server, event, effects);
  }
}

function dispatchClientProposal(server: Server, event: ClientProposal, effects: ConnectedEffects): boolean {
  switch (server.role) {
    case 'leader.supported.heartbeat':
      return leaderOnClientProposal(server, event, effects);
    case 'leader.supported.transferring.heartbeat':
      return leaderSupportedTransferringOnClientProposal(server, event, effects);
    case 'halted':
      return false;
    default:
      return serverOnClientProposal(server, event, effects);
  }
}
