/// <reference types="node" preserve="true" />
/** raftchart/client: typed machines, locks, jobs, maps and tables for a process that is not a member. */

export * from '../../raft/errors.ts';
export type { Leadership } from '../../raft/leadership/job-run.ts';
export type { LeaderJob } from '../../raft/leadership/leader-jobs.ts';
export { SessionExpiredError } from '../../raft/sessions/client-session.ts';
export { AbortError, type CallOptions } from '../../shared/abort.ts';
export type { LockInfo, LockSnapshot } from '../../shared/locks/lock-queues.ts';
export type { Lock, LockJob, LockMode, LockOptions } from '../../shared/locks/locks.ts';
export { defineMachine, map } from '../../shared/machines/define-machine.ts';
export { type OpenedMachine, openMachine } from '../../shared/machines/open-machine.ts';
export type { Json } from '../../shared/machines/plain-json.ts';
export {
  type MapChange,
  type MapUpdate,
  type MapWatchOptions,
  openMap,
  type SharedMap,
} from '../../shared/maps/shared-map.ts';
export type { NamedJobOptions } from '../../shared/named-job.ts';
export type { EntriesOptions, TableChange, TableData } from '../../tables/table-data.ts';
export { DifferentPartsError, NoSpaceError, TableDroppedError } from '../../tables/table-errors.ts';
export { AccessDeniedError } from './access-denied.ts';
export { type ConnectOptions, connect } from './connect.ts';
export { type CloseClientOptions, openTable, type RaftClient } from './raft-client.ts';
