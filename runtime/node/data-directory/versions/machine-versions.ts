/**
 * Raises the machine version and the cluster version, each once all members support a later one. See
 * README.md.
 */

import { membersOf, type NodeId } from '../../../../generated/vocabulary.ts';
import { RequestTimeoutError, UnsupportedVersionError } from '../../../base/errors.ts';
import { packageVersion } from '../../../base/package-version.ts';
import type { Clock, RunningTimer } from '../../../raft/clock/clock.ts';
import type { NodeStatus } from '../../../raft/node-status.ts';
import {
  type ClusterVersion,
  LATEST_CLUSTER_VERSION,
  WITH_BATCHES,
  WITH_CHANGES,
  WITH_TOKEN_FLOOR,
  WITH_TYPED_MACHINES,
} from '../../cluster/cluster-version.ts';
import type { VersionFile } from './version-file.ts';
import {
  beganWithLatest,
  decodeVersionQuery,
  encodeVersionMessage,
  foundingVersionOf,
  type MemberVersion,
  type SupportedVersion,
  supportedVersionOf,
} from './version-messages.ts';

/** The minimum interval between attempts to raise the version. */
const RETRY_MS = 1000;
/** Limits polling if `delayMs` is long: the members are polled at most this many times per `delayMs`. */
const ATTEMPTS_PER_DELAY = 1000;
/** The timeout of `require`. It is below the five seconds that etcd clients wait. */
const REQUIRE_TIMEOUT_MS = 4000;
const REQUIRE_RETRY_MS = 50;
/** The timeout of a query to a peer. */
const QUERY_TIMEOUT_MS = 1000;

export interface MachineVersionsOptions {
  /** The highest machine version that this server's binary supports. */
  readonly supported: number;
  /**
   * The leader raises the version automatically once all members have supported the next one for this many
   * milliseconds.
   */
  readonly delayMs: number;
  /** Whether a new cluster skips `delayMs` for the machine version, as it does for the cluster version. */
  readonly startsAtLatest?: boolean;
  /** Sends a query to a peer. Rejects with TransportFailedError. */
  readonly ask: (peer: NodeId, query: Uint8Array, timeoutMs: number) => Promise<Uint8Array>;
  /** Whether this server has run since its cluster was created, and has never reached the peer. */
  readonly hasNeverRun?: (peer: NodeId) => boolean;
  /** True if this server is no founder of its cluster. */
  readonly hasJoined?: boolean | undefined;
  /** The peers to poll for a later cluster version. Null if this server should not poll now. */
  readonly peersToPoll?: () => readonly NodeId[] | null;
  /** False while this server is replaying its log. The replay may fail, and then call for a rollback. */
  readonly hasReplayed?: () => boolean;
  /**
   * Adds the outsiders: servers that are not members, but that a later cluster version would lock out too.
   */
  readonly withOutsiders?: (members: readonly MemberVersion[]) => Promise<readonly MemberVersion[]>;
  /** Every build that supports this `clusterVersion` also supports the machine version `supported`. */
  readonly implied?: Pick<SupportedVersion, 'clusterVersion' | 'supported'>;
  readonly clusterVersion: ClusterVersion;
  readonly clock: Clock;
  readonly file: Pick<VersionFile, 'noteStart' | 'hold' | 'isHeld'>;
}

/** The active machine version, and the versions that the members support. */
export interface VersionReport {
  readonly version: number;
  /** The highest version that this server supports. */
  readonly supported: number;
  /** How long all members must have supported the next version before the leader raises it automatically. */
  readonly delayMs: number;
  /** The cluster version in use, and the highest that this server supports. Earlier builds omit both. */
  readonly clusterVersion?: number;
  readonly latestClusterVersion?: number;
  readonly members: readonly MemberVersion[];
}

interface VersionedNode {
  /** Throws after the node has stopped. */
  status(): Pick<NodeStatus, 'id' | 'leaderId' | 'machineVersion' | 'configuration'>;
  raiseMachineVersion(version: number, supporters: readonly NodeId[]): Promise<void>;
}

export class MachineVersions {
  readonly #options: MachineVersionsOptions;
  /**
   * The time, on `clock`, since which this server has supported its highest version. It may precede this
   * start.
   */
  #sinceMs = 0;
  /** The same for the cluster version. */
  #latestSinceMs = 0;
  #foundedWith: number | null = 1;
  #node: VersionedNode | null = null;
  #timer: RunningTimer | null = null;
  #clusterTimer: RunningTimer | null = null;
  #isClosed = false;

  constructor(options: MachineVersionsOptions) {
    this.#options = options;
  }

  /** Call this at each start, once the directory is locked. */
  open(): void {
    const { clock, file, supported, hasJoined, startsAtLatest } = this.#options;
    const { forMs, latestForMs, foundedWith = 1 } = file.noteStart(supported, startsAtLatest);
    this.#foundedWith = hasJoined === true && foundedWith === 1 ? null : foundedWith;
    this.#sinceMs = clock.nowMs() - forMs;
    this.#latestSinceMs = clock.nowMs() - latestForMs;
  }

  /**
   * Tries to raise the cluster version, now and then periodically, until it is the latest one. Call it again
   * when a peer has connected, so that a new cluster has that version before its first command.
   */
  async followBuilds(): Promise<void> {
    const { clock, clusterVersion, peersToPoll, withOutsiders } = this.#options;
    this.#clusterTimer?.cancel();
    if (this.#isClosed || clusterVersion.current >= LATEST_CLUSTER_VERSION) return;
    this.#clusterTimer = clock.startTimer(RETRY_MS, () => void this.followBuilds());
    const mayRaise = this.#foundedWith === null || this.#mayLeaveBehind(this.#own);
    const peers = mayRaise ? (peersToPoll?.() ?? null) : null;
    if (peers === null) return;
    const polled = await this.#poll(peers);
    const all = [this.#own, ...((await withOutsiders?.(polled)) ?? polled)];
    // A member normally gets `delayMs` in which it can be rolled back. If the founders began with the latest
    // version, a member that joined them has no earlier build to return to, so its delay is skipped. It is
    // still awaited while it replays its log, or if an operator has put it on hold.
    const isNew = (oldestFounderOf(all) ?? 1) >= LATEST_CLUSTER_VERSION;
    const awaited = all.filter(
      ({ latestForMs, foundedWith, isHeld }) =>
        !isNew || latestForMs === undefined || foundedWith !== null || isHeld,
    );
    if (awaited.every((member) => this.#mayLeaveBehind(member))) this.#raiseCluster(all);
  }

  /** Raises the cluster version to the latest that all members support, whatever the delay or a hold says. */
  async raiseClusterVersion(): Promise<void> {
    this.#raiseCluster(await this.#membersOf(this.#node as VersionedNode));
  }

  /** @see VersionNegotiation */
  allowsChanges(): boolean {
    return this.#options.clusterVersion.current >= WITH_CHANGES;
  }

  /** @see VersionNegotiation */
  allowsTokenFloor(): boolean {
    return this.#options.clusterVersion.current >= WITH_TOKEN_FLOOR;
  }

  /** @see VersionNegotiation */
  allowsBatches(): boolean {
    return this.#options.clusterVersion.current >= WITH_BATCHES;
  }

  /** Handles a version query from a peer. Returns null for any other query. */
  async answer(bytes: Uint8Array): Promise<Uint8Array | null> {
    const query = decodeVersionQuery(bytes);
    if (query?.ask === 'raiseMachineVersion') await this.#raise(query.version);
    return query === null ? null : encodeVersionMessage(this.#own);
  }

  /** Periodically tries to raise the version, until it is the highest one that this binary supports. */
  follow(node: VersionedNode): void {
    this.#node = node;
    if (this.#isClosed || this.#options.supported === 1) return;
    const { clock, delayMs } = this.#options;
    const waitMs = beganWithLatest(this.#own) ? 0 : delayMs;
    this.#timer = clock.startTimer(Math.max(RETRY_MS, waitMs / ATTEMPTS_PER_DELAY), async () => {
      // If the proposal is rejected or leadership is lost, the next attempt retries.
      const isDone = await this.#tryToRaise(node).catch(() => false);
      if (!isDone) this.follow(node);
    });
  }

  /**
   * Lets the first leader of a new cluster raise the version without waiting for the timer of `follow`, which
   * retries. `read` is a linearizable read: until one succeeds, a leader refuses the entry. Never rejects.
   */
  async raiseIfNew(node: VersionedNode, read: () => Promise<unknown>): Promise<void> {
    if (!beganWithLatest(this.#own)) return;
    await read()
      .then(() => this.#tryToRaise(node))
      .catch(() => undefined);
  }

  close(): void {
    this.#isClosed = true;
    this.#timer?.cancel();
    this.#clusterTimer?.cancel();
  }

  /**
   * Raises the version now; it may be called on any server. Resolves once this server has applied the change.
   * Rejects with UnsupportedVersionError if a member does not support the version or is unreachable, and with
   * RequestTimeoutError if there is no leader. `name` is what these errors call the version.
   */
  async require(version: number, name?: string): Promise<void> {
    const { clock } = this.#options;
    let lacking: readonly MemberVersion[] = [];
    for (const deadlineMs = clock.nowMs() + REQUIRE_TIMEOUT_MS; clock.nowMs() < deadlineMs; ) {
      const node = this.#node as VersionedNode;
      if (node.status().machineVersion >= version) return;
      lacking = (await this.#supportersOf(node)).filter(({ supported }) => supported < version);
      // Fail fast only for an old binary. An unreachable member may just be starting.
      if (lacking.some(({ supported }) => supported > 0)) break;
      if (lacking.length === 0) await this.#raiseOnLeader(node, version);
      await new Promise<void>((resolve) => clock.startTimer(REQUIRE_RETRY_MS, resolve));
    }
    if (lacking.length > 0) throw new UnsupportedVersionError(name ?? version, lacking);
    throw new RequestTimeoutError(
      `Cannot confirm that ${name ?? `version ${version}`} is in use: no leader has raised it within ` +
        `${REQUIRE_TIMEOUT_MS} ms. Try again.`,
      'unknown',
    );
  }

  /**
   * Raises the cluster version for the first typed command: in a new cluster to that of its founders,
   * otherwise at least to WITH_TYPED_MACHINES. Any server may do so, without a log entry: a peer learns the
   * version from the handshake before it receives a message, so no earlier build gets a typed command.
   * Rejects with UnsupportedVersionError. README.md has a table of the cases.
   */
  async requireTypedMachines(peers: readonly NodeId[], hasAnnounced: (id: NodeId) => boolean): Promise<void> {
    const { clusterVersion, delayMs, hasNeverRun, withOutsiders } = this.#options;
    if (this.allowsChanges()) return;
    // A peer that has never run has no data, so locking out its build loses nothing. That is never assumed of
    // an outsider, which may have run although this server has never reached it.
    const hasNoData = (id: NodeId) => peers.includes(id) && hasNeverRun?.(id);
    const notStarted = peers.filter(hasNoData);
    const polled = await this.#poll(peers);
    const all = (await withOutsiders?.(polled)) ?? polled;
    // A peer that started during the poll may have missed the query, and no longer counts as having no data.
    // It would get the command refused, so poll again.
    if (!notStarted.every(hasNoData)) return await this.requireTypedMachines(peers, hasAnnounced);
    const silent = all.filter(({ supported }) => supported === 0);
    const oldest = oldestFounderOf([this.#own, ...all]) ?? WITH_CHANGES;
    if (isNewCluster([this.#own, ...all])) {
      const known = all.map(({ latestClusterVersion = oldest }) =>
        Math.max(WITH_CHANGES, latestClusterVersion),
      );
      return this.#raiseCluster([{ latestClusterVersion: Math.min(oldest, ...known) }]);
    }
    // A member that does not respond may have an earlier build, which the new version would lock out with its
    // data. So it blocks the command, unless it has announced typed commands, or has never run.
    const lacking = all.filter(({ id, supported, latestClusterVersion = 1 }) =>
      supported === 0 ? !hasAnnounced(id) && !hasNoData(id) : latestClusterVersion < WITH_TYPED_MACHINES,
    );
    if (lacking.length > 0 && clusterVersion.current < WITH_TYPED_MACHINES)
      throw new UnsupportedVersionError('a raftchart with typed machines', lacking);
    // Below WITH_CHANGES the log holds calls, which every restart runs again, so the application could no
    // longer edit its commands. Go to the latest common version, unless a delay or a hold keeps a rollback
    // open.
    const started = [this.#own, ...all.filter(({ id }) => !hasNoData(id))];
    if (started.every(({ latestForMs = 0, isHeld }) => latestForMs >= delayMs && !isHeld))
      this.#raiseCluster(started);
    // No member that responded shows that the cluster began below WITH_CHANGES, so it may be new, and then
    // must never log a call. Only the silent members can tell. Refuse: the caller can retry, but a logged
    // call stays.
    if (oldest >= WITH_CHANGES && silent.length > 0 && !this.allowsChanges())
      throw new UnsupportedVersionError('a raftchart with typed machines', silent);
    this.#raiseCluster([{ latestClusterVersion: WITH_TYPED_MACHINES }]);
  }

  /** Queries all members. An unreachable one is reported as supporting version 0. */
  async report(): Promise<VersionReport> {
    const { supported, delayMs, clusterVersion } = this.#options;
    const node = this.#node as VersionedNode;
    return {
      version: node.status().machineVersion,
      supported,
      delayMs,
      clusterVersion: clusterVersion.current,
      latestClusterVersion: LATEST_CLUSTER_VERSION,
      members: await this.#membersOf(node),
    };
  }

  /**
   * Stops the leader from raising the version automatically; `require` still can. Throws StorageFailedError.
   */
  hold(): void {
    this.#options.file.hold();
  }

  get #own(): SupportedVersion {
    const { supported, clock, file, hasReplayed } = this.#options;
    return {
      supported,
      clusterVersion: this.#options.clusterVersion.wanted,
      latestClusterVersion: LATEST_CLUSTER_VERSION,
      latestForMs: hasReplayed?.() === false ? undefined : clock.nowMs() - this.#latestSinceMs,
      foundedWith: this.#foundedWith,
      forMs: clock.nowMs() - this.#sinceMs,
      build: packageVersion(),
      isHeld: file.isHeld,
    };
  }

  /** Whether the member's time for a rollback is over: its delay has passed, and it is not on hold. */
  #mayLeaveBehind({ latestForMs = -1, isHeld }: SupportedVersion): boolean {
    return latestForMs >= this.#options.delayMs && !isHeld;
  }

  #raiseCluster(members: readonly Pick<SupportedVersion, 'latestClusterVersion'>[]): void {
    const versions = members.map(({ latestClusterVersion = 1 }) => latestClusterVersion);
    // Raising writes to the data directory. If the node was closed during the poll, it no longer has the
    // lock.
    if (!this.#isClosed) this.#options.clusterVersion.raise(Math.min(LATEST_CLUSTER_VERSION, ...versions));
  }

  /** Does nothing if there is no leader or it does not respond: `require` retries. */
  async #raiseOnLeader(node: VersionedNode, version: number): Promise<void> {
    const { id, leaderId } = node.status();
    const query = encodeVersionMessage({ ask: 'raiseMachineVersion', version });
    if (leaderId === id) await this.#raise(version);
    else if (leaderId !== null)
      await this.#options.ask(leaderId, query, QUERY_TIMEOUT_MS).catch(() => undefined);
  }

  /** Raises the version if this server leads and all members support it. */
  async #raise(version: number): Promise<void> {
    const node = this.#node;
    const { id, leaderId, machineVersion = 0 } = node?.status() ?? {};
    if (node === null || leaderId !== id || machineVersion >= version) return;
    const members = await this.#supportersOf(node);
    // This fails if a membership change is in progress. The caller retries.
    if (members.every(({ supported }) => supported >= version))
      await this.#append(node, version, members).catch(() => undefined);
  }

  /** Makes one attempt. Returns true if no further attempts are needed. */
  async #tryToRaise(node: VersionedNode): Promise<boolean> {
    const { supported, delayMs, startsAtLatest } = this.#options;
    const { id, leaderId, machineVersion } = node.status();
    if (machineVersion >= supported) return true;
    const mayBeNew = startsAtLatest && this.#foundedWith === null;
    if (leaderId !== id || (this.#own.forMs < delayMs && !mayBeNew)) return false;
    const members = await this.#supportersOf(node);
    const version = Math.min(...members.map((member) => member.supported));
    // As in `followBuilds`, the members that have joined a new cluster do not delay it.
    const founders = members.filter(({ foundedWith }) => foundedWith !== null);
    const isNew = startsAtLatest && founders.length > 0 && founders.every(beganWithLatest);
    if (
      version > machineVersion &&
      members.every(({ forMs, isHeld }) => (isNew || forMs >= delayMs) && !isHeld)
    )
      await this.#append(node, version, members);
    return false;
  }

  /** Proposes the entry that raises the machine version. */
  async #append(node: VersionedNode, version: number, supporters: readonly MemberVersion[]): Promise<void> {
    // Raise the cluster version first. That locks out builds that predate machine versions, which would
    // ignore the entry and diverge.
    this.#options.clusterVersion.raise(Math.min(...supporters.map(({ clusterVersion }) => clusterVersion)));
    // The ids let the node reject the change if a member was added after the poll: it may run an old binary.
    const ids = supporters.map(({ id }) => id);
    await node.raiseMachineVersion(version, ids);
  }

  /**
   * The members, where one that does not respond counts as supporting the `implied` version if the cluster
   * version guarantees that. Otherwise a lost host would block the very version that is needed to remove it.
   */
  async #supportersOf(node: VersionedNode): Promise<readonly MemberVersion[]> {
    const { implied, clusterVersion } = this.#options;
    const members = await this.#membersOf(node);
    if (!implied || (clusterVersion.current < implied.clusterVersion && !isNewCluster(members)))
      return members;
    const forMs = Number.POSITIVE_INFINITY;
    return members.map((member) => (member.supported === 0 ? { ...member, ...implied, forMs } : member));
  }

  async #membersOf(node: VersionedNode): Promise<readonly MemberVersion[]> {
    const { id: own, configuration } = node.status();
    const members = membersOf(configuration);
    const others = await this.#poll(members.filter((id) => id !== own));
    const all = members.map((id) => others.find((other) => other.id === id) ?? { id, ...this.#own });
    return (await this.#options.withOutsiders?.(all)) ?? all;
  }

  #poll(peers: readonly NodeId[]): Promise<readonly MemberVersion[]> {
    const query = encodeVersionMessage({ ask: 'machineVersion' });
    const ask = (id: NodeId) => supportedVersionOf(this.#options.ask(id, query, QUERY_TIMEOUT_MS));
    return Promise.all(peers.map(async (id) => ({ id, ...(await ask(id)) })));
  }
}

/** Whether the members prove that their cluster began with WITH_CHANGES or a later version. */
function isNewCluster(members: readonly SupportedVersion[]): boolean {
  // A majority must respond. A single founder may have first started late, with a new build, while the others
  // have long been running an earlier one.
  const hasMajority = 2 * members.filter(({ supported }) => supported > 0).length > members.length;
  return hasMajority && (oldestFounderOf(members) ?? 1) >= WITH_CHANGES;
}

/** The lowest version with which one of the members has founded the cluster. Null if no founder responds. */
function oldestFounderOf(members: readonly SupportedVersion[]): number | null {
  const versions = members.flatMap((member) => foundingVersionOf(member) ?? []);
  return versions.length === 0 ? null : Math.min(...versions);
}
