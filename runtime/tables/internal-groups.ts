/**
 * Keeps a host's replicas of the directory and of the shared group open, whatever its own program uses: once
 * any host needs these groups, every founder runs them.
 */

import { membersOf, type NodeId } from '../../generated/vocabulary.ts';
import { NotLeaderError, type RaftError } from '../base/errors.ts';
import { bytesOfText, HISTORY_KEY, textOfBytes } from '../calls/store-keys.ts';
import { DIRECTORY, isTransientFailure, SHARED_GROUP } from '../groups/raft-host.ts';
import { range } from '../store/build-requests.ts';
import type { ByteString } from '../store/byte-string.ts';
import type { KvResult, RangeResult } from '../store/results.ts';
import { serveGroupQuorums } from './group-quorums.ts';
import { HostRemovedError } from './host-record.ts';
import { SHARD_GROUP_PREFIX, type TableHost } from './host-tables.ts';
import { NameService } from './name-service.ts';
import { areSameHosts } from './planner/shared-group.ts';

const CHECK_INTERVAL_MS = 1000;
export const firstKeys = range({ key: '\0' as ByteString, rangeEnd: '\0' as ByteString }, { limit: 2 });
const nothing = new Uint8Array(0);

/** For the response to `firstKeys`. A restore gives the shared group an id, even if nothing uses it. */
const hasNoData = (keys: KvResult) => (keys as RangeResult).kvs.every(({ key }) => key === HISTORY_KEY);

/** Asks another host to open the directory. Sent as JSON. */
interface Invitation {
  /** None if the sender has joined. */
  readonly founders: readonly string[];
  readonly hasSharedGroup: boolean;
  /** Whether the directory has had a leader, so that its founders are settled. */
  readonly isFounded: boolean;
  /** Whether admission has found that no other founders are possible, whatever `peers` the receiver has. */
  readonly isAgreed?: boolean;
}

export class InternalGroups {
  readonly names: NameService;
  readonly #host: TableHost;
  /** The hosts that were invited on their present connection. */
  readonly #invited = new Map<NodeId, { hasDeclined: boolean; readonly hasSharedGroup: boolean }>();
  /** When the directory was first read since the start. From then on, this host knows all its shards. */
  #readAtMs: number | null = null;
  /** Whether another host has said that the directory is founded. */
  #isFounded = false;
  #hasReportedFailure = false;
  /** The initial voters for a new replica of the directory, unless they follow from the host's options. */
  #founding: Pick<Invitation, 'founders' | 'isAgreed'> | undefined;

  /** Only registers handlers, because the host is still being constructed. */
  constructor(host: TableHost) {
    this.#host = host;
    const { links } = host;
    serveGroupQuorums(host);
    this.names = new NameService(host, {
      found: () => this.#found(),
      join: (founders) => this.#join(founders),
    });
    links.calls.handle('invite', async (request) => this.#onInvitation(JSON.parse(textOfBytes(request))));
    links.calls.handle('removed', async () => {
      host.stopWith(new HostRemovedError(host.id));
      return nothing;
    });
    links.watchConnections((peer) => {
      this.#invited.delete(peer);
      this.invite();
    });
  }

  /** Opens the groups, and retries failures until the host stops. Call it once the host is connected. */
  start(): void {
    const host = this.#host;
    if (host.isStopped) return;
    for (const name of [DIRECTORY, SHARED_GROUP])
      if (host.hasGroup(name) && !host.lacksInternalGroups) this.#open(name);
    this.#readDirectory();
    this.invite();
    // A removed host learns of its removal when it connects, unless this host had not read of it by then.
    // If the connection is lost, the next check calls again.
    for (const peer of host.links.refused as NodeId[])
      if (host.links.isReachable(peer))
        host.links.calls.call(peer, 'removed', nothing).catch(() => undefined);
    host.backgroundClock.startTimer(CHECK_INTERVAL_MS, () => this.start());
  }

  #open(name: string): void {
    const host = this.#host;
    if (host.nodeOf(name) !== undefined || (name === DIRECTORY && this.#hasReportedFailure)) return;
    const opening = name === DIRECTORY ? host.openTables(this.#founding?.founders) : host.openSharedGroup();
    const fail = (cause: RaftError) =>
      name === DIRECTORY ? this.failDirectory(cause) : host.stopWith(cause);
    opening.then(
      () => this.#readDirectory(),
      (cause: RaftError) => isTransientFailure(cause) || host.isStopped || fail(cause),
    );
  }

  /** Founds the directory with this host's `peers`. */
  #found(): void {
    const peers = Object.keys(this.#host.peers);
    if (this.#founding?.isAgreed) return;
    const isAgreed = !this.#host.hasGroup(DIRECTORY) || areSameHosts(this.#host.sharedVoters, peers);
    this.#invited.clear();
    this.#founding = { founders: peers, isAgreed };
    this.#open(DIRECTORY);
    this.invite();
  }

  /** Opens a replica of the directory that these hosts have founded. */
  #join(founders: readonly string[]): void {
    const host = this.#host;
    if (host.hasGroup(DIRECTORY) || host.lacksInternalGroups) return;
    const isFounder = founders.includes(host.id);
    if (!isFounder) host.admission?.becomeJoiner();
    this.#founding = { founders: isFounder ? founders : [] };
    this.#open(DIRECTORY);
  }

  #readDirectory(): void {
    if (this.#readAtMs !== null) return;
    const onRead = () => {
      this.#readAtMs ??= this.#host.clock.nowMs();
    };
    // The read fails while the directory has no leader. The next check tries again.
    this.#host.tables?.directory.refresh().then(onRead, () => undefined);
  }

  /** Asks the other hosts to open the directory, if it is running here. */
  invite(): void {
    const host = this.#host;
    const directory = host.nodeOf(DIRECTORY);
    if (directory?.isRunning !== true) return;
    const { configuration, lastLogIndex } = directory.status();
    // An empty joiner asks its peers to found the directory with their own lists. One that joins for the
    // names of groups knows that it exists, and they would begin a second one.
    const joinsForNames = this.#founding !== undefined || host.usedGroups.size === 0;
    if (lastLogIndex === 0 && host.sharedVoters.length === 0 && joinsForNames) return;
    const peers = Object.keys(host.peers) as NodeId[];
    const invitation: Invitation = {
      founders: host.sharedVoters,
      hasSharedGroup: host.hasGroup(SHARED_GROUP),
      isFounded: lastLogIndex > 0,
      isAgreed: this.#founding?.isAgreed === true,
    };
    for (const peer of lastLogIndex > 0 ? membersOf(configuration) : peers) {
      const isInvited = this.#invited.get(peer)?.hasSharedGroup === invitation.hasSharedGroup;
      if (peer === host.id || isInvited || !host.links.isReachable(peer)) continue;
      const invited = { hasDeclined: false, hasSharedGroup: invitation.hasSharedGroup };
      this.#invited.set(peer, invited);
      host.links.calls
        .call(peer, 'invite', bytesOfText(JSON.stringify(invitation)))
        .catch((cause: unknown) => {
          if (cause instanceof NotLeaderError) invited.hasDeclined = true;
          else this.#invited.delete(peer);
        });
    }
  }

  #onInvitation({ founders, hasSharedGroup, isFounded, isAgreed }: Invitation): Uint8Array {
    const host = this.#host;
    if (isAgreed === true) this.#join(founders);
    const own = host.sharedVoters;
    // The initial voters of a group are final, so a host with other `peers` must not found it unasked. Nor
    // does a host that has joined only for the application's groups become a member.
    const fits =
      own.length === 0
        ? host.hasGroup(DIRECTORY) || founders.includes(host.id)
        : areSameHosts(own, founders) || (founders.length === 0 && (!isFounded || host.hasGroup(DIRECTORY)));
    if (!fits || host.lacksInternalGroups) throw new NotLeaderError(`${host.id} cannot run these groups.`);
    this.#isFounded ||= isFounded;
    if (hasSharedGroup && own.length > 0) this.#open(SHARED_GROUP);
    this.#open(DIRECTORY);
    return nothing;
  }

  /** Whether no program uses tables, locks, maps or typed machines, as far as this host's replicas show. */
  holdOnlyNames(): boolean {
    const host = this.#host;
    if (host.usedGroups.has(SHARED_GROUP) || (host.tables?.directory.tables.size ?? 0) > 0) return false;
    // The records of tables may not have been replayed yet.
    if (this.#readAtMs === null && this.#storedShards().length > 0) return false;
    const shared = host.nodeOf(SHARED_GROUP);
    if (shared?.isRunning !== true) return host.isBlank(SHARED_GROUP);
    return hasNoData(shared.sharedStore.readLocal(firstKeys)) && !shared.hasUnappliedCommands;
  }

  /** Those of the directory and the shared group that this host stores, unless they hold only names. */
  inUse(): readonly string[] {
    return this.holdOnlyNames() ? [] : [DIRECTORY, SHARED_GROUP].filter((name) => this.#host.hasGroup(name));
  }

  /** Stops the host, unless it runs only the application's groups, which need no replica of the directory. */
  failDirectory(cause: RaftError): void {
    const host = this.#host;
    if (host.isStopped || this.#hasReportedFailure) return;
    if (!this.#servesOnlyOwnGroups()) return host.stopWith(cause);
    this.#hasReportedFailure = true;
    const detail =
      `The directory has stopped on ${host.id}, whose own groups go on. New groups need a majority of the ` +
      `directory, so restart ${host.id}, or replace it if its replica is damaged. ${cause.message}`;
    host.onProblem({ kind: 'damagedPart', peer: null, detail });
  }

  /** Without groups of its own, a host cannot tell until the replay whether the directory has tables. */
  #servesOnlyOwnGroups(): boolean {
    const host = this.#host;
    if (host.usedGroups.size > 0 || !this.holdOnlyNames()) return false;
    return host.knownGroups.records.hasOwnReplicas || host.nodeOf(DIRECTORY)?.hasUnappliedCommands === false;
  }

  #storedShards(): readonly string[] {
    return this.#host.storedGroups.filter((name) => name.startsWith(SHARD_GROUP_PREFIX));
  }

  /**
   * The internal groups that count for the host's health. One that its program does not use counts only if
   * the cluster can run it. Otherwise leftover data would hold up a rolling upgrade or a rollback for ever.
   */
  due(): readonly string[] {
    const host = this.#host;
    const isDeclined = [...this.#invited.values()].some((peer) => peer.hasDeclined);
    const isLeftover =
      host.usedGroups.size === 0 && (isDeclined || host.lacksInternalGroups || this.#servesOnlyOwnGroups());
    const isDue = (name: string) => {
      const node = host.nodeOf(name);
      const isEmpty = node?.isRunning === true && node.status().lastLogIndex === 0;
      const hasNeverRun = isEmpty && !(name === DIRECTORY && this.#isFounded);
      return host.usedGroups.has(name) || (host.hasGroup(name) && !hasNeverRun && !isLeftover);
    };
    const due = [DIRECTORY, SHARED_GROUP].filter(isDue);
    if (!due.includes(DIRECTORY)) return due;
    const stored = this.#readAtMs === null ? this.#storedShards() : [];
    const replicas = host.tables?.replicaGroups(this.#readAtMs ?? Number.POSITIVE_INFINITY);
    return [...due, ...stored, ...(replicas ?? [])];
  }
}
