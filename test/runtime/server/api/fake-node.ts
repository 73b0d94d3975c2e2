/** A node without a cluster, which applies proposals immediately. For API server tests. */

import { NoLeaderError } from '../../../../runtime/base/errors.ts';
import { VirtualClock } from '../../../../runtime/raft/clock/virtual-clock.ts';
import type {
  EtcdBackend,
  ServedFollower,
  ServedMember,
  ServedMemberChange,
} from '../../../../runtime/server/api/etcd/etcd-backend.ts';
import { countersOf } from '../../../../runtime/server/api/pages/metrics/server-counters.ts';
import { LeaseExpiry } from '../../../../runtime/server/backend/lease-expiry.ts';
import { KeyValueMachine } from '../../../../runtime/store/key-value-machine.ts';
import { wholeOf, writeAll } from '../../contracts/snapshot-pieces.ts';

export const n1 = 10276657743932975437n;

/** A reachable voter. */
export function memberOf(id: bigint, name: string, other: Partial<ServedMember> = {}): ServedMember {
  const standing = { isLearner: false, isFutureVoter: false, isReachable: true };
  return { id, nodeId: name, name, peerUrls: [], ...standing, ...other };
}

/** The leader's progress for member 2, with a message in flight. */
export const busyFollower: ServedFollower = {
  memberId: 2n,
  progress: 'replicate.free',
  nextIndex: 10,
  matchIndex: 8,
  inFlightMessages: 1,
  inFlightBytes: 33,
  isCaughtUp: true,
};

export class FakeNode implements EtcdBackend {
  readonly #machine = new KeyValueMachine();
  /** The clock for leases. */
  readonly clock = new VirtualClock();
  readonly leases = new LeaseExpiry({ node: this, machine: this.#machine, clock: this.clock, minTtl: 2 });
  readonly #behind = new KeyValueMachine();
  #readsLocalLeft = 0;
  #awaited: { count: number; readonly resolve: () => void } | undefined;
  #meanwhile = () => {};
  /** If true, local reads see the initial state of the store. */
  isLagging = false;
  leaderId: bigint | null = n1;
  /** If false, the server has restarted and applied nothing yet. Without a leader it rejects local reads. */
  hasRecovered = true;
  diskIsFull = false;
  isBehind = false;
  readonly isReady = () => !this.isBehind && !this.diskIsFull;
  readonly identity = () => this.status();
  readonly hasCaughtUp = () => true;
  readonly isCorrupt = () => false;
  readonly askMember = async () => undefined;
  readonly trafficWith = () => undefined;
  announcesItself = false;
  members: ServedMember[] = [memberOf(n1, 'n1', { peerUrls: ['http://127.0.0.1:2380'] }), memberOf(2n, 'n2')];
  followers: ServedFollower[] = [];
  /** The recorded membership changes and leadership transfers. */
  readonly changes: ServedMemberChange[] = [];
  readonly transfers: bigint[] = [];
  readonly questions: Uint8Array[] = [];
  /** The outcomes of the next membership changes, transfers and queries. They succeed by default. */
  readonly outcomes: (Error | Uint8Array | undefined)[] = [];
  /** If true, single keys cannot be read directly. */
  isMidCommand = false;
  /** If set, every request fails with this error. */
  failure: Error | undefined;
  /** Every request first waits for this promise. */
  gate: Promise<void> = Promise.resolve();
  /** The recorded requests, in order. */
  readonly asked: ('propose' | 'read' | 'readLocal')[] = [];

  constructor() {
    // Each sample of the server's history reads the alarms. In a slow test, `asked` would list that read.
    countersOf(this).history.isDue = () => false;
  }

  async propose(command: Uint8Array): Promise<Uint8Array> {
    await this.#arrive('propose');
    return this.#machine.apply(command);
  }

  async read(query: Uint8Array): Promise<Uint8Array> {
    await this.#arrive('read');
    return this.#machine.query(query);
  }

  readLocal(query: Uint8Array): Uint8Array {
    this.asked.push('readLocal');
    if (!this.hasRecovered && this.leaderId === null) throw new NoLeaderError('Nothing was read.');
    const answer = (this.isLagging ? this.#behind : this.#machine).query(query);
    this.#readsLocalLeft -= 1;
    if (this.#readsLocalLeft === 0) this.#meanwhile();
    return answer;
  }

  /** Applies a command between the given local read and the next one. Resolves when this is done. */
  afterReadsLocal(count: number, command: Uint8Array): Promise<void> {
    this.#readsLocalLeft = count;
    return new Promise((resolve) => {
      this.#meanwhile = () => {
        this.#machine.apply(command);
        resolve();
      };
    });
  }

  store() {
    return this.isMidCommand ? undefined : this.#machine.readable;
  }

  auth() {
    return this.#machine.auth;
  }

  refusalOfLease(...[caller, access, lease]: Parameters<KeyValueMachine['refusalOfLease']>) {
    return this.#machine.refusalOfLease(caller, access, lease);
  }

  async requireVersion(version: number): Promise<void> {
    this.#machine.onVersion(version);
  }

  get awaitedTxns() {
    return this.#machine.awaitedTxns;
  }

  get watchers() {
    return this.#machine.watchers;
  }

  snapshot() {
    return this.#machine.snapshot();
  }

  async changeMembers(change: ServedMemberChange): Promise<void> {
    this.changes.push(change);
    const outcome = this.outcomes.shift();
    if (outcome instanceof Error) throw outcome;
    const { memberId: id, peerUrl = '' } = change;
    const others = this.members.filter((member) => member.id !== id);
    const before =
      this.members.find((member) => member.id === id) ?? memberOf(id, '', { nodeId: id.toString(16) });
    const peerUrls = peerUrl === '' ? before.peerUrls : [peerUrl];
    const isAdded = change.kind === 'addLearner' || change.kind === 'addFutureVoter';
    const isLearner = isAdded || (change.kind === 'update' && before.isLearner);
    const isFutureVoter = change.kind === 'addFutureVoter';
    const after = { ...before, peerUrls, isLearner, isFutureVoter };
    this.members = change.kind === 'remove' ? others : [...others, after];
  }

  async transferLeadership(memberId: bigint): Promise<void> {
    this.transfers.push(memberId);
    const outcome = this.outcomes.shift();
    if (outcome instanceof Error) throw outcome;
    this.leaderId = memberId;
  }

  async askLeader(question: Uint8Array): Promise<Uint8Array | undefined> {
    this.questions.push(question);
    const outcome = this.outcomes.shift();
    if (outcome instanceof Error) throw outcome;
    return outcome;
  }

  async *leaders() {}

  status() {
    return {
      clusterId: 14841639068965178418n,
      memberId: n1,
      term: 2,
      leaderId: this.leaderId,
      role: this.leaderId === n1 ? 'leader.supported.heartbeat' : 'follower.hearing',
      commitIndex: 7,
      lastApplied: 6,
      hasRecovered: this.hasRecovered,
      firstLogIndex: 3,
      lastLogIndex: 9,
      durableIndex: 8,
      snapshotIndex: 2,
      diskIsFull: this.diskIsFull,
      machineVersion: 1,
      followers: this.followers,
      uncommittedBytes: 120,
      openRequests: 4,
      members: this.members,
    };
  }

  /** Replaces the state by a snapshot of it, as a restart does. */
  restart(): void {
    writeAll(this.#machine.restore(), [wholeOf(this.#machine.snapshot())]);
  }

  /** Resolves after `count` more proposals and linearizable reads have arrived. */
  nextRequests(count: number): Promise<void> {
    return new Promise((resolve) => {
      this.#awaited = { count, resolve };
    });
  }

  async #arrive(kind: 'propose' | 'read'): Promise<void> {
    this.asked.push(kind);
    if (this.#awaited !== undefined && --this.#awaited.count === 0) this.#awaited.resolve();
    await this.gate;
    if (this.failure !== undefined) throw this.failure;
  }
}
