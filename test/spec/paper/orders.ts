/** The effects of one step. */

import type { StepEffects, TimerName } from '../../../generated/server/role.ts';
import type { Answer, BrokenInvariant } from '../../../spec/effects.ts';
import type { FollowerTimer } from '../../../spec/followers.ts';
import type { InstallSnapshotRequest, ServerMessage } from '../../../spec/messages.ts';
import type {
  Configuration,
  LogEntry,
  LogPosition,
  NodeId,
  SnapshotMetadata,
  Term,
} from '../../../spec/vocabulary.ts';
import { timerKey } from '../../../tools/lib/chart/child-and-timer-names.ts';

type Order = keyof StepEffects;
type TimerOrder = [timer: TimerName] | [timer: FollowerTimer, follower: NodeId];

/** The effects by kind. `orders` has the names of all, in order. */
export class Orders implements StepEffects {
  readonly orders: Order[] = [];
  readonly sent: { readonly to: NodeId; readonly message: ServerMessage; readonly ahead: boolean }[] = [];
  readonly termsAndVotes: { readonly currentTerm: Term; readonly votedFor: NodeId | null }[] = [];
  readonly savedEntries: LogEntry[] = [];
  readonly logStarts: { readonly start: LogPosition; readonly keepsRest: boolean }[] = [];
  readonly takenSnapshots: SnapshotMetadata[] = [];
  readonly pieces: { readonly mark: SnapshotMetadata; readonly offset: number; readonly data: Uint8Array }[] =
    [];
  readonly savedSnapshots: SnapshotMetadata[] = [];
  readonly restored: SnapshotMetadata[] = [];
  /** The size of each piece that was sent. The requests are in `sent`. */
  readonly pieceLengths: number[] = [];
  readonly configurations: Configuration[] = [];
  readonly applied: LogEntry[] = [];
  readonly answers: Answer[] = [];
  /** 'electionTimeout', or 'probeRetry/n2' for a timer of a follower. */
  readonly started: string[] = [];
  readonly cancelled: string[] = [];
  readonly branches: number[] = [];
  halted: BrokenInvariant | null = null;

  saveTermAndVote(currentTerm: Term, votedFor: NodeId | null): void {
    this.orders.push('saveTermAndVote');
    this.termsAndVotes.push({ currentTerm, votedFor });
  }

  saveEntries(entries: readonly LogEntry[]): void {
    this.orders.push('saveEntries');
    this.savedEntries.push(...entries);
  }

  saveLogStart(start: LogPosition, keepsRest: boolean): void {
    this.orders.push('saveLogStart');
    this.logStarts.push({ start, keepsRest });
  }

  takeSnapshot(mark: SnapshotMetadata): void {
    this.orders.push('takeSnapshot');
    this.takenSnapshots.push(mark);
  }

  savePiece(mark: SnapshotMetadata, offset: number, data: Uint8Array): void {
    this.orders.push('savePiece');
    this.pieces.push({ mark, offset, data });
  }

  saveSnapshot(mark: SnapshotMetadata): void {
    this.orders.push('saveSnapshot');
    this.savedSnapshots.push(mark);
  }

  restore(mark: SnapshotMetadata): void {
    this.orders.push('restore');
    this.restored.push(mark);
  }

  sendPiece(to: NodeId, request: InstallSnapshotRequest, byteCount: number): void {
    this.orders.push('sendPiece');
    this.pieceLengths.push(byteCount);
    this.sent.push({ to, message: request, ahead: true });
  }

  useConfiguration(configuration: Configuration): void {
    this.orders.push('useConfiguration');
    this.configurations.push(configuration);
  }

  send(to: NodeId, message: ServerMessage): void {
    this.orders.push('send');
    this.sent.push({ to, message, ahead: false });
  }

  sendAhead(to: NodeId, message: ServerMessage): void {
    this.orders.push('sendAhead');
    this.sent.push({ to, message, ahead: true });
  }

  apply(entries: readonly LogEntry[]): void {
    this.orders.push('apply');
    this.applied.push(...entries);
  }

  answer(answer: Answer): void {
    this.orders.push('answer');
    this.answers.push(answer);
  }

  halt(brokenInvariant: BrokenInvariant): void {
    this.orders.push('halt');
    this.halted = brokenInvariant;
  }

  startTimer(...given: TimerOrder): void {
    this.started.push(timerKey(given));
  }

  cancelTimer(...given: TimerOrder): void {
    this.cancelled.push(timerKey(given));
  }

  /** The timers of the server's own chart. */
  took(...given: [branch: number] | [part: 'follower', id: NodeId, branch: number]): void {
    if (given.length === 1) this.branches.push(given[0]);
  }

  /** The messages to one server. */
  to(id: string): ServerMessage[] {
    return this.sent.filter((one) => one.to === id).map((one) => one.message);
  }
}
