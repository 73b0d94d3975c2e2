/**
 * Detects data loss: describes this server's disk to its peers, and remembers theirs. A server that comes
 * back with an empty disk or a stale copy is told so and stops, because it could vote twice in a term or
 * forget entries that it has acknowledged.
 */

import type { KnownDisk } from '../../../../generated/admission-vocabulary.ts';
import type { DiskDescription, DiskLoss } from '../../../../generated/disk-vocabulary.ts';
import type { LogIndex, NodeId, Term } from '../../../../generated/vocabulary.ts';
import type { Clock, RunningTimer } from '../../../raft/clock/clock.ts';
import type { NodeStatus } from '../../../raft/node-status.ts';
import { DiskMemory } from '../../../raft/storage/disk-memory.ts';
import { lossDescriptions } from '../../../raft/storage/loss-descriptions.ts';
import { LostDataError } from '../../../raft/storage/storage-errors.ts';
import type { Environment } from '../../system/environment.ts';
import type { PeerScreening, SendPeerQuery } from '../../transport/tcp-transport-options.ts';
import type { TransportProblem } from '../../transport/transport-problem.ts';
import { DiskFile, type DiskFileContent, knownDisksIn } from './disk-file.ts';
import { decodeDiskQuery, decodeDiskResponse, encodeJson } from './disk-messages.ts';

/** The minimum interval between progress reports to a peer, and between the file writes that record them. */
const REPORT_MS = 5000;

export interface DiskRegisterOptions {
  readonly environment: Environment;
  readonly id: NodeId;
  readonly dataDir: string;
  readonly onProblem?: (problem: TransportProblem) => void;
}

export type RegisteredProgress = Pick<
  NodeStatus,
  'lastLogIndex' | 'lastApplied' | 'commitIndex' | 'configuration' | 'committedConfiguration' | 'followers'
>;

/** The node whose log is on the disk. */
export interface RegisteredNode {
  /** Throws unless the node is running. */
  status(): RegisteredProgress;
  stopWith(cause: LostDataError): void;
}

export class DiskRegister implements PeerScreening {
  readonly #options: DiskRegisterOptions;
  readonly #file: DiskFile;
  readonly #clock: Clock;
  /** The progress that was last reported to each peer, and when; null if that report has failed. */
  readonly #reported = new Map<string, { readonly heldIndex: LogIndex | null; readonly atMs: number }>();
  /** The peers whose last introduction has shown a loss. */
  readonly #suspects = new Set<string>();
  /**
   * The content of `disks.json`. Null before `open`, after `close`, and if the disk was too full to create
   * the file.
   */
  #own: DiskFileContent | null = null;
  #memory = new DiskMemory({});
  /** The latest durable term. */
  #currentTerm = 0 as Term;
  /** Null until `follow` is called. */
  #node: RegisteredNode | null = null;
  #saving: Promise<void> = Promise.resolve();
  /** True while a write waits for the previous one. */
  #isQueued = false;
  #savedAtMs = Number.NEGATIVE_INFINITY;
  /** Set while the memory has something that the file lacks, and no write is queued. */
  #nextSave: RunningTimer | null = null;

  constructor(options: DiskRegisterOptions) {
    this.#options = options;
    this.#clock = options.environment.backgroundClock;
    this.#file = new DiskFile(options.environment, options.dataDir);
  }

  /** Call this at each start, once the directory is locked. Throws StorageFailedError. */
  open(currentTerm: Term): void {
    this.#currentTerm = currentTerm;
    this.#own = this.#file.noteStart();
    this.#memory = new DiskMemory(this.#own?.others ?? {});
  }

  /** The disk of this server, and those that it has recorded. */
  get knownDisks(): readonly KnownDisk[] {
    return knownDisksIn(this.#options.id, this.#own && { ...this.#own, others: this.#memory.content });
  }

  /** Records the disks that a peer knows. `others` says what becomes of the records under other names. */
  inherit(disks: readonly KnownDisk[], others: 'keep' | 'forget'): void {
    const names = disks.map(({ name }) => name);
    const stale =
      others === 'keep' ? [] : Object.keys(this.#memory.content).filter((id) => !names.includes(id));
    const changes = [
      ...stale.map((id) => this.#memory.forget(id)),
      ...disks.map(({ name, diskId }) => name !== this.#options.id && this.#memory.recordId(name, diskId)),
    ];
    if (changes.includes(true)) void this.#save();
  }

  /** Attaches the node whose log is on the disk. */
  follow(node: RegisteredNode): void {
    this.#node = node;
  }

  /**
   * Call this only once the term is durable. If a term were reported and then lost in a crash, the peers
   * would take that for data loss.
   */
  noticeTerm(currentTerm: Term): void {
    this.#currentTerm = currentTerm;
  }

  async introduce(peer: NodeId, send: SendPeerQuery, isBelieved = () => true): Promise<boolean> {
    // The disk was too full to store the directory's identity.
    if (this.#own === null) return true;
    const response = await this.#describe(peer, send, true);
    const loss = response === null ? null : (decodeDiskResponse(response)?.loss ?? null);
    if (loss === null) return true;
    const { id, dataDir } = this.#options;
    if (isBelieved()) this.#node?.stopWith(new LostDataError({ id, dataDir, peer, loss }));
    return false;
  }

  async reportProgress(peer: NodeId, send: SendPeerQuery): Promise<void> {
    const last = this.#reported.get(peer);
    const isEarly = last !== undefined && this.#clock.nowMs() - last.atMs < REPORT_MS;
    if (this.#own === null || isEarly || last?.heldIndex === this.#status?.lastApplied) return;
    // The query fails if the peer is unreachable or rejects it.
    const response = await this.#describe(peer, send, false).catch(() => null);
    // Repeat a failed report, even if there is no further progress.
    if (response === null) this.#reported.set(peer, { heldIndex: null, atMs: this.#clock.nowMs() });
  }

  async answer(query: Uint8Array): Promise<Uint8Array> {
    const decoded = decodeDiskQuery(query);
    if (decoded === null) throw new Error('Cannot handle the query: this version does not support it.');
    const { from, disk, isIntroduction } = decoded;
    const loss = this.#memory.checkAndRecord(from, disk, this.#status);
    if (!isIntroduction) {
      this.#saveSoon();
      return encodeJson({ loss: null });
    }
    // A query of an earlier connection, or of an earlier process, may arrive after a later one. So a loss
    // counts only if the peer's next attempt shows it too.
    if (loss === null) this.#suspects.delete(from);
    else if (loss !== 'everything' && !this.#suspects.has(from)) {
      this.#suspects.add(from);
      throw new Error(`The description of ${from} may be out of date.`);
    }
    // Persist the description before responding. After the response the peer may vote and acknowledge
    // entries, and this server must remember, even across a crash, which disk holds them.
    if (loss === null) await this.#save();
    else this.#reportLoss(from as NodeId, loss);
    return encodeJson({ loss });
  }

  /**
   * Call this before the directory lock is released. Completes pending writes, and prevents further ones.
   */
  async close(): Promise<void> {
    if (this.#nextSave !== null) void this.#save();
    this.#own = null;
    await this.#saving;
  }

  /**
   * Call this when the connection to a peer is lost. A leader then records which entries the peer has
   * acknowledged. The disk of a peer that is no longer a member is forgotten.
   */
  noticeLost(peer: NodeId): void {
    if (this.#memory.noticeLost(peer, this.#status)) void this.#save();
  }

  get #status(): RegisteredProgress | null {
    try {
      return this.#node?.status() ?? null;
    } catch {
      // The node has not started yet, or has stopped and reported why.
      return null;
    }
  }

  async #describe(peer: NodeId, send: SendPeerQuery, isIntroduction: boolean): Promise<Uint8Array | null> {
    const [own, status] = [this.#own, this.#status];
    if (own === null || status === null) throw new Error('this server is still starting');
    const { diskId, startCount, starts } = own;
    const { lastLogIndex, lastApplied: heldIndex } = status;
    const disk: DiskDescription = {
      diskId,
      startCount,
      starts,
      currentTerm: this.#currentTerm,
      lastLogIndex,
      heldIndex,
    };
    const { id: from } = this.#options;
    this.#reported.set(peer, { heldIndex, atMs: this.#clock.nowMs() });
    return await send(encodeJson({ ask: 'rememberDisk', from, disk, isIntroduction }));
  }

  #reportLoss(peer: NodeId, loss: DiskLoss): void {
    this.#options.onProblem?.({
      kind: 'lostData',
      peer,
      detail:
        `${peer} is refused: it ${lossDescriptions[loss]}. Start it with its latest directory, or add it ` +
        'under a new id, with an empty directory.',
    });
  }

  /** Saves as soon as REPORT_MS have passed since the last write. */
  #saveSoon(): void {
    if (this.#own === null) return;
    const delayMs = Math.max(0, this.#savedAtMs + REPORT_MS - this.#clock.nowMs());
    this.#nextSave ??= this.#clock.startTimer(delayMs, () => void this.#save());
  }

  /**
   * Saves what is known about the peers' disks, after any pending write. Never rejects: a write that fails,
   * as on a full disk, is repeated later.
   */
  #save(): Promise<void> {
    const own = this.#own;
    this.#savedAtMs = this.#clock.nowMs();
    this.#nextSave?.cancel();
    this.#nextSave = null;
    // A queued write reads the memory when it starts, so it serves all who ask before that. With a write
    // each, a slow disk would fall ever further behind the peers that repeat their introductions.
    if (this.#isQueued) return this.#saving;
    this.#isQueued = true;
    this.#saving = this.#saving.then(async () => {
      this.#isQueued = false;
      if (own === null) return;
      // A write that fails, as on a full disk, is repeated.
      await this.#file.write({ ...own, others: this.#memory.content }).catch(() => this.#saveSoon());
    });
    return this.#saving;
  }
}
