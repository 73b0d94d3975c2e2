/**
 * Keeps a host's replicas of the directory and of the shared group open, whatever its own program uses: once
 * any host needs these groups, every host runs them. Until then they do not exist, because hosts that have
 * only their own groups need not agree on `peers`, and could not found them.
 */

import { membersOf, type NodeId } from '../../generated/vocabulary.ts';
import { NotLeaderError, type RaftError } from '../base/errors.ts';
import { bytesOfText, textOfBytes } from '../calls/store-keys.ts';
import { DIRECTORY, isTransientFailure, SHARED_GROUP } from '../groups/raft-host.ts';
import { isRestoredMarker } from '../raft/restored-marker.ts';
import { range } from '../store/build-requests.ts';
import type { ByteString } from '../store/byte-string.ts';
import type { RangeResult } from '../store/results.ts';
import { serveGroupQuorums } from './group-quorums.ts';
import { HostRemovedError } from './host-record.ts';
import { SHARD_GROUP_PREFIX, type TableHost } from './host-tables.ts';
import { areSameHosts } from './planner/shared-group.ts';

const CHECK_INTERVAL_MS = 1000;
const firstKeys = range({ key: '\0' as ByteString, rangeEnd: '\0' as ByteString }, { limit: 2 });
const nothing = new Uint8Array(0);

/** Asks another host to open the directory. Sent as JSON. */
interface Invitation {
  /** None if the sender has joined. */
  readonly founders: readonly string[];
  readonly hasSharedGroup: boolean;
  /** Whether the directory has had a leader, so that its founders are settled. */
  readonly isFounded: boolean;
}

export class InternalGroups {
  readonly #host: TableHost;
  /** The hosts that were invited on their present connection. */
  readonly #invited = new Map<NodeId, { hasDeclined: boolean }>();
  /** When the directory was first read since the start. From then on, this host knows all its shards. */
  #readAtMs: number | null = null;
  /** Whether another host has said that the directory is founded. */
  #isFounded = false;

  /** Only registers handlers, because the host is still being constructed. */
  constructor(host: TableHost) {
    this.#host = host;
    const { links } = host;
    serveGroupQuorums(host);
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
    if (host.nodeOf(name) !== undefined) return;
    const opening = name === DIRECTORY ? host.openTables() : host.openSharedGroup();
    opening.then(
      () => this.#readDirectory(),
      (cause: RaftError) => isTransientFailure(cause) || host.isStopped || host.stopWith(cause),
    );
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
    const peers = Object.keys(host.peers) as NodeId[];
    // If the voters were replaced outside the directory, their successors decline: it is then leftover.
    const guests = [...membersOf(configuration), ...(host.hasLeftDirectory ? peers : [])];
    const invitation: Invitation = {
      founders: host.sharedVoters,
      hasSharedGroup: host.hasGroup(SHARED_GROUP),
      isFounded: lastLogIndex > 0,
    };
    for (const peer of lastLogIndex > 0 ? guests : peers) {
      if (peer === host.id || this.#invited.has(peer) || !host.links.isReachable(peer)) continue;
      const invited = { hasDeclined: false };
      this.#invited.set(peer, invited);
      host.links.calls
        .call(peer, 'invite', bytesOfText(JSON.stringify(invitation)))
        .catch((cause: unknown) => {
          if (cause instanceof NotLeaderError) invited.hasDeclined = true;
          else this.#invited.delete(peer);
        });
    }
  }

  #onInvitation({ founders, hasSharedGroup, isFounded }: Invitation): Uint8Array {
    const host = this.#host;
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

  /**
   * A restore creates both groups, for the id of its history and fencing tokens. A program that never uses
   * them replaces its hosts with `reconfigure` alone, so neither backups nor health may need their quorum.
   */
  areUnused(): boolean {
    const host = this.#host;
    if (host.usedGroups.size > 0 || !host.hasRestoredHistory) return false;
    // A host that was added later may have tried to use them, in vain.
    if (!host.sharedVoters.some(isRestoredMarker)) return !host.hasInternalEntries;
    const [shared, directory] = [host.nodeOf(SHARED_GROUP), host.tables?.directory];
    if (shared?.hasUnappliedCommands !== false || !directory?.node.isRunning) return false;
    // The first snapshot brings one key, the id of the history. Until then, nothing is known.
    if ((shared.sharedStore.readLocal(firstKeys) as RangeResult).kvs.length !== 1) return false;
    const hasShards = host.storedGroups.some((name) => name.startsWith(SHARD_GROUP_PREFIX));
    if (hasShards || directory.tables.size > 0 || directory.node.status().lastApplied === 0) return false;
    // An unapplied entry may create a table. But if the voters were replaced, none is ever applied.
    return !directory.node.hasUnappliedCommands || host.hasLeftDirectory;
  }

  /**
   * The internal groups that count for the host's health. One that its program does not use counts only if
   * the cluster can run it. Otherwise leftover data would hold up a rolling upgrade or a rollback for ever.
   */
  due(): readonly string[] {
    const host = this.#host;
    const isDeclined = [...this.#invited.values()].some((peer) => peer.hasDeclined);
    const isLeftover =
      host.usedGroups.size === 0 && (isDeclined || host.lacksInternalGroups || this.areUnused());
    const isDue = (name: string) => {
      const node = host.nodeOf(name);
      const isEmpty = node?.isRunning === true && node.status().lastLogIndex === 0;
      const hasNeverRun = isEmpty && !(name === DIRECTORY && this.#isFounded);
      return host.usedGroups.has(name) || (host.hasGroup(name) && !hasNeverRun && !isLeftover);
    };
    const due = [DIRECTORY, SHARED_GROUP].filter(isDue);
    if (!due.includes(DIRECTORY)) return due;
    const stored =
      this.#readAtMs === null ? host.storedGroups.filter((name) => name.startsWith(SHARD_GROUP_PREFIX)) : [];
    const replicas = host.tables?.replicaGroups(this.#readAtMs ?? Number.POSITIVE_INFINITY);
    return [...due, ...stored, ...(replicas ?? [])];
  }
}
