/** A member's knowledge of its history: proposes the id, learns it, and judges peers by it. See README.md. */

import type { PeerMessage } from '../../../generated/vocabulary.ts';
import type { RaftNode } from '../../member/raft-node.ts';
import { HISTORY_KEY } from '../../member/store-keys.ts';
import { tokenFloorAt } from '../../member/token-floor.ts';
import { ifAbsent, onlyKey, put } from '../../store/build-requests.ts';
import type { Environment } from '../environment.ts';
import { toJson } from '../json.ts';
import { type ClusterVersion, WITH_HISTORIES } from '../versions/cluster-version.ts';
import { descendsFrom, type History, leaving, NO_ID, newHistory } from './history.ts';
import { firstRecord, type HistoryRecord, readHistoryRecord, writeHistoryRecord } from './history-file.ts';
import type { Standing } from './standing.ts';
import { historyIn, readHistory } from './stored-history.ts';

export interface HistoryKeeperOptions {
  readonly environment: Environment;
  readonly dataDir: string;
  readonly clusterVersion: ClusterVersion;
  /** The digest of the initial voters. Empty on a joiner, and on a host, whose groups each have their own. */
  readonly founders: string;
  readonly hasJoined: boolean;
  /** On a host, the ids in `peers`. */
  readonly hosts?: readonly string[];
  /** The history that `forceNewCluster` has begun in this directory. */
  readonly forced?: History | undefined;
}

const RETRY_MS = 1000;

type MessageTypes = readonly PeerMessage['type'][];
const VOTING: MessageTypes = [
  'PreVoteRequest',
  'PreVoteResponse',
  'RequestVoteRequest',
  'RequestVoteResponse',
];
/** These pass only between a leader and its followers. */
const REPLICATION: MessageTypes = [
  'AppendEntriesRequest',
  'AppendEntriesResponse',
  'InstallSnapshotRequest',
  'InstallSnapshotResponse',
];

/** By the result of `openNode` or `openHost`. */
export const historyKeepers = new WeakMap<object, HistoryKeeper>();

export class HistoryKeeper {
  readonly #options: HistoryKeeperOptions;
  readonly #listeners: (() => void)[] = [];
  #record = firstRecord('upgraded');
  #isOpen = false;

  constructor(options: HistoryKeeperOptions) {
    this.#options = options;
  }

  /** Null until this server has learned it. */
  get history(): History | null {
    return this.#options.forced ?? this.#record.history;
  }

  /** True once earlier builds, which know no histories, are locked out. */
  get exchangesIds(): boolean {
    return this.#options.clusterVersion.current >= WITH_HISTORIES;
  }

  /** Undefined while earlier builds, which reject a query with an id, may be members. */
  get idForQueries(): string | undefined {
    return this.exchangesIds ? this.history?.id : undefined;
  }

  /** True for a founder whose log has not yet told it the id. It has at most the cluster's first entries. */
  get awaitsId(): boolean {
    return this.history === null && this.#record.start === 'founder';
  }

  get isBlank(): boolean {
    return this.#record.isBlank;
  }

  /** The peer because of which this server founds no cluster, or null. */
  get metSuccessor(): string | null {
    return this.#record.isBlank ? this.#record.metSuccessor : null;
  }

  /** What this server tells the peer. */
  standing(peer: string | null = null): Standing {
    const { history } = this;
    const { start, isBlank, restored } = this.#record;
    const { founders, hasJoined, hosts } = this.#options;
    return {
      history,
      founders: founders || ((restored ?? history)?.founders ?? ''),
      isSuccessor: history === null ? start === 'restored' : history.origin !== 'founded',
      isNewJoiner: isBlank && start === 'joiner',
      isOldJoiner: history === null && start === 'upgraded' && hasJoined,
      isBlankHost: isBlank && start === 'founder' && hosts !== undefined,
      expectsRestore: peer !== null && restored?.hosts.includes(peer) === true,
    };
  }

  /**
   * Call this at each start, once the directory is locked. `start` is null unless this start is the first.
   * Throws StorageFailedError.
   */
  open(start: 'founder' | 'joiner' | null): void {
    const { environment, dataDir } = this.#options;
    const known = readHistoryRecord(environment.files, dataDir);
    // `raftchart serve` may meet a successor before its first start.
    const isKnown = start === null || (start === known.start && known.isBlank);
    this.#record = isKnown ? known : firstRecord(start);
    if (!isKnown) writeHistoryRecord(environment.files, dataDir, this.#record);
    this.#isOpen = true;
  }

  /** Call this before a host that starts from a backup connects. Throws StorageFailedError. */
  noteRestore(founders: string): void {
    if (this.#record.start === 'restored') return;
    this.#record = { ...firstRecord('restored'), restored: { founders, hosts: this.#options.hosts ?? [] } };
    writeHistoryRecord(this.#options.environment.files, this.#options.dataDir, this.#record);
  }

  /** Call this before the directory lock is released. */
  close(): void {
    this.#isOpen = false;
  }

  /** Registers a listener for changes of `standing`. */
  onChange(listener: () => void): void {
    this.#listeners.push(listener);
  }

  /** Call this for a peer that was refused. Returns true if this server founds no cluster because of it. */
  noteStranger(id: string, peer: Standing): boolean {
    const { start, isBlank, metSuccessor } = this.#record;
    if (start !== 'founder' || !isBlank || !peer.isSuccessor) return false;
    if (metSuccessor === null) this.#update({ metSuccessor: id });
    return true;
  }

  /** While this server is blank, call this before a message is delivered. Returns false to drop it. */
  admits({ type }: PeerMessage, sender: Standing): boolean {
    const { start, metSuccessor } = this.#record;
    // Without votes there is no first leader. A leader that others have elected is still followed.
    if (VOTING.includes(type)) return metSuccessor === null;
    if (!REPLICATION.includes(type)) return true;
    // The sender's handshake may precede its own adoption. A later one tells the id.
    if (sender.history === null && (sender.isSuccessor || sender.isNewJoiner)) return true;
    // A founder can elect itself. If it took the id before the data, it could pass for that history. One that
    // a successor has admitted is a host that is being added to a group.
    const adopts = start !== 'founder' || sender.isSuccessor;
    this.#update({ isBlank: false, history: adopts ? sender.history : null });
    return true;
  }

  /** Learns the history from the log of `node`, a host's directory. If there is none, its leader proposes one. */
  follow(node: RaftNode): void {
    const { environment, clusterVersion } = this.#options;
    const clock = environment.backgroundClock;
    const stored = () => historyIn(node.sharedStore.readLocal(readHistory));
    const learn = () => {
      const history = this.history ?? stored();
      if (history === null) return;
      clock.defer(() => follower.close());
      if (this.history === null) this.#update({ history, isBlank: false });
    };
    const ignore = () => undefined;
    const reader = { begin: ignore, pairs: ignore, end: learn, changes: learn };
    const follower = node.sharedStore.follow(onlyKey(HISTORY_KEY), reader);
    const propose = () => {
      if (!node.isRunning || node.status().leaderId !== node.id) return;
      if (this.history !== null && stored()?.id === this.history.id) return;
      this.settle(node, this.history).catch(() => clock.startTimer(RETRY_MS, propose));
    };
    clusterVersion.onRaise(() => clock.defer(propose));
    void (async () => {
      for await (const _ of node.leaders()) propose();
    })();
  }

  /**
   * Gives the group an id, unless it has one, or the cluster can still be rolled back. A group other than the
   * member's own gets a random one. Rejects with a RaftError.
   */
  async settle(node: RaftNode, own: History | null = null): Promise<void> {
    const { start } = this.#record;
    const isNew = start === 'founder' || this.history !== null;
    const mayBegin = isNew || this.exchangesIds;
    if (own === null && !mayBegin) return;
    const stored = historyIn(await node.sharedStore.read(readHistory));
    const isReplaced = own?.origin === 'forced' && stored?.id !== own.id;
    if (stored !== null && !isReplaced) return;
    // The snapshot of a server lacks the locks, whose tokens would begin again.
    if (start === 'restored' && own === null && this.history === null)
      await node.sharedStore.raiseTokens(tokenFloorAt(this.#options.environment.clock.unixMs()));
    const write = put(HISTORY_KEY, toJson(own ?? this.#newHistory(node)));
    await node.sharedStore.attempt(isReplaced ? write : ifAbsent(onlyKey(HISTORY_KEY), write));
  }

  #newHistory(node: RaftNode): History {
    const { randomBytes, clock } = this.#options.environment;
    const { history, founders, isSuccessor } = this.standing();
    const { start } = this.#record;
    const { currentTerm: term, lastLogIndex: index } = node.status();
    const beganMs = clock.unixMs();
    // Backups without an id can be of this cluster only if it has ever run an earlier release. A member
    // that has joined cannot tell.
    const isUpgraded =
      history === null
        ? start === 'upgraded' || (start !== 'restored' && node.hasJoined)
        : descendsFrom(history, NO_ID);
    const ancestors = isUpgraded ? leaving(null, { term, index, atMs: beganMs }) : [];
    const origin = isSuccessor ? 'restored' : 'founded';
    return newHistory(randomBytes, { origin, beganMs, founders, ancestors });
  }

  #update(change: Partial<HistoryRecord>): void {
    this.#record = { ...this.#record, ...change };
    this.#save();
    for (const listener of this.#listeners) listener();
  }

  /** A write that fails, as on a full disk, is repeated. After a crash, the server learns the same again. */
  #save(): void {
    const { environment, dataDir } = this.#options;
    try {
      if (this.#isOpen) writeHistoryRecord(environment.files, dataDir, this.#record);
    } catch {
      environment.backgroundClock.startTimer(RETRY_MS, () => this.#save());
    }
  }
}
