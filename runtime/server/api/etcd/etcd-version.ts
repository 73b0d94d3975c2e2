/**
 * The version of etcd that this API follows. Clients parse each part as a number. Kubernetes reads from its
 * cache only if the version is 3.5.13 or later, because earlier ones report progress too early.
 */
export const ETCD_VERSION = '3.5.13';

/** The version reported as the cluster version. */
export const ETCD_CLUSTER_VERSION = '3.5.0';
