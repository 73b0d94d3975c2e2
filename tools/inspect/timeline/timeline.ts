/**
 * The record of a run: a sequence of moments (see `Moment`) in arrival order, and the state of each actor at
 * any of them. When a size limit is reached, the oldest moments are dropped, but the state that they led to
 * is kept.
 */

import type { TracedMessage } from '../../trace/message-key.ts';
import { isCut } from '../protocol/cut-links.ts';
import type {
  ActorInspection,
  ClusterNote,
  Inspection,
  Partition,
  SnapshotInspection,
  TracedStep,
  TraceLine,
} from '../protocol/inspection.ts';
import { viewAfter } from '../protocol/server-trace.ts';
import { type Actor, ActorRecord } from './actor-record.ts';
import type { AvailabilityState } from './availability.ts';
import { type BriefMessage, sentMessage } from './brief-message.ts';
import { type BriefStep, briefStep } from './brief-step.ts';
import { Commits } from './commits.ts';
import { Flights } from './flights.ts';
import type { Moment, Snapshot } from './moment.ts';
import { type RecordedLine, RecordedSnapshot, stoppedSnapshot } from './recorded-snapshot.ts';
import { Retention } from './retention.ts';
import type { RunningTimers } from './running-timers.ts';
import type { TracedEntry } from './traced-log.ts';
import { ValueHistory } from './value-history.ts';

/** The data from which a step's moment is built. */
interface Taken extends Pick<Moment, 'timeMs' | 'from'> {
  readonly event: { readonly type: string };
  readonly snapshot: Snapshot;
  /** The trace lines before the step. */
  readonly lines: readonly TraceLine[];
}

type ProgramStep = Pick<SnapshotInspection, 'sessionId' | 'event' | 'createdAt' | 'known'> & {
  readonly snapshot: unknown;
};

const noStep = { event: null, from: null, snapshot: null, message: null, facts: null };
const names = new Intl.Collator('en', { numeric: true });

export class Timeline {
  readonly #retention: Retention;
  #moments: Moment[] = [];
  #forgotten = 0;
  readonly #known = new Map<string, ActorRecord>();
  readonly flights = new Flights();
  readonly commits = new Commits();
  readonly #partitions = new ValueHistory<Partition>();
  readonly #longestRunsMs = new Map<string, number>();
  /** The moments at which an invariant was violated. */
  readonly violations: number[] = [];

  /**
   * `capacity` limits the number of moments. Because a single moment may be large, `maxCharacters` also
   * limits their total size, as reported to `countCharacters`.
   */
  constructor(capacity = 200_000, maxCharacters = Number.POSITIVE_INFINITY) {
    this.#retention = new Retention(capacity, maxCharacters);
  }

  /** The number of the oldest stored moment, which is also the number of dropped moments. */
  get first(): number {
    return this.#forgotten;
  }

  /** The number of the newest moment; one less than `first` if there is none. */
  get last(): number {
    return this.#forgotten + this.#moments.length - 1;
  }

  /**
   * True until an actor has sent a message. The timeline may already have notes, such as why a server is
   * down.
   */
  get isEmpty(): boolean {
    return this.last < this.first || this.#known.size === 0;
  }

  moment(number: number): Moment | null {
    return this.#moments[number - this.#forgotten] ?? null;
  }

  /** The actors that were known at that moment. */
  actorsAt(number: number): readonly Actor[] {
    return [...this.#known.values()]
      .map(({ actor }) => actor)
      .filter(({ since }) => since <= number)
      .sort((one, other) => names.compare(one.id, other.id));
  }

  actor(id: string): Actor | null {
    return this.#known.get(id)?.actor ?? null;
  }

  /**
   * The state of an actor at the moment `number`. For a server that is down, this is its persistent state:
   * the role is 'down', and no chart state is active.
   */
  snapshotAt(id: string, number: number): Snapshot | null {
    const snapshot = this.#known.get(id)?.snapshots.at(number) ?? null;
    return snapshot === null || this.isRunningAt(id, number) ? snapshot : stoppedSnapshot(snapshot);
  }

  /** The moment of the actor's last step at or before the moment `number`, or -1 if there is none. */
  lastChangeAt(id: string, number: number): number {
    return this.#known.get(id)?.snapshots.lastChangeAt(number) ?? -1;
  }

  nextChangeAfter(id: string, number: number): number | null {
    return this.#known.get(id)?.snapshots.nextChangeAfter(number) ?? null;
  }

  /** A paused server is up, but takes no steps. */
  availabilityAt(id: string, number: number): AvailabilityState {
    return this.#known.get(id)?.availability.at(number) ?? 'up';
  }

  isRunningAt(id: string, number: number): boolean {
    return this.availabilityAt(id, number) !== 'down';
  }

  isPausedAt(id: string, number: number): boolean {
    return this.availabilityAt(id, number) === 'paused';
  }

  /** True if the server's trace does not arrive, so that its state may be out of date. */
  isDisconnectedAt(id: string, number: number): boolean {
    return this.#known.get(id)?.availability.isDisconnected.at(number) ?? false;
  }

  /** The moment since which `isDisconnectedAt` has had its value. -1 if the server is not traced. */
  connectionChangeAt(id: string, number: number): number {
    return this.#known.get(id)?.availability.isDisconnected.lastChangeAt(number) ?? -1;
  }

  /** False for other XState programs, which have no log and never go down. */
  isServer(id: string): boolean {
    return this.#known.get(id)?.kind === 'server';
  }

  /** The last entry of the server's log at that moment. The earlier entries are linked from it. */
  logAt(id: string, number: number): TracedEntry | null {
    return this.#known.get(id)?.logs.at(number) ?? null;
  }

  /** The timers of the server and its child charts. */
  timersAt(id: string, number: number): RunningTimers {
    return this.#known.get(id)?.timers.at(number) ?? new Map();
  }

  /** The longest duration of this timer on any server; 0: none has ended yet. */
  longestRunMs(timer: string): number {
    return this.#longestRunsMs.get(timer) ?? 0;
  }

  /** True if the link from `from` to `to` is cut at that moment. */
  isCutAt(number: number, from: string, to: string): boolean {
    const partition = this.#partitions.at(number);
    return partition !== undefined && isCut(partition, from, to);
  }

  /** Announces the size of the next message, which counts towards the limit. */
  countCharacters(characters: number): void {
    this.#retention.countCharacters(characters);
  }

  take(message: TracedStep | Inspection): void {
    if (message.type === '@raftchart.step') return this.#takeTraced(message);
    if (message.type === '@raftchart.note') return this.#takeNote(message);
    // A live Raft server's steps arrive embedded in XState inspection messages.
    if (message.raft != null) return this.#takeTraced(message.raft);
    if (message.raft === null) return;
    const known = this.#recordOf(message.sessionId);
    if (known.kind === 'server') known.kind = 'program';
    if (message.type === '@xstate.actor') return this.#begin(message);
    if (message.type === '@xstate.snapshot') return this.#settle(message);
    known.await(message);
    // No snapshot need follow the event of a manual actor.
    if (known.kind === 'manual') this.#settle({ ...message, snapshot: known.snapshots.newest });
  }

  #takeTraced({ server, timeMs, lines, view }: TracedStep): void {
    const last = lines.at(-1);
    const step = last?.kind === 'step' ? briefStep(last, server) : null;
    const { event, from } = step ?? { event: { type: 'Gap' }, from: null };
    const snapshot = { value: view.role, context: view, status: 'active', view, lines };
    this.#addStep(this.#recordOf(server), { timeMs, event, from, snapshot, lines }, step);
  }

  /** Takes a step of a recorded trace. The timeline keeps its text instead of the parsed line. */
  takeStep(step: BriefStep, timeMs: number, line: RecordedLine): void {
    const { event, from, server } = step;
    const known = this.#recordOf(server);
    const view = viewAfter(known.snapshots.newest?.view ?? null, step.after);
    const snapshot = new RecordedSnapshot(view, line);
    this.#addStep(known, { timeMs, event, from, snapshot, lines: [] }, step);
  }

  #begin(message: ActorInspection): void {
    const { sessionId, name, definition, parentId, snapshot } = message;
    const known = this.#recordOf(sessionId);
    known.actor = {
      ...known.actor,
      name: name ?? sessionId,
      definition: definition ?? null,
      parent: parentId === sessionId ? null : (parentId ?? null),
    };
    if (snapshot?.value !== undefined) known.snapshots.add(Math.max(0, this.last), snapshotOf(snapshot));
    if (definition !== undefined) return;
    known.kind = 'manual';
    this.#settle({ ...message, event: { type: 'xstate.init' } });
  }

  #recordOf(id: string): ActorRecord {
    const known = this.#known.get(id);
    if (known !== undefined) return known;
    const fresh = new ActorRecord(id, Math.max(0, this.last), (timer, lengthMs) => {
      if (lengthMs > this.longestRunMs(timer)) this.#longestRunsMs.set(timer, lengthMs);
    });
    this.#known.set(id, fresh);
    return fresh;
  }

  #settle({ sessionId, event, createdAt, snapshot, known: details }: ProgramStep): void {
    const known = this.#recordOf(sessionId);
    const pending = known.takeArrival(event);
    const taken = {
      timeMs: Number(createdAt),
      event: pending?.event ?? event,
      from: pending?.sourceId ?? null,
      snapshot:
        details === undefined ? snapshotOf(snapshot) : { ...snapshotOf(snapshot), taken: details.taken },
      lines: [],
    };
    this.#addStep(known, taken, null);
    for (const { to, event: sent } of details?.sent ?? [])
      this.flights.sent({ from: sessionId, to, message: sentEvent(sent), moment: this.last });
  }

  /** `step` is null for the state after a gap in the trace, and for actors that are not Raft servers. */
  #addStep(known: ActorRecord, taken: Taken, step: BriefStep | null): void {
    const { timeMs, event, from, snapshot, lines } = taken;
    const { id } = known.actor;
    const number = this.last + 1;
    known.availability.step(number, timeMs, snapshot.view === null ? '' : event.type);
    const message = this.#arrive(taken, id, step);
    const facts = step?.facts ?? null;
    this.#append({ number, timeMs, actor: id, event, from, snapshot, message, facts, note: null });
    known.snapshots.add(number, snapshot);
    if (snapshot.view !== null) {
      known.follow(lines, step, { number, timeMs });
      if (step === null) this.commits.noticeGap(id, snapshot.view);
      this.commits.follow(id, snapshot.view, this.logAt(id, number), number);
    }
    for (const { to, message } of step?.sent ?? [])
      this.flights.sent({ from: id, to, message, moment: number }, this.#isBroken(id, to));
  }

  /**
   * Records the arrival of the message that caused a step. Most XState programs do not report their sends,
   * and their actors share a process, so such a message counts as sent at the moment of its arrival.
   */
  #arrive({ from, event }: Taken, to: string, step: BriefStep | null): BriefMessage | null {
    if (from === null) return null;
    const moment = this.last + 1;
    if (step?.arrived != null) return this.flights.arrived({ from, to, message: step.arrived, moment });
    return this.flights.passed({ from, to, message: sentEvent(event), moment });
  }

  #takeNote({ timeMs, note }: ClusterNote): void {
    const actor = 'server' in note && !('isUnnamed' in note) ? note.server : null;
    const number = this.last + 1;
    this.#append({ number, timeMs, actor, ...noStep, note });
    if (actor !== null) this.#recordOf(actor).availability.note(note.kind, number, timeMs);
    if (note.kind === 'partition') this.#partitions.add(number, note);
    if (note.kind === 'partition' || note.kind === 'down')
      this.flights.loseAll((from, to) => this.#isBroken(from, to), number);
    if (note.kind === 'violation') this.violations.push(number);
    if (note.kind === 'lost') this.flights.lost(note.from, note.to, typeIn(note.text), number);
  }

  /** True if messages on this link do not arrive now. */
  #isBroken(from: string, to: string): boolean {
    return !this.isRunningAt(to, this.last) || this.isCutAt(this.last, from, to);
  }

  #append(moment: Moment): void {
    this.#moments.push(moment);
    const tooMany = this.#retention.addMoment();
    if (tooMany > 0) this.#forget(tooMany);
  }

  #forget(count: number): void {
    this.#moments = this.#moments.slice(count);
    this.#forgotten += count;
    for (const record of this.#known.values()) record.forgetBefore(this.#forgotten);
    this.#partitions.forgetBefore(this.#forgotten);
    this.flights.forgetBefore(this.#forgotten);
    this.commits.forgetBefore(this.#forgotten);
    while ((this.violations[0] ?? Infinity) < this.#forgotten) this.violations.shift();
    // Forgets actors that have ended, because a program may spawn any number of them.
    for (const [id, { snapshots }] of this.#known)
      if (
        (snapshots.newest?.status ?? 'active') !== 'active' &&
        snapshots.lastChangeAt(this.last) < this.#forgotten
      )
        this.#known.delete(id);
  }
}

function snapshotOf(given: unknown): Snapshot {
  const { value = '', context = null, status = 'active' } = given as Partial<Snapshot>;
  return { value, context, status, view: null, lines: [] };
}

/** Keeps only the scalar fields of a program's event, so that none is taken for Raft's log entries. */
function sentEvent(event: { readonly type: string }) {
  const scalars = Object.entries(event).filter(([, value]) => typeof value !== 'object');
  return sentMessage(Object.fromEntries(scalars) as TracedMessage);
}

/** Extracts the message type from a text such as 'RequestVoteRequest term 1, …'. */
const typeIn = (text: string) => /\w+(?:Request|Response)/.exec(text)?.[0] ?? '';
