/**
 * The programming interface as it was first released. This file does not compile if a type is gone, or a
 * member that programs use. A better name is added beside the old one.
 */

import { expect, expectTypeOf, it, onTestFinished } from 'vitest';
// biome-ignore format: one line per name would make this the longest file.
import type {
  Answer, AnswerTooLargeError, ApiServer, ApiServerOptions, AppendEntriesRequest, AppendEntriesResponse,
  BatchLimits, BootImage, Branch, BrokenInvariant, BrokenInvariantError, CandidateState, CatchUpRoundBegan,
  ClientProposal, ClientRead, ClientSession, Clock, CompactionLimits, CompactionRequested, Configuration,
  DamagedSnapshotError, DamagedStorageError, DamageReport, DeepReadonly, DiskFilled, DiskFreed,
  DiskFullError, DiskImage, Effects, ElectionRequested, EmptyCommandError, EntriesAppended, EntriesApplied,
  EntriesSaved, EntryKind, FileStorage, FileStorageOptions, FlowLimits, FollowerEvent, FollowerProgress,
  FollowerRole, FollowerStatus, FollowerTimeout, FollowerTimer, ForeignStorageError, ForwardRequest,
  ForwardResponse, HeartbeatDue, HeartbeatRequested, IncomingSnapshot, InFlightEntries,
  InstallSnapshotRequest, InstallSnapshotResponse, InvalidOptionsError, KeyValueMachine,
  KeyValueMachineOptions, LeaderState, LeaseLimits, LeaseReads, LiveTrace, LogCompacted, LogEntry,
  LogIndex, LogPlace, MemberAddress, MemberChange, MemoryNetwork, MemoryStorage, NodeId, NodeStatus,
  NodeStoppedError, NodeTrace, NoLeaderError, Nomination, NoRoomError, NoSessionsError, NotLeaderError,
  OpenNodeOptions, Outcome, OutcomeUnknownError, OutdatedStorageError, Part, PartOrders, Parts,
  PeerMessage, PeerUnreachable, PendingChange, PendingProposal, PendingRead, PersistentState,
  PlacedConfiguration, PreferredServer, PreVoteRequest, PreVoteResponse, ProposingNode, QueueFullError,
  RaftError, RaftNode, RaftNodeOptions, Random, ReconfigurationRefusedError, ReconfigurationRequested,
  Refusal, RequestedChange, RequestTimeoutError, RequestTooLargeError, RequestVoteRequest,
  RequestVoteResponse, RoundConfirmed, RunningTimer, SaveBatch, SentMessage, ServedFaults, ServedFollower,
  ServedMember, ServedNode, ServedNodeStatus, ServedTrace, Server, ServerByHand, ServerByHandOptions,
  ServerCore, ServerEffects, ServerEvent, ServerMessage, ServerRole, ServerState, SessionCommand,
  SessionExpiredError, SessionMachine, SessionMachineOptions, SinceSnapshot, SnapshotDamage,
  SnapshotFailed, SnapshotMark, SnapshotSaved, SnapshotSink, SnapshotSource, StateMachine, StepEffects,
  Storage, StorageFailedError, StorageLockedError, StreamSink, TcpTransport, TcpTransportOptions, Term,
  Timeout, TimeoutNowRequest, TimerName, TraceFileOptions, TraceOutput, TracingCore, TracingOptions,
  Transfer, TransferRefusedError, TransferRequested, Transport, TransportEvents, TransportFailedError,
  TransportProblem, VirtualClock, VolatileState, WatchOptions,
} from '../../../runtime/entry-points/node.ts';
import * as raftchart from '../../../runtime/entry-points/node.ts';
import { NodeCluster } from '../../runtime/raft/node-cluster.ts';

/** Refuses a name that `Type` does not have. */
type Named<Type, _Name extends keyof Type> = Type;

// biome-ignore format: one line per type can be compared at a glance.
interface ReleasedTypes {
  AnswerTooLargeError: Named<AnswerTooLargeError, 'outcome'>;
  ApiServer: Named<ApiServer, 'address' | 'close'>;
  ApiServerOptions: Named<ApiServerOptions, 'node' | 'host' | 'port' | 'maxRequestBytes' | 'maxConnections' | 'maxLearners' | 'corsOrigins' | 'trace' | 'faults' | 'onFailure'>;
  AppendEntriesRequest: Named<AppendEntriesRequest, 'type' | 'from' | 'term' | 'leaderId' | 'prevLogIndex' | 'prevLogTerm' | 'entries' | 'leaderCommit' | 'readRound' | 'session'>;
  AppendEntriesResponse: Named<AppendEntriesResponse, 'type' | 'from' | 'term' | 'success' | 'prevLogIndex' | 'matchIndex' | 'conflictTerm' | 'conflictIndex' | 'readRound' | 'session'>;
  BatchLimits: Named<BatchLimits, 'maxBatchBytes' | 'maxBatchEntries'>;
  Branch: Named<Branch, 'number' | 'state' | 'on' | 'guard' | 'target' | 'reenter' | 'actions' | 'looksAgain' | 'why' | 'citation'>;
  BrokenInvariantError: Named<BrokenInvariantError, 'outcome'>;
  CatchUpRoundBegan: Named<CatchUpRoundBegan, 'type'>;
  ClientProposal: Named<ClientProposal, 'type' | 'token' | 'commands'>;
  ClientRead: Named<ClientRead, 'type' | 'token' | 'count' | 'atMs'>;
  ClientSession: Named<ClientSession, 'session' | 'propose' | 'close'>;
  Clock: Named<Clock, 'nowMs' | 'startTimer' | 'defer'>;
  CompactionLimits: Named<CompactionLimits, 'maxEntries' | 'maxBytes' | 'keptEntries' | 'pieceBytes'>;
  CompactionRequested: Named<CompactionRequested, 'type'>;
  Configuration: Named<Configuration, 'voters' | 'oldVoters' | 'learners' | 'futureVoters' | 'addresses'>;
  DamageReport: Named<DamageReport, 'path' | 'offset' | 'expected' | 'actual' | 'cause'>;
  DamagedSnapshotError: Named<DamagedSnapshotError, 'offset' | 'expected' | 'actual' | 'outcome'>;
  DamagedStorageError: Named<DamagedStorageError, 'path' | 'offset' | 'expected' | 'actual' | 'outcome'>;
  DiskFilled: Named<DiskFilled, 'type'>;
  DiskFreed: Named<DiskFreed, 'type'>;
  DiskFullError: Named<DiskFullError, 'path' | 'outcome'>;
  DiskImage: Named<DiskImage, 'currentTerm' | 'votedFor' | 'snapshot' | 'log'>;
  Effects: Named<Effects, 'saveTermAndVote' | 'saveEntries' | 'saveLogStart' | 'takeSnapshot' | 'savePiece' | 'saveSnapshot' | 'restore' | 'sendPiece' | 'useConfiguration' | 'send' | 'sendAhead' | 'apply' | 'answer' | 'halt'>;
  ElectionRequested: Named<ElectionRequested, 'type'>;
  EmptyCommandError: Named<EmptyCommandError, 'outcome'>;
  EntriesAppended: Named<EntriesAppended, 'type'>;
  EntriesApplied: Named<EntriesApplied, 'type' | 'index'>;
  EntriesSaved: Named<EntriesSaved, 'type' | 'index' | 'term' | 'currentTerm'>;
  FileStorage: Named<FileStorage, 'open' | 'write' | 'hasRoom' | 'createSnapshot' | 'readSnapshot' | 'close'>;
  FileStorageOptions: Named<FileStorageOptions, 'directory' | 'codec' | 'segmentBytes' | 'synchronousBytes' | 'files' | 'clusterId' | 'nodeId'>;
  FlowLimits: Named<FlowLimits, 'maxInFlightMessages' | 'maxInFlightBytes' | 'maxUncommittedBytes'>;
  FollowerProgress: Named<FollowerProgress, 'id' | 'nextIndex' | 'matchIndex' | 'inFlight'>;
  FollowerStatus: Named<FollowerStatus, 'progress' | 'nextIndex' | 'matchIndex' | 'inFlightMessages' | 'inFlightBytes' | 'snapshotIndex' | 'isCaughtUp'>;
  FollowerTimeout: Named<FollowerTimeout, 'type' | 'id' | 'timer'>;
  ForeignStorageError: Named<ForeignStorageError, 'path' | 'expected' | 'actual' | 'outcome'>;
  ForwardRequest: Named<ForwardRequest, 'type' | 'from' | 'incarnation' | 'requestId' | 'kind' | 'payload'>;
  ForwardResponse: Named<ForwardResponse, 'type' | 'from' | 'incarnation' | 'requestId' | 'outcome' | 'index' | 'payload'>;
  HeartbeatDue: Named<HeartbeatDue, 'type'>;
  HeartbeatRequested: Named<HeartbeatRequested, 'type'>;
  InstallSnapshotRequest: Named<InstallSnapshotRequest, 'type' | 'from' | 'term' | 'leaderId' | 'snapshot' | 'offset' | 'done' | 'readRound' | 'session' | 'data'>;
  InstallSnapshotResponse: Named<InstallSnapshotResponse, 'type' | 'from' | 'term' | 'lastIncludedIndex' | 'offset' | 'installed' | 'readRound' | 'session'>;
  InvalidOptionsError: Named<InvalidOptionsError, 'outcome'>;
  KeyValueMachine: Named<KeyValueMachine, 'apply' | 'query' | 'snapshot' | 'restore'>;
  KeyValueMachineOptions: Named<KeyValueMachineOptions, 'later' | 'checksum'>;
  LeaseLimits: Named<LeaseLimits, 'minimumElectionTimeoutMs' | 'clockDrift'>;
  LeaseReads: Named<LeaseReads, 'clockDrift'>;
  LiveTrace: Named<LiveTrace, 'core' | 'isWatched' | 'watch' | 'close'>;
  LogCompacted: Named<LogCompacted, 'type'>;
  LogEntry: Named<LogEntry, 'term' | 'index' | 'kind' | 'configuration' | 'command'>;
  LogPlace: Named<LogPlace, 'index' | 'term'>;
  MemberAddress: Named<MemberAddress, 'id' | 'address'>;
  MemberChange: Named<MemberChange, 'kind' | 'id' | 'address'>;
  MemoryNetwork: Named<MemoryNetwork, 'codec' | 'join' | 'cut' | 'mend' | 'isOpen' | 'reconnect' | 'enter' | 'leave' | 'defer' | 'carry'>;
  MemoryStorage: Named<MemoryStorage, 'isFull' | 'unsyncedCount' | 'isCommitting' | 'open' | 'write' | 'hasRoom' | 'createSnapshot' | 'readSnapshot' | 'close' | 'crash' | 'fail'>;
  NoLeaderError: Named<NoLeaderError, 'outcome'>;
  NoRoomError: Named<NoRoomError, 'outcome'>;
  NoSessionsError: Named<NoSessionsError, 'outcome'>;
  NodeStatus: Named<NodeStatus, 'id' | 'role' | 'currentTerm' | 'votedFor' | 'leaderId' | 'commitIndex' | 'lastApplied' | 'snapshotIndex' | 'firstLogIndex'
    | 'lastLogIndex' | 'durableIndex' | 'configuration' | 'committedConfiguration' | 'followers' | 'uncommittedBytes' | 'openRequests' | 'timers'>;
  NodeStoppedError: Named<NodeStoppedError, 'outcome'>;
  NodeTrace: Named<NodeTrace, 'core' | 'close'>;
  NotLeaderError: Named<NotLeaderError, 'outcome'>;
  OpenNodeOptions: Named<OpenNodeOptions, 'id' | 'dataDir' | 'clusterToken' | 'peers' | 'joins' | 'listen' | 'stateMachine' | 'timers' | 'batchLimits' | 'flowLimits' | 'priorities'
    | 'requestLimits' | 'leaseReads' | 'compactionLimits' | 'onLeader' | 'onReachable' | 'onProblem' | 'onQuestion' | 'onFailure' | 'core' | 'overTransport'>;
  OutcomeUnknownError: Named<OutcomeUnknownError, 'outcome'>;
  OutdatedStorageError: Named<OutdatedStorageError, 'path' | 'found' | 'wanted' | 'outcome'>;
  PeerUnreachable: Named<PeerUnreachable, 'type' | 'peer'>;
  PlacedConfiguration: Named<PlacedConfiguration, 'index' | 'configuration'>;
  PreVoteRequest: Named<PreVoteRequest, 'type' | 'from' | 'term' | 'candidateId' | 'lastLogIndex' | 'lastLogTerm'>;
  PreVoteResponse: Named<PreVoteResponse, 'type' | 'from' | 'term' | 'voteGranted'>;
  PreferredServer: Named<PreferredServer, 'id' | 'priority'>;
  ProposingNode: Named<ProposingNode, 'propose'>;
  QueueFullError: Named<QueueFullError, 'outcome'>;
  RaftError: Named<RaftError, 'outcome'>;
  RaftNode: Named<RaftNode, 'start' | 'propose' | 'read' | 'reconfigure' | 'transferLeadership' | 'status' | 'isReachable' | 'stop' | 'trigger'>;
  RaftNodeOptions: Named<RaftNodeOptions, 'id' | 'voters' | 'addresses' | 'storage' | 'transport' | 'clock' | 'random' | 'stateMachine' | 'timers'
    | 'batchLimits' | 'flowLimits' | 'compactionLimits' | 'priorities' | 'requestLimits' | 'leaseReads' | 'onLeader' | 'onFailure' | 'core'>;
  ReconfigurationRefusedError: Named<ReconfigurationRefusedError, 'reason' | 'outcome'>;
  ReconfigurationRequested: Named<ReconfigurationRequested, 'type' | 'token' | 'changes'>;
  RequestTimeoutError: Named<RequestTimeoutError, 'outcome'>;
  RequestTooLargeError: Named<RequestTooLargeError, 'outcome'>;
  RequestVoteRequest: Named<RequestVoteRequest, 'type' | 'from' | 'term' | 'candidateId' | 'lastLogIndex' | 'lastLogTerm' | 'mayDisruptLeader'>;
  RequestVoteResponse: Named<RequestVoteResponse, 'type' | 'from' | 'term' | 'voteGranted'>;
  RequestedChange: Named<RequestedChange, 'kind' | 'id' | 'address'>;
  RoundConfirmed: Named<RoundConfirmed, 'type' | 'readRound'>;
  RunningTimer: Named<RunningTimer, 'cancel'>;
  SaveBatch: Named<SaveBatch, 'termAndVote' | 'logStart' | 'entries'>;
  SentMessage: Named<SentMessage, 'from' | 'to' | 'message'>;
  ServedFaults: Named<ServedFaults, 'obey'>;
  ServedFollower: Named<ServedFollower, 'memberId' | 'progress' | 'nextIndex' | 'matchIndex' | 'inFlightMessages' | 'inFlightBytes' | 'isCaughtUp'>;
  ServedMember: Named<ServedMember, 'id' | 'nodeId' | 'name' | 'peerUrls' | 'isLearner' | 'isFutureVoter' | 'isReachable'>;
  ServedNode: Named<ServedNode, 'propose' | 'read' | 'readLocal' | 'snapshot' | 'changeMembers' | 'transferLeadership' | 'askLeader' | 'status'>;
  ServedNodeStatus: Named<ServedNodeStatus, 'clusterId' | 'memberId' | 'term' | 'leaderId' | 'role' | 'commitIndex' | 'lastApplied' | 'firstLogIndex'
    | 'lastLogIndex' | 'durableIndex' | 'snapshotIndex' | 'followers' | 'uncommittedBytes' | 'openRequests' | 'members'>;
  ServedTrace: Named<ServedTrace, 'watch'>;
  Server: Named<Server, 'id' | 'role' | 'currentTerm' | 'votedFor' | 'leaderId' | 'commitIndex' | 'lastApplied' | 'durableIndex' | 'logStart' | 'log' | 'configuration' | 'followers' | 'snapshot'>;
  ServerByHand: Named<ServerByHand, 'server' | 'sent' | 'applied' | 'answers' | 'timers' | 'branchesTaken' | 'machineLags' | 'brokenInvariant' | 'step' | 'timeOut' | 'takeSent' | 'completeWrite' | 'completeApply' | 'completeSnapshot' | 'disk'
    | 'saveTermAndVote' | 'saveEntries' | 'saveLogStart' | 'takeSnapshot' | 'savePiece' | 'saveSnapshot' | 'restore' | 'sendPiece' | 'useConfiguration' | 'send' | 'sendAhead' | 'apply' | 'answer' | 'halt' | 'startTimer' | 'cancelTimer' | 'took'>;
  ServerByHandOptions: Named<ServerByHandOptions, 'id' | 'voters' | 'configuration' | 'batchLimits' | 'flowLimits' | 'compactionLimits' | 'priorities' | 'leaseLimits' | 'currentTerm' | 'votedFor' | 'snapshot' | 'log'>;
  ServerCore: Named<ServerCore, 'start' | 'step'>;
  ServerEffects: Named<ServerEffects, 'followers' | 'saveTermAndVote' | 'saveEntries' | 'saveLogStart' | 'takeSnapshot' | 'savePiece'
    | 'saveSnapshot' | 'restore' | 'sendPiece' | 'useConfiguration' | 'send' | 'sendAhead' | 'apply' | 'answer' | 'halt'>;
  SessionExpiredError: Named<SessionExpiredError, 'outcome'>;
  SessionMachine: Named<SessionMachine, 'snapshot' | 'restore' | 'sessionCount' | 'apply' | 'query'>;
  SessionMachineOptions: Named<SessionMachineOptions, 'maxSessions'>;
  SnapshotDamage: Named<SnapshotDamage, 'offset' | 'expected' | 'actual'>;
  SnapshotFailed: Named<SnapshotFailed, 'type' | 'lastIncludedIndex'>;
  SnapshotMark: Named<SnapshotMark, 'lastIncludedIndex' | 'lastIncludedTerm' | 'configuration' | 'bytes'>;
  SnapshotSaved: Named<SnapshotSaved, 'type' | 'snapshot'>;
  SnapshotSink: Named<SnapshotSink, 'write' | 'finish' | 'abandon'>;
  SnapshotSource: Named<SnapshotSource, 'next' | 'close'>;
  StateMachine: Named<StateMachine, 'apply' | 'query' | 'snapshot' | 'restore'>;
  StepEffects: Named<StepEffects, 'startTimer' | 'cancelTimer' | 'took' | 'saveTermAndVote' | 'saveEntries' | 'saveLogStart' | 'takeSnapshot'
    | 'savePiece' | 'saveSnapshot' | 'restore' | 'sendPiece' | 'useConfiguration' | 'send' | 'sendAhead' | 'apply' | 'answer' | 'halt'>;
  Storage: Named<Storage, 'open' | 'write' | 'hasRoom' | 'createSnapshot' | 'readSnapshot' | 'close'>;
  StorageFailedError: Named<StorageFailedError, 'outcome'>;
  StorageLockedError: Named<StorageLockedError, 'path' | 'pid' | 'outcome'>;
  StreamSink: Named<StreamSink, 'write' | 'once' | 'end'>;
  TcpTransport: Named<TcpTransport, 'address' | 'start' | 'setPeers' | 'send' | 'flush' | 'isReachable' | 'droppedMessages' | 'stop'>;
  TcpTransportOptions: Named<TcpTransportOptions, 'clusterId' | 'nodeId' | 'listen' | 'peers' | 'founders' | 'onQuestion' | 'clock' | 'random' | 'onProblem' | 'limits'>;
  Timeout: Named<Timeout, 'type' | 'timer'>;
  TimeoutNowRequest: Named<TimeoutNowRequest, 'type' | 'from' | 'term' | 'lastLogIndex' | 'priority'>;
  TraceFileOptions: Named<TraceFileOptions, 'bufferCharacters' | 'onProblem'>;
  TraceOutput: Named<TraceOutput, 'append' | 'appendSeries' | 'hasRoom'>;
  TracingCore: Named<TracingCore, 'start' | 'join' | 'step' | 'end'>;
  TracingOptions: Named<TracingOptions, 'output' | 'nowMs' | 'base64' | 'version' | 'core'>;
  TransferRefusedError: Named<TransferRefusedError, 'reason' | 'outcome'>;
  TransferRequested: Named<TransferRequested, 'type' | 'token' | 'target'>;
  Transport: Named<Transport, 'start' | 'setPeers' | 'send' | 'flush' | 'isReachable' | 'stop'>;
  TransportEvents: Named<TransportEvents, 'onMessage' | 'onReachable'>;
  TransportFailedError: Named<TransportFailedError, 'outcome'>;
  TransportProblem: Named<TransportProblem, 'kind' | 'peer' | 'detail'>;
  VirtualClock: Named<VirtualClock, 'nowMs' | 'startTimer' | 'defer' | 'runDeferred' | 'advance'>;
  WatchOptions: Named<WatchOptions, 'timers' | 'entries'>;
  Answer: Answer;
  BootImage: BootImage;
  BrokenInvariant: BrokenInvariant;
  CandidateState: CandidateState;
  DeepReadonly: DeepReadonly<Uint8Array>;
  EntryKind: EntryKind;
  FollowerEvent: FollowerEvent;
  FollowerRole: FollowerRole;
  FollowerTimer: FollowerTimer;
  InFlightEntries: InFlightEntries;
  IncomingSnapshot: IncomingSnapshot;
  LeaderState: LeaderState;
  LogIndex: LogIndex;
  NodeId: NodeId;
  Nomination: Nomination;
  Outcome: Outcome;
  Part: Part<FollowerProgress, FollowerRole>;
  PartOrders: PartOrders<FollowerProgress, FollowerEvent, FollowerTimer>;
  Parts: Parts<FollowerProgress, FollowerRole>;
  PeerMessage: PeerMessage;
  PendingChange: PendingChange;
  PendingProposal: PendingProposal;
  PendingRead: PendingRead;
  PersistentState: PersistentState;
  Random: Random;
  Refusal: Refusal;
  ServerEvent: ServerEvent;
  ServerMessage: ServerMessage;
  ServerRole: ServerRole;
  ServerState: ServerState;
  SessionCommand: SessionCommand;
  SinceSnapshot: SinceSnapshot;
  Term: Term;
  TimerName: TimerName;
  Transfer: Transfer;
  VolatileState: VolatileState;
}

// biome-ignore format: as above.
const values: readonly (keyof typeof raftchart)[] = [
  'AnswerTooLargeError', 'ApiServer', 'BrokenInvariantError', 'ClientSession', 'DamagedSnapshotError',
  'DamagedStorageError', 'DiskFullError', 'EmptyCommandError', 'FileStorage', 'ForeignStorageError',
  'InvalidOptionsError', 'KeyValueMachine', 'LiveTrace', 'MemoryNetwork', 'MemoryStorage', 'NoLeaderError',
  'NoRoomError', 'NoSessionsError', 'NodeStoppedError', 'NotLeaderError', 'OutcomeUnknownError',
  'OutdatedStorageError', 'QueueFullError', 'RaftError', 'RaftNode', 'ReconfigurationRefusedError',
  'RequestTimeoutError', 'RequestTooLargeError', 'ServerByHand', 'SessionExpiredError', 'SessionMachine',
  'StorageFailedError', 'StorageLockedError', 'TcpTransport', 'TracingCore', 'TransferRefusedError',
  'TransportFailedError', 'VirtualClock', 'becomesVoter', 'bootBallot', 'bootServerState', 'branches',
  'brokenGuarantee', 'changedConfiguration', 'claimedIndex', 'committedConfiguration',
  'configurationAfterJoint', 'copyServerState', 'countsAsLearner', 'encodeSessionCommand', 'entryAt',
  'generatedCore', 'isFullDisk', 'isMajority', 'jointConfiguration', 'lastLogIndex', 'majorityIndex',
  'membersOf', 'openNode', 'openSession', 'openTrace', 'servedRaftNode', 'servedTrace',
  'simpleConfiguration', 'start', 'stateHash', 'step', 'systemClock', 'termAt', 'verifiedCommit',
];

it('a program written against the first release finds every value and every type', () => {
  const types: ReleasedTypes | null = null;

  expect(Object.keys(raftchart)).toEqual(expect.arrayContaining([...values]));
  expect(types).toBeNull();

  // The former names of the backup types mean what they did.
  type TableBackup = NonNullable<Parameters<typeof raftchart.backUpTable>[2]>;
  type TableRestore = typeof raftchart.restoreTable;

  expectTypeOf<raftchart.BackupOptions>().toEqualTypeOf<TableBackup>();
  expectTypeOf<[raftchart.BackupProgress]>().toEqualTypeOf<Parameters<Required<TableBackup>['onProgress']>>();
  expectTypeOf<raftchart.RestoreOptions>().toEqualTypeOf<NonNullable<Parameters<TableRestore>[3]>>();
  expectTypeOf<raftchart.RestoreResult>().toEqualTypeOf<Awaited<ReturnType<TableRestore>>>();
});

it('a program may still wrap a node, a clock or a server of the core in a proxy', async () => {
  const cluster = new NodeCluster(1);
  onTestFinished(() => cluster.stop());
  await cluster.startNode('n1');
  await cluster.elect('n1');
  const node = new Proxy(cluster.node('n1'), {});
  const clock = new Proxy(new raftchart.VirtualClock(), {});
  const server = new Proxy(new raftchart.ManualServer({ id: 'n1', voters: ['n1'] }), {});

  const answer = node.propose(Uint8Array.of(1));
  await cluster.settle();
  clock.advance(5);
  server.step({ type: 'ElectionRequested' });

  expect(await answer).toEqual(Uint8Array.from(Buffer.from('1')));
  expect(clock.nowMs()).toBe(5);
  expect(server.server.currentTerm).toBe(1);
});
