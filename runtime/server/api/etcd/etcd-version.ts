/**
 * The version of etcd that this API follows. Clients parse each part as a number, and rely on the fixes up to
 * it: kubeadm requires 3.5.24, and Kubernetes reads from its cache only from 3.5.13 on. Before raising it, go
 * through etcd's changelog, and extend test/runtime/server/api/etcd-fixes.system.test.ts.
 */
export const ETCD_VERSION = '3.5.30';

/**
 * The etcd version reported as `etcdcluster` in `/version`. It is unrelated to raftchart's cluster version.
 */
export const ETCD_CLUSTER_VERSION = '3.5.0';

/**
 * The size of a store for clients. Even an empty one of etcd has pages, and its etcdctl divides by the size.
 */
export const reportedBytes = (bytes: number): number => Math.max(bytes, 1);
