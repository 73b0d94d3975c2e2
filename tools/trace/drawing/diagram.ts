/** Draws a trace as a sequence diagram in text, with one lane per server. Time runs downwards. */

import { cut } from '../../lib/terminal/text-width.ts';
import type { TracedState } from './diagram-event.ts';
import { MessageSenders, type MessageSurvey } from './drawn-messages.ts';
import { Lanes, legend, type Mark } from './lanes.ts';
import type { NumberedEvent } from './read-traces.ts';

export interface DiagramOptions {
  /** In columns. Wider rows are truncated. */
  readonly width: number;
  /** Only these servers have lanes. Null: all servers. */
  readonly only: ReadonlySet<string> | null;
  /** The time that is shown as 0. Null: the trace has no clock. */
  readonly beginMs: number | null;
  /** Draws a confirmation also if it begins a step, so that no step is left without a row. */
  readonly showsAllSteps?: boolean;
}

/**
 * Confirmations by the disk and the state machine. They are drawn only if they change the state of the
 * server, or if a violation follows, which they may have caused.
 */
const confirmations = /^(EntriesSaved|EntriesApplied|SnapshotSaved|WriteEnded|SnapshotWritten)\b/;
/** The heading is repeated after this many rows. */
const ROWS_BELOW_HEADING = 50;
const STEP_COLUMNS = 7;
const TIME_COLUMNS = 11;

export class Diagram {
  readonly #options: DiagramOptions;
  readonly #survey: MessageSurvey;
  readonly #messages: MessageSenders;
  readonly #laneOf: ReadonlyMap<string, number>;
  readonly #lanes: Lanes;
  readonly #states = new Map<string, TracedState>();
  /** The number of the last step of each server. */
  readonly #lastSteps = new Map<string, number>();
  /** The last event, if it was a confirmation that was not drawn. */
  #skipped: { readonly event: NumberedEvent; readonly lane: number | null } | null = null;
  #rows = 0;

  constructor(survey: MessageSurvey, options: DiagramOptions) {
    const { only } = options;
    const names = [...survey.servers]
      .filter((name) => only?.has(name) ?? true)
      .sort((one, other) => one.localeCompare(other, 'en', { numeric: true }));
    this.#options = options;
    this.#survey = survey;
    this.#messages = new MessageSenders(survey);
    this.#laneOf = new Map(names.map((name, lane) => [name, lane]));
    this.#lanes = new Lanes(names);
  }

  get legend(): string {
    return cut(legend, this.#options.width);
  }

  /** Adds an event to the diagram. Returns its rows, or none unless `isShown`. */
  add(event: NumberedEvent, isShown: boolean): readonly string[] {
    const before = this.#stateOf(event);
    const changes = changesOf(before, event);
    const lane = event.server === null ? null : (this.#laneOf.get(event.server) ?? null);
    const hasNoLane = event.server !== null && lane === null;
    const own = hasNoLane ? [] : this.#ownRows(event, changes, lane);
    this.#updateState(event, before, lane);
    if (hasNoLane) this.#countMessages(event);
    const rows = hasNoLane ? [] : [...own, ...this.#sentRows(event, lane)];
    return isShown ? rows.flatMap((row) => this.#withHeading(row)) : [];
  }

  /** The state before an event. It is empty before a start, so that the whole state counts as changed. */
  #stateOf({ server, kind }: NumberedEvent): TracedState {
    return kind === 'start' || server === null ? {} : (this.#states.get(server) ?? {});
  }

  #updateState(
    { server, kind, number, state }: NumberedEvent,
    before: TracedState,
    lane: number | null,
  ): void {
    if (server === null) return;
    const isOver = kind === 'crash' || kind === 'end';
    const after = isOver ? { role: 'down' } : { ...before, ...state };
    this.#states.set(server, after);
    if (number !== null && kind !== 'loss') this.#lastSteps.set(server, number);
    if (lane !== null) this.#lanes.setRole(lane, after.role ?? '');
  }

  #ownRows(event: NumberedEvent, changes: string, lane: number | null): readonly string[] {
    const { kind, from, server, text } = event;
    if (kind === 'aside') return this.#asideRows(event);
    const isNeeded = this.#options.showsAllSteps && event.number !== this.#lastSteps.get(server ?? '');
    this.#skipped = confirmations.test(text) && changes === '' && !isNeeded ? { event, lane } : null;
    if (from !== null && server !== null) return this.#arrivalRows(event, from, lane as number, changes);
    return this.#skipped === null ? [this.#eventRow(event, changes, lane)] : [];
  }

  #asideRows(event: NumberedEvent): readonly string[] {
    const row = this.#row(event, this.#lanes.row(null, null), label(event.server, event.text, ''));
    const cause = this.#skipped;
    if (cause === null || !event.text.startsWith('VIOLATION')) return [row];
    this.#skipped = null;
    return [this.#eventRow(cause.event, '', cause.lane), row];
  }

  #eventRow(event: NumberedEvent, changes: string, lane: number | null): string {
    const { kind, text } = event;
    const rowText = label(null, text.replace(/^(?:Follower)?Timeout /, ''), kind === 'crash' ? '' : changes);
    return this.#row(event, this.#lanes.row(lane, markOf(kind, changes)), rowText);
  }

  #arrivalRows(event: NumberedEvent, from: string, lane: number, changes: string): readonly string[] {
    const { kind, server, text, key, number } = event;
    const sender = this.#laneOf.get(from);
    if (kind === 'loss') {
      this.#messages.receive(server as string, key);
      if (sender === undefined) return [];
      const lanes = this.#lanes.arrowRow({ from: sender, to: lane, isLost: true });
      return [this.#row(event, lanes, label(null, text, '', 'is lost'))];
    }
    const sentIn = this.#messages.receive(server as string, key);
    const last = this.#lastSteps.get(from) ?? number;
    const remark =
      sentIn === 'again' ? 'again' : sentIn !== null && sentIn !== last ? `sent in ${sentIn}` : '';
    if (sender === undefined) {
      const rowText = label(from, text, changes, remark);
      return [this.#row(event, this.#lanes.row(lane, markOf(kind, changes)), rowText)];
    }
    const lanes = this.#lanes.arrowRow({ from: sender, to: lane, isLost: false });
    return [this.#row(event, lanes, label(null, text, changes, remark))];
  }

  /** The rows of messages that never arrive, and of messages to a server without a trace. */
  #sentRows(event: NumberedEvent, lane: number | null): readonly string[] {
    const { sent, number } = event;
    return sent.flatMap(({ to, text, key }) => {
      const arrives = this.#messages.send(to, key, number as number);
      const receiver = this.#laneOf.get(to);
      if (arrives || receiver === undefined || lane === null || receiver === lane) return [];
      const isLost = this.#survey.traced.has(to);
      const lanes = this.#lanes.arrowRow({ from: lane, to: receiver, isLost });
      const remark = this.#survey.incomplete.has(to) ? 'may not arrive' : 'never arrives';
      return [this.#row(null, lanes, label(null, text, '', isLost ? remark : ''))];
    });
  }

  /**
   * Records the messages of a server without a lane. They are not drawn here, but are needed to match the
   * messages of the servers that do have one.
   */
  #countMessages({ sent, server, from, key, number }: NumberedEvent): void {
    if (from !== null) this.#messages.receive(server as string, key);
    for (const message of sent) this.#messages.send(message.to, message.key, number as number);
  }

  #row(event: NumberedEvent | null, lanes: string, text: string): string {
    const number = event?.number ?? null;
    return cut(`${this.#position(number, event?.time ?? null)}${lanes}  ${text}`, this.#options.width);
  }

  /** The number of the step and its time, to the left of the lanes. */
  #position(number: number | null, time: number | null): string {
    const step = (number === null ? '' : String(number)).padStart(STEP_COLUMNS);
    const { beginMs } = this.#options;
    if (beginMs === null) return `${step}  `;
    const seconds = number === null || time === null ? '' : ((time - beginMs) / 1000).toFixed(3);
    return `${step}${seconds.padStart(TIME_COLUMNS)}  `;
  }

  #withHeading(row: string): readonly string[] {
    const isDue = this.#rows % ROWS_BELOW_HEADING === 0;
    this.#rows += 1;
    if (!isDue) return [row];
    const step = 'step'.padStart(STEP_COLUMNS);
    const position = this.#options.beginMs === null ? step : `${step}${'seconds'.padStart(TIME_COLUMNS)}`;
    const heading = cut(`${position}  ${this.#lanes.heading}`, this.#options.width);
    return this.#rows === 1 ? [heading, row] : ['', heading, row];
  }
}

/** The changes that a step made, such as `leader, term 2, log 3`. */
function changesOf(before: TracedState, { state, kind }: NumberedEvent): string {
  const { role, currentTerm: term, votedFor: vote, lastLogIndex: last, commitIndex: commit } = state;
  const short = (path: string | undefined) => path?.split('.')[0];
  const changes: string[] = [];
  if (role !== undefined && short(role) !== short(before.role)) changes.push(short(role) as string);
  if (term !== undefined && term !== before.currentTerm) changes.push(`term ${term}`);
  if (vote !== undefined && vote !== null && vote !== before.votedFor) changes.push(`votes for ${vote}`);
  if (last !== undefined && last !== before.lastLogIndex) changes.push(`log ${last}`);
  if (commit !== undefined && commit !== before.commitIndex) changes.push(`commit ${commit}`);
  return kind === 'loss' ? '' : changes.join(', ');
}

function markOf(kind: NumberedEvent['kind'], changes: string): Mark {
  if (kind === 'start') return 'start';
  if (kind === 'crash' || kind === 'end') return 'crash';
  return /^(follower|preCandidate|candidate|leader)\b/.test(changes) ? 'role' : 'event';
}

function label(subject: string | null, text: string, changes: string, remark = ''): string {
  const start = subject === null ? text : `${subject}: ${text}`;
  const remarkText = remark === '' ? '' : ` (${remark})`;
  return `${start}${remarkText}${changes === '' ? '' : `  ⇒ ${changes}`}`;
}
