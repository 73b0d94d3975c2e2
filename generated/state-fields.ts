// Generated from spec/state.ts by tools/generate.
// Do not edit: change the source and run `npm run generate`.

import type { Fields, FieldType } from './event-fields.ts';

const BatchLimits: FieldType = {
  kind: 'record',
  name: 'BatchLimits',
  fields: { maxBatchBytes: { kind: 'number' }, maxBatchEntries: { kind: 'number' } },
};

const FlowLimits: FieldType = {
  kind: 'record',
  name: 'FlowLimits',
  fields: {
    maxInFlightMessages: { kind: 'number' },
    maxInFlightBytes: { kind: 'number' },
    maxUncommittedBytes: { kind: 'number' },
    hasExpressConnection: { kind: 'optional', item: { kind: 'boolean' } },
  },
};

const CompactionLimits: FieldType = {
  kind: 'record',
  name: 'CompactionLimits',
  fields: {
    maxEntries: { kind: 'number' },
    maxBytes: { kind: 'number' },
    keptEntries: { kind: 'number' },
    keptBytes: { kind: 'optional', item: { kind: 'number' } },
    pieceBytes: { kind: 'number' },
  },
};

const PreferredServer: FieldType = {
  kind: 'record',
  name: 'PreferredServer',
  fields: { id: { kind: 'string', name: 'NodeId' }, priority: { kind: 'number' } },
};

const LeaseLimits: FieldType = {
  kind: 'record',
  name: 'LeaseLimits',
  fields: {
    minimumElectionTimeoutMs: { kind: 'number' },
    clockDrift: { kind: 'number' },
    yieldsToOperator: { kind: 'optional', item: { kind: 'boolean' } },
  },
};

const MemberAddress: FieldType = {
  kind: 'record',
  name: 'MemberAddress',
  fields: { id: { kind: 'string', name: 'NodeId' }, address: { kind: 'string' } },
};

const Configuration: FieldType = {
  kind: 'record',
  name: 'Configuration',
  fields: {
    voters: { kind: 'list', item: { kind: 'string', name: 'NodeId' } },
    oldVoters: { kind: 'list', item: { kind: 'string', name: 'NodeId' } },
    learners: { kind: 'list', item: { kind: 'string', name: 'NodeId' } },
    futureVoters: { kind: 'list', item: { kind: 'string', name: 'NodeId' } },
    addresses: { kind: 'list', item: MemberAddress },
  },
};

const SnapshotMetadata: FieldType = {
  kind: 'record',
  name: 'SnapshotMetadata',
  fields: {
    lastIncludedIndex: { kind: 'number', name: 'LogIndex' },
    lastIncludedTerm: { kind: 'number', name: 'Term' },
    configuration: Configuration,
    bytes: { kind: 'number' },
  },
};

const LogPosition: FieldType = {
  kind: 'record',
  name: 'LogPosition',
  fields: { index: { kind: 'number', name: 'LogIndex' }, term: { kind: 'number', name: 'Term' } },
};

const LogEntry: FieldType = {
  kind: 'record',
  name: 'LogEntry',
  fields: {
    term: { kind: 'number', name: 'Term' },
    index: { kind: 'number', name: 'LogIndex' },
    kind: { kind: 'choice', values: ['command', 'configuration', 'noop'] },
    configuration: { kind: 'nullable', item: Configuration },
    command: { kind: 'bytes' },
  },
};

const CampaignBar: FieldType = {
  kind: 'record',
  name: 'CampaignBar',
  fields: {
    reason: {
      kind: 'choice',
      values: ['awaitsFounders', 'awaitsHosts', 'lacksEntries', 'listensForPeers', 'metCluster'],
    },
    peers: { kind: 'list', item: { kind: 'string', name: 'NodeId' } },
  },
};

const PlacedConfiguration: FieldType = {
  kind: 'record',
  name: 'PlacedConfiguration',
  fields: { index: { kind: 'number', name: 'LogIndex' }, configuration: Configuration },
};

const IncomingSnapshot: FieldType = {
  kind: 'record',
  name: 'IncomingSnapshot',
  fields: {
    mark: SnapshotMetadata,
    from: { kind: 'string', name: 'NodeId' },
    session: { kind: 'number' },
    offset: { kind: 'number' },
  },
};

const AppliedSinceSnapshot: FieldType = {
  kind: 'record',
  name: 'AppliedSinceSnapshot',
  fields: { entries: { kind: 'number' }, bytes: { kind: 'number' } },
};

const ReceivedTransfer: FieldType = {
  kind: 'record',
  name: 'ReceivedTransfer',
  fields: { term: { kind: 'number', name: 'Term' }, priority: { kind: 'number' } },
};

const PendingProposal: FieldType = {
  kind: 'record',
  name: 'PendingProposal',
  fields: {
    token: { kind: 'number' },
    index: { kind: 'number', name: 'LogIndex' },
    count: { kind: 'number' },
  },
};

const PendingChange: FieldType = {
  kind: 'record',
  name: 'PendingChange',
  fields: { token: { kind: 'number' }, index: { kind: 'number', name: 'LogIndex' } },
};

const Transfer: FieldType = {
  kind: 'record',
  name: 'Transfer',
  fields: {
    token: { kind: 'nullable', item: { kind: 'number' } },
    target: { kind: 'string', name: 'NodeId' },
    timeoutNowSent: { kind: 'boolean' },
    round: { kind: 'optional', item: { kind: 'number' } },
    extensions: { kind: 'optional', item: { kind: 'number' } },
    resigns: { kind: 'optional', item: { kind: 'boolean' } },
  },
};

const PendingRead: FieldType = {
  kind: 'record',
  name: 'PendingRead',
  fields: {
    token: { kind: 'number' },
    count: { kind: 'number' },
    readIndex: { kind: 'number', name: 'LogIndex' },
    round: { kind: 'number' },
    atMs: { kind: 'nullable', item: { kind: 'number' } },
  },
};

/** The fields of the state of a server. */
export const stateFields = {
  id: { kind: 'string', name: 'NodeId' },
  batchLimits: BatchLimits,
  flowLimits: FlowLimits,
  compactionLimits: CompactionLimits,
  priorities: { kind: 'list', item: PreferredServer },
  leaseLimits: { kind: 'nullable', item: LeaseLimits },
  currentTerm: { kind: 'number', name: 'Term' },
  votedFor: { kind: 'nullable', item: { kind: 'string', name: 'NodeId' } },
  snapshot: { kind: 'nullable', item: SnapshotMetadata },
  logStart: LogPosition,
  log: { kind: 'list', item: LogEntry },
  commitIndex: { kind: 'number', name: 'LogIndex' },
  lastApplied: { kind: 'number', name: 'LogIndex' },
  applyingIndex: { kind: 'number', name: 'LogIndex' },
  machineIsBehind: { kind: 'boolean' },
  saveStage: { kind: 'choice', values: ['long', 'none', 'short'] },
  durableIndex: { kind: 'number', name: 'LogIndex' },
  leaderId: { kind: 'nullable', item: { kind: 'string', name: 'NodeId' } },
  campaignBar: { kind: 'nullable', item: CampaignBar },
  plannedVoters: { kind: 'number' },
  awaitsOtherGroups: { kind: 'boolean' },
  diskIsFull: { kind: 'boolean' },
  diskIsSlow: { kind: 'boolean' },
  configuration: Configuration,
  configurations: { kind: 'list', item: PlacedConfiguration },
  takingSnapshot: { kind: 'nullable', item: { kind: 'number', name: 'LogIndex' } },
  incomingSnapshot: { kind: 'nullable', item: IncomingSnapshot },
  appliedSinceSnapshot: AppliedSinceSnapshot,
  nominatedTerm: { kind: 'number', name: 'Term' },
  receivedTransfer: { kind: 'nullable', item: ReceivedTransfer },
  transferBackoff: { kind: 'number' },
  mayHaveGrantedLease: { kind: 'boolean' },
  leaseWish: { kind: 'choice', values: ['no', 'unknown', 'yes'] },
  votesGranted: { kind: 'list', container: 'set', item: { kind: 'string', name: 'NodeId' } },
  followers: {
    kind: 'list',
    container: 'map',
    item: {
      kind: 'record',
      fields: {
        id: { kind: 'string', name: 'NodeId' },
        nextIndex: { kind: 'number', name: 'LogIndex' },
        matchIndex: { kind: 'number', name: 'LogIndex' },
        confirmedRound: { kind: 'number' },
        promiseMs: { kind: 'number' },
        promiseYields: { kind: 'boolean' },
        session: { kind: 'number' },
        inFlight: {
          kind: 'list',
          item: {
            kind: 'record',
            fields: { lastIndex: { kind: 'number', name: 'LogIndex' }, bytes: { kind: 'number' } },
          },
        },
        inFlightBytes: { kind: 'number' },
        snapshotIndex: { kind: 'number', name: 'LogIndex' },
        snapshotOffset: { kind: 'number' },
        nextOffset: { kind: 'number' },
        pieceNumber: { kind: 'number' },
        catchUpTargetIndex: { kind: 'number', name: 'LogIndex' },
        isCaughtUp: { kind: 'boolean' },
        readiness: { kind: 'choice', values: ['behind', 'ready', 'starting'] },
        role: {
          kind: 'choice',
          values: [
            'probe.asking',
            'probe.free',
            'probe.late',
            'probe.paused',
            'replicate.free',
            'replicate.full',
            'replicate.late',
            'snapshot.paused.late',
            'snapshot.paused.waiting',
            'snapshot.taking.late',
            'snapshot.taking.waiting',
          ],
        },
      },
    },
  },
  recentlyActive: { kind: 'list', container: 'set', item: { kind: 'string', name: 'NodeId' } },
  diskCheckIndex: { kind: 'number', name: 'LogIndex' },
  stalledPeriods: { kind: 'number' },
  excusedPeriods: { kind: 'number' },
  pendingProposals: { kind: 'list', item: PendingProposal },
  uncommittedBytes: { kind: 'number' },
  pendingChange: { kind: 'nullable', item: PendingChange },
  transfer: { kind: 'nullable', item: Transfer },
  transferDelay: { kind: 'number' },
  pendingReads: { kind: 'list', item: PendingRead },
  readRound: { kind: 'number' },
  roundBeganMs: { kind: 'nullable', item: { kind: 'number' } },
  leaseIsRevoked: { kind: 'boolean' },
} satisfies Fields;
