/**
 * The version of etcd that this API follows. Clients parse each part as a number. Kubernetes reads from its
 * cache only if the version is 3.5.13 or later, because earlier versions could send a watch progress
 * notification before the events that it covers.
 */
export const ETCD_VERSION = '3.5.13';

/**
 * The etcd version reported as `etcdcluster` in `/version`. It is unrelated to raftchart's cluster version.
 */
export const ETCD_CLUSTER_VERSION = '3.5.0';
