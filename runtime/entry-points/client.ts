/// <reference types="node" preserve="true" />
/** raftchart/client: typed machines, locks, jobs, maps and tables for a process that is not a member. */

export * from '../base/errors.ts';
export { AbortError, type CallOptions } from '../member/abort.ts';
export type { LockInfo, LockSnapshot } from '../member/locks/lock-queues.ts';
export type { Lock, LockJob, LockMode, LockOptions } from '../member/locks/locks.ts';
export { defineMachine, map } from '../member/machines/define-machine.ts';
export { type OpenedMachine, openMachine } from '../member/machines/open-machine.ts';
export type { Json } from '../member/machines/plain-json.ts';
export {
  type MapChange,
  type MapUpdate,
  type MapWatchOptions,
  openMap,
  type SharedMap,
} from '../member/maps/shared-map.ts';
export type { NamedJobOptions } from '../member/named-job.ts';
export { AccessDeniedError } from '../node/clients/access-denied.ts';
export { type ConnectOptions, connect } from '../node/clients/connect.ts';
export { type CloseClientOptions, openTable, type RaftClient } from '../node/clients/raft-client.ts';
export type { Leadership } from '../raft/leadership/job-run.ts';
export type { LeaderJob } from '../raft/leadership/leader-jobs.ts';
export { SessionExpiredError } from '../raft/sessions/client-session.ts';
export type { EntriesOptions, TableChange, TableData } from '../tables/table-data.ts';
export { DifferentPartsError, NoSpaceError, TableDroppedError } from '../tables/table-errors.ts';
