/** The exports of raftchart that run in any JavaScript environment, including browsers. */

export type { Branch } from '../../generated/branch.ts';
export { branches } from '../../generated/server/branches.ts';
export type { Server, ServerRole, StepEffects, Timeout, TimerName } from '../../generated/server/role.ts';
export { start, step } from '../../generated/server/step.ts';
export * from '../../generated/vocabulary.ts';
export * from '../base/errors.ts';
export { AbortError, type CallOptions } from '../member/abort.ts';
export type { LockInfo, LockSnapshot } from '../member/locks/lock-queues.ts';
export type { Lock, LockJob, LockMode, LockOptions, Locks } from '../member/locks/locks.ts';
export { defineMachine, type Machine, type MachineOptions, map } from '../member/machines/define-machine.ts';
export type { CallContext, StandardSchema } from '../member/machines/machine-handler.ts';
export type { MachineDefinition } from '../member/machines/machine-signatures.ts';
export { type OpenedMachine, openMachine } from '../member/machines/open-machine.ts';
export type { Json } from '../member/machines/plain-json.ts';
export type { ReadonlyStateMap, StateMap } from '../member/machines/state-draft.ts';
export {
  type MapChange,
  type MapUpdate,
  type MapWatchOptions,
  openMap,
  type SharedMap,
} from '../member/maps/shared-map.ts';
export type { NamedJobOptions } from '../member/named-job.ts';
export { RaftNode } from '../member/raft-node.ts';
export type { EntryRange } from '../member/store-keys.ts';
export type { Clock, Random, RunningTimer } from '../raft/clock/clock.ts';
export { VirtualClock } from '../raft/clock/virtual-clock.ts';
export type { Leadership } from '../raft/leadership/job-run.ts';
export type { KnownLeader } from '../raft/leadership/leader-changes.ts';
export type { LeaderJob, WhileLeadingOptions } from '../raft/leadership/leader-jobs.ts';
export { ManualServer, type ManualServerOptions, type SentMessage } from '../raft/manual-server.ts';
export type { NodeProblem } from '../raft/node-problem.ts';
export type { FollowerStatus, NodeStatus } from '../raft/node-status.ts';
export type { CloseOptions, RaftNodeOptions } from '../raft/raft-node-options.ts';
export type { LeaseReads } from '../raft/requests/lease-reads.ts';
export type { RequestedChange } from '../raft/requests/requested-changes.ts';
export { generatedCore, type ServerCore } from '../raft/server-core.ts';
export {
  ClientSession,
  NoSessionsError,
  openSession,
  type ProposingNode,
  type SessionCall,
  SessionExpiredError,
} from '../raft/sessions/client-session.ts';
export { encodeSessionCommand, type SessionCommand } from '../raft/sessions/envelope.ts';
export { SessionMachine, type SessionMachineOptions } from '../raft/sessions/session-machine.ts';
export { stateHash } from '../raft/state-hash.ts';
export type { SlicedWork, SnapshotSink, SnapshotSource, StateMachine } from '../raft/state-machine.ts';
export { MemoryStorage } from '../raft/storage/memory-storage.ts';
export type { DiskImage, SaveBatch, Storage } from '../raft/storage/storage.ts';
export * from '../raft/storage/storage-errors.ts';
export type { TraceOutput } from '../raft/trace/tracing-core.ts';
export { TracingCore, type TracingOptions } from '../raft/trace/tracing-core.ts';
export { MemoryNetwork } from '../raft/transport/memory-transport.ts';
export type { Transport, TransportEvents } from '../raft/transport/transport.ts';
export { TransportFailedError } from '../raft/transport/transport.ts';
export { KeyValueMachine, type KeyValueMachineOptions } from '../store/key-value-machine.ts';
export * from './former-names.ts';
