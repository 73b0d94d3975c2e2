/** Deprecated names from the first release, kept for compatibility. */

import type { EtcdBackend } from './api/etcd/etcd-backend.ts';
import { raftBackend } from './raft-backend.ts';

/** @deprecated Use `EtcdBackend`. */
export type ServedNode = EtcdBackend;
/** @deprecated Use `raftBackend`. */
export const servedRaftNode = raftBackend;
