/** A backend of the etcd API without Raft: the only member, which applies commands at once. */

import type { EtcdBackend, ServedNodeStatus } from '../../../runtime/server/api/etcd/etcd-backend.ts';
import type { KeyValueMachine } from '../../../runtime/store/key-value-machine.ts';

const status: ServedNodeStatus = {
  clusterId: 2n ** 64n - 1n,
  memberId: 7n,
  term: 3,
  leaderId: 7n,
  commitIndex: 9,
  lastApplied: 8,
  role: 'leader.supported.heartbeat',
  firstLogIndex: 1,
  lastLogIndex: 9,
  durableIndex: 9,
  snapshotIndex: 0,
  hasRecovered: true,
  diskIsFull: false,
  machineVersion: 1,
  followers: [],
  uncommittedBytes: 0,
  openRequests: 0,
  members: [
    {
      id: 7n,
      nodeId: 'n1',
      name: 'n1',
      peerUrls: [],
      isLearner: false,
      isFutureVoter: false,
      isReachable: true,
    },
  ],
};

/** It lends its store to no fast path, and its leases never expire. */
export function localBackend(machine: KeyValueMachine): EtcdBackend {
  return {
    propose: async (command) => machine.apply(command),
    read: async (query) => machine.query(query),
    readLocal: (query) => machine.query(query),
    snapshot: () => machine.snapshot(),
    watchers: machine.watchers,
    awaitedTxns: machine.awaitedTxns,
    auth: () => machine.auth,
    refusalOfLease: (caller, access, lease) => machine.refusalOfLease(caller, access, lease),
    requireVersion: async (version) => machine.onVersion(version),
    store: () => undefined,
    leases: { minTtl: 1, renew: async (ids) => ids.map(() => 10), remainingMs: async () => 1000 },
    changeMembers: async () => undefined,
    transferLeadership: async () => undefined,
    askLeader: async () => undefined,
    askMember: async () => undefined,
    trafficWith: () => undefined,
    status: () => status,
    identity: () => status,
    async *leaders() {},
    isReady: () => true,
    hasCaughtUp: () => true,
    isCorrupt: () => false,
  };
}
