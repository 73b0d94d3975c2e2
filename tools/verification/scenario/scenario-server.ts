/**
 * One server of a scenario: the script completes its writes and delivers its messages. Its state machine is
 * the list of applied commands. Unlike ManualServer, it can run any core, survives crashes with its disk, has
 * real snapshots, and records all effects in order for the transcript.
 */

import type { Server, StepEffects, Timeout, TimerName } from '../../../generated/server/role.ts';
import type { ServerCore } from '../../../runtime/raft/server-core.ts';
import type { Answer, BrokenInvariant } from '../../../spec/effects.ts';
import type { ServerEvent } from '../../../spec/events.ts';
import type { FollowerTimer } from '../../../spec/followers.ts';
import type { InstallSnapshotRequest, ServerMessage } from '../../../spec/messages.ts';
import { lastIndexOf, type ServerView, termIn } from '../../../spec/properties/cluster-view.ts';
import { simpleConfiguration } from '../../../spec/rules/membership.ts';
import type {
  Configuration,
  LogEntry,
  LogIndex,
  LogPosition,
  NodeId,
  SnapshotMetadata,
  Term,
} from '../../../spec/vocabulary.ts';
import { timerKey, timerKeyOf } from '../../lib/chart/child-and-timer-names.ts';
import { type Beginning, type Limits, ScenarioDisk, type Write } from './scenario-disk.ts';

/** An effect of the server, as the transcript shows it. */
export type Effect =
  | Write
  | { readonly kind: 'takeSnapshot' | 'saveSnapshot' | 'restore'; readonly mark: SnapshotMetadata }
  | {
      readonly kind: 'savePiece';
      readonly mark: SnapshotMetadata;
      readonly offset: number;
      readonly byteCount: number;
    }
  | { readonly kind: 'useConfiguration'; readonly configuration: Configuration }
  | { readonly kind: 'left'; readonly to: NodeId; readonly message: ServerMessage }
  | { readonly kind: 'held'; readonly to: NodeId; readonly message: ServerMessage }
  | { readonly kind: 'applied'; readonly entries: readonly LogEntry[] }
  | { readonly kind: 'answered'; readonly answer: Answer }
  | { readonly kind: 'startedTimer'; readonly timer: string }
  | { readonly kind: 'halted'; readonly brokenInvariant: BrokenInvariant };

type TimerArguments = [timer: TimerName] | [timer: FollowerTimer, follower: NodeId];

/** Waits for the disk: a write, or a message that must not be sent before earlier writes are durable. */
type Waiting = Write | Extract<Effect, { readonly kind: 'held' }>;

/** A snapshot that is not durable yet. */
interface Unsaved {
  readonly mark: SnapshotMetadata;
  readonly content: Uint8Array<ArrayBuffer>;
}

interface ServerOptions {
  readonly id: NodeId;
  readonly voters: readonly NodeId[];
  readonly limits: Limits;
  readonly core: ServerCore;
}

export class ScenarioServer implements StepEffects {
  readonly id: NodeId;
  readonly disk = new ScenarioDisk();
  /** The running timers: 'electionTimeout', 'probeRetry/n2'. */
  readonly timers = new Set<string>();
  running = false;
  /** True while the process is paused and takes no steps. */
  isPaused = false;
  server: Server;
  /** The commands that the state machine has applied. */
  machine: string[] = [];
  /** The effects of the current or the last step. */
  effects: Effect[] = [];
  touchedTimers = false;
  /** The snapshot that is being written. */
  unsaved: Unsaved | null = null;
  readonly #core: ServerCore;
  readonly #beginning: Beginning;
  /** The pending writes, and the messages that wait for them, in order. */
  waiting: readonly Waiting[] = [];
  #chunks: Unsaved | null = null;
  /** True while the state machine is stalled, from the command `lag` until `applied`. */
  machineLags = false;
  /** Entries that the state machine was given, but has not applied. */
  #unapplied: LogEntry[] = [];

  constructor({ id, voters, limits, core }: ServerOptions) {
    this.id = id;
    this.#core = core;
    this.#beginning = { id, configuration: simpleConfiguration(voters), limits };
    this.server = { ...this.disk.boot(this.#beginning), role: 'follower.silent' as Server['role'] };
  }

  start(): void {
    this.#begin();
    this.running = true;
    this.machine = this.disk.snapshot === null ? [] : readMachine(this.disk.content);
    this.server = this.#core.start(this.disk.boot(this.#beginning), this);
  }

  step(event: ServerEvent | Timeout): void {
    this.#begin();
    this.timers.delete(timerKeyOf(event) ?? '');
    this.#take(event);
  }

  get hasUnsaved(): boolean {
    return this.running && this.waiting.length > 0;
  }

  /** Completes all writes: sends the messages that waited for them, and notifies the server. */
  completeWrites(): void {
    this.#begin();
    for (const one of this.waiting) {
      if (one.kind === 'held') this.effects.push({ ...one, kind: 'left' });
      else this.disk.write(one);
    }
    this.waiting = [];
    const index = lastIndexOf(this.disk) as LogIndex;
    const { currentTerm } = this.disk;
    this.#take({ type: 'EntriesSaved', index, term: termIn(this.disk, index), currentTerm });
  }

  /** Makes the current snapshot durable, and notifies the server. */
  completeSnapshot(): void {
    const { mark, content } = this.unsaved as Unsaved;
    this.#begin();
    this.unsaved = null;
    this.disk.snapshot = mark;
    this.disk.content = content;
    this.#take({ type: 'SnapshotSaved', snapshot: mark });
  }

  /** Lets the current snapshot fail, as if the disk were full. */
  failSnapshot(): void {
    const { lastIncludedIndex } = (this.unsaved as Unsaved).mark;
    this.#begin();
    this.unsaved = null;
    this.#chunks = null;
    this.#take({ type: 'SnapshotFailed', lastIncludedIndex });
  }

  /** If only the process dies, the operating system completes its writes. A power failure loses them. */
  crash(losingUnsynced: boolean): void {
    this.#begin();
    for (const one of this.waiting) if (one.kind !== 'held' && !losingUnsynced) this.disk.write(one);
    this.waiting = [];
    this.unsaved = null;
    this.#chunks = null;
    this.#unapplied = [];
    this.machineLags = false;
    this.timers.clear();
    this.running = false;
    this.isPaused = false;
  }

  /** Applies all pending entries, and ends the lag of the state machine. */
  catchUp(): void {
    this.#begin();
    this.machineLags = false;
    this.#applyAll();
  }

  view(): ServerView {
    const { running, server, disk } = this;
    return { running, role: server.role, state: server, disk };
  }

  #take(event: ServerEvent | Timeout): void {
    this.#core.step(this.server, event, this);
    if (!this.machineLags) this.#applyAll();
  }

  #applyAll(): void {
    const entries = this.#unapplied;
    const last = entries.at(-1);
    if (last === undefined) return;
    this.#unapplied = [];
    for (const { kind, command } of entries)
      if (kind === 'command') this.machine.push(decoder.decode(command));
    this.#take({ type: 'EntriesApplied', index: last.index });
  }

  #begin(): void {
    this.effects = [];
    this.touchedTimers = false;
  }

  saveTermAndVote(currentTerm: Term, votedFor: NodeId | null): void {
    this.#wait({ kind: 'saveTermAndVote', currentTerm, votedFor });
  }

  saveEntries(entries: readonly LogEntry[]): void {
    this.#wait({ kind: 'saveEntries', entries });
  }

  saveLogStart(start: LogPosition, keepsRest: boolean): void {
    this.#wait({ kind: 'saveLogStart', start, keepsRest });
  }

  takeSnapshot(mark: SnapshotMetadata): void {
    const content = writeMachine(this.machine);
    this.#chunks = null;
    this.unsaved = { mark: { ...mark, bytes: content.length }, content };
    this.effects.push({ kind: 'takeSnapshot', mark });
  }

  savePiece(mark: SnapshotMetadata, offset: number, data: Uint8Array): void {
    const before = offset === 0 || this.#chunks === null ? new Uint8Array(0) : this.#chunks.content;
    this.unsaved = null;
    this.#chunks = { mark, content: Uint8Array.of(...before, ...data) };
    this.effects.push({ kind: 'savePiece', mark, offset, byteCount: data.length });
  }

  saveSnapshot(mark: SnapshotMetadata): void {
    this.unsaved = this.#chunks;
    this.effects.push({ kind: 'saveSnapshot', mark });
  }

  restore(mark: SnapshotMetadata): void {
    this.machine = readMachine(this.disk.content);
    this.#unapplied = [];
    this.effects.push({ kind: 'restore', mark });
  }

  sendPiece(to: NodeId, request: InstallSnapshotRequest, byteCount: number): void {
    const data = this.disk.content.slice(request.offset, request.offset + byteCount);
    this.sendAhead(to, { ...request, data });
  }

  useConfiguration(configuration: Configuration): void {
    this.effects.push({ kind: 'useConfiguration', configuration });
  }

  send(to: NodeId, message: ServerMessage): void {
    if (this.waiting.length === 0) this.sendAhead(to, message);
    else this.#wait({ kind: 'held', to, message });
  }

  sendAhead(to: NodeId, message: ServerMessage): void {
    this.effects.push({ kind: 'left', to, message });
  }

  apply(entries: readonly LogEntry[]): void {
    this.#unapplied.push(...entries);
    this.effects.push({ kind: 'applied', entries });
  }

  answer(answer: Answer): void {
    this.effects.push({ kind: 'answered', answer });
  }

  halt(brokenInvariant: BrokenInvariant): void {
    this.effects.push({ kind: 'halted', brokenInvariant });
  }

  startTimer(...given: TimerArguments): void {
    const timer = timerKey(given);
    this.touchedTimers = true;
    this.timers.add(timer);
    if (given.length === 1) this.effects.push({ kind: 'startedTimer', timer });
  }

  cancelTimer(...given: TimerArguments): void {
    this.touchedTimers = true;
    this.timers.delete(timerKey(given));
  }

  took(): void {}

  #wait(effect: Waiting): void {
    this.waiting = [...this.waiting, effect];
    this.effects.push(effect);
  }
}

const decoder = new TextDecoder();

function writeMachine(machine: readonly string[]): Uint8Array<ArrayBuffer> {
  return new TextEncoder().encode(JSON.stringify(machine));
}

function readMachine(content: Uint8Array): string[] {
  return JSON.parse(decoder.decode(content)) as string[];
}
