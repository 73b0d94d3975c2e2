/** Executes the core's effects for the stepping server. One instance is shared by all runs of a search. */

import type { StepEffects } from '../../../generated/server/role.ts';
import type {
  Answer,
  LogEntry,
  NodeId,
  ServerMessage,
  SnapshotMetadata,
} from '../../../generated/vocabulary.ts';
import { numberInAll } from '../../lib/chart/all-branches.ts';
import { serverTimers } from './cluster-settings.ts';
import type { SearchedServer } from './searched-server.ts';
import { filledPiece, ownSnapshot, type SnapshotWrite, wholeSnapshot, withPiece } from './snapshot-writes.ts';

const timerIndexes: ReadonlyMap<string, number> = new Map(serverTimers.map((name, index) => [name, index]));

/** Halt reasons without an entry here are reported by name. */
const reasonsToHalt: Readonly<Partial<Record<Parameters<StepEffects['halt']>[0], string>>> = {
  TwoLeadersInOneTerm: 'It halts, because it hears of two leaders in one term.',
  CommittedEntryContradicted: 'It halts, because a leader sends another entry than the one committed here.',
};

/** The run in which a server steps. */
export interface EffectReceiver {
  clockOf(server: SearchedServer): number;
  send(to: NodeId, message: ServerMessage): void;
  /** Reports that the server halted or requested an impossible effect. */
  fail(server: SearchedServer, seen: string): void;
  replaceEntries(server: SearchedServer, from: LogEntry): void;
}

export class RunEffects implements StepEffects {
  readonly applied: LogEntry[] = [];
  readonly answers: Answer[] = [];
  /** The transitions that were taken, by their numbers in all-branches.ts. The search empties the list. */
  readonly branches: number[] = [];
  touchedTimers = false;
  #run: EffectReceiver | null = null;
  #server: SearchedServer | null = null;

  begin(run: EffectReceiver, server: SearchedServer): void {
    this.#run = run;
    this.#server = server;
    this.applied.length = 0;
    this.answers.length = 0;
    this.touchedTimers = false;
  }

  get #current(): SearchedServer {
    return this.#server as SearchedServer;
  }

  saveTermAndVote(...[currentTerm, votedFor]: Parameters<StepEffects['saveTermAndVote']>): void {
    this.#current.disk.orders.push({ kind: 'ballot', ballot: { currentTerm, votedFor } });
  }

  saveEntries(entries: readonly LogEntry[]): void {
    const [first] = entries;
    if (first === undefined) return;
    this.#run?.replaceEntries(this.#current, first);
    for (const entry of entries) this.#current.disk.orders.push({ kind: 'entry', entry });
  }

  saveLogStart(...[{ index, term }, keepsRest]: Parameters<StepEffects['saveLogStart']>): void {
    this.#current.disk.orders.push({ kind: 'logStart', start: { index, term, keepsRest } });
  }

  takeSnapshot(mark: SnapshotMetadata): void {
    const { live, disk } = this.#current;
    if (mark.lastIncludedIndex !== live.lastApplied)
      this.#fail(
        `It takes a snapshot through ${mark.lastIncludedIndex}, and has applied ${live.lastApplied}.`,
      );
    disk.snapshot = ownSnapshot(mark);
  }

  savePiece(...[mark, offset, data]: Parameters<StepEffects['savePiece']>): void {
    this.#keep(withPiece(this.#current.disk.snapshot, { mark, offset, data }));
  }

  saveSnapshot(mark: SnapshotMetadata): void {
    this.#keep(wholeSnapshot(this.#current.disk.snapshot, mark));
  }

  restore({ lastIncludedIndex }: SnapshotMetadata): void {
    if (this.#current.disk.contents.snapshot?.lastIncludedIndex !== lastIncludedIndex)
      this.#fail(`It restores a snapshot through ${lastIncludedIndex}, and its disk has another one.`);
    if (lastIncludedIndex < this.#current.machineIndex)
      this.#fail(
        `It restores a snapshot through ${lastIncludedIndex}, and has applied ${this.#current.machineIndex}.`,
      );
    this.#current.machineIndex = lastIncludedIndex;
  }

  sendPiece(...[to, request, byteCount]: Parameters<StepEffects['sendPiece']>): void {
    const message = filledPiece(this.#current.disk.contents, request, byteCount);
    if (typeof message === 'string') this.#fail(message);
    else this.#run?.send(to, message);
  }

  useConfiguration(): void {}

  send(...[to, message]: Parameters<StepEffects['send']>): void {
    if (!this.#current.disk.hold(to, message)) this.#run?.send(to, message);
  }

  sendAhead(...[to, message]: Parameters<StepEffects['sendAhead']>): void {
    this.#run?.send(to, message);
  }

  apply(entries: readonly LogEntry[]): void {
    for (const entry of entries) this.applied.push(entry);
  }

  answer(answer: Answer): void {
    this.answers.push(answer);
  }

  halt(...[brokenInvariant]: Parameters<StepEffects['halt']>): void {
    this.#fail(reasonsToHalt[brokenInvariant] ?? `It halts: ${brokenInvariant}.`);
  }

  /**
   * The timers of a follower's progress chart (`child`) are not tracked. The search fires them at any time,
   * and the core ignores those that are not running.
   */
  startTimer(timer: string, child?: NodeId): void {
    this.touchedTimers = true;
    if (child === undefined) this.#setTimer(timer, this.#run?.clockOf(this.#current) ?? 0);
  }

  cancelTimer(timer: string, child?: NodeId): void {
    this.touchedTimers = true;
    if (child === undefined) this.#setTimer(timer, -1);
  }

  took(
    ...[first, , followerBranch]: [branch: number] | [child: 'follower', id: NodeId, branch: number]
  ): void {
    this.branches.push(followerBranch === undefined ? (first as number) : numberInAll(followerBranch));
  }

  #setTimer(timer: string, startedMs: number): void {
    this.#current.timers[timerIndexes.get(timer) as number] = startedMs;
  }

  #keep(write: SnapshotWrite | string): void {
    if (typeof write === 'string') this.#fail(write);
    else this.#current.disk.snapshot = write;
  }

  #fail(seen: string): void {
    this.#run?.fail(this.#current, seen);
  }
}
