/**
 * What happened in a run, derived from its timeline. Points in time are moment numbers: see `Moment`.
 * `update` consumes the new moments, and all other methods only read. Lists are chronological and grow in
 * place, so components cannot detect a change by identity.
 */

import { visibleText } from '../../../runtime/base/visible-text.ts';
import type { EntryPosition } from '../timeline/commits.ts';
import type { Flight } from '../timeline/flights.ts';
import type { Moment } from '../timeline/moment.ts';
import { activePaths, type Snapshot } from '../timeline/moment.ts';
import type { Timeline } from '../timeline/timeline.ts';
import { columnsOf } from './columns.ts';
import { searchedText } from './command-contents.ts';
import type { LogHistory } from './log-history.ts';
import { RunRecorder } from './run-recorder.ts';
import type {
  ClientRequest,
  Columns,
  CutOff,
  DrawnMessage,
  LeaderChange,
  Leadership,
  LoggedEntry,
  MessageKind,
  Period,
  RunEvent,
  Weight,
} from './what-happened.ts';

type OwnRequestState = Pick<ClientRequest, 'server' | 'text' | 'respondedIn'>;

export class RunHistory {
  readonly #timeline: Timeline;
  readonly #recorder: RunRecorder;
  /** The description of each moment, from the moment `#first` on. */
  #events: RunEvent[] = [];
  #first = 0;

  constructor(timeline: Timeline) {
    this.#timeline = timeline;
    this.#recorder = new RunRecorder(timeline);
  }

  /** Takes the moments that the timeline got since the last call. */
  update(): void {
    const { first, last } = this.#timeline;
    if (first > this.#first) this.#forgetBefore(first);
    for (let number = this.#first + this.#events.length; number <= last; number += 1)
      this.#events.push(this.#recorder.take(this.#timeline.moment(number) as Moment));
  }

  /** The time of a moment, in milliseconds. It never decreases. */
  timeAt(moment: number): number {
    return this.#recorder.clock.timeAt(moment);
  }

  periodsOf(server: string): readonly Period[] {
    return this.#recorder.servers.get(server)?.periods ?? [];
  }

  /** In append order, including entries that were removed later. */
  entriesOf(server: string): readonly LoggedEntry[] {
    return this.#recorder.servers.get(server)?.log.all ?? [];
  }

  /** The last `count` entries of the log at that moment, oldest first. */
  logAt(server: string, moment: number, count: number): readonly LoggedEntry[] {
    return this.#recorder.servers.get(server)?.log.lastAt(moment, count) ?? [];
  }

  /** The entry as it appears in this server's log. Null if the server never had it. */
  entryOf(server: string, { index, term }: EntryPosition): LoggedEntry | null {
    return this.#recorder.servers.get(server)?.log.find(index, term) ?? null;
  }

  /** The moment at which a leader committed the entry, or null. Other servers learn of the commit later. */
  commitOf(entry: EntryPosition & Partial<Pick<LoggedEntry, 'appendedIn'>>): number | null {
    return this.#timeline.commits.momentOf(entry, entry.appendedIn);
  }

  /** The moments at which the server received a heartbeat without entries. */
  heartbeatsOf(server: string): readonly number[] {
    return this.#recorder.servers.get(server)?.heartbeats ?? [];
  }

  /** The moments at which a message from the leader arrived, with or without entries. */
  contactsOf(server: string): readonly number[] {
    return this.#recorder.servers.get(server)?.contacts ?? [];
  }

  get requests(): readonly ClientRequest[] {
    return this.#recorder.requests.all;
  }

  /** The last request of the inspector's own client at this moment, with its response if it has one then. */
  ownRequestAt(moment: number): OwnRequestState | null {
    const request = this.#recorder.requests.own.findLast(({ sentIn }) => sentIn <= moment);
    if (request === undefined) return null;
    const { sent, response } = request;
    if (response === null || response.moment > moment) return { ...sent, respondedIn: null };
    return { server: sent.server, text: response.text, respondedIn: response.moment };
  }

  get leaderships(): readonly Leadership[] {
    return this.#recorder.leaderships.all;
  }

  /** The most recently elected of the servers that are leader at this moment, or null. */
  leaderAt(moment: number): Leadership | null {
    return (
      this.leaderships.findLast(({ since, until }) => since <= moment && (until ?? Infinity) > moment) ?? null
    );
  }

  get cutOffs(): readonly CutOff[] {
    return this.#recorder.cutOffs.all;
  }

  /** Why and how the leader changed. The last change has no `result` until a new leader is elected. */
  get leaderChanges(): readonly LeaderChange[] {
    return this.#recorder.leaderChanges.upTo(this.timeAt(this.#timeline.last));
  }

  /** The messages that were in flight at any time from `first` to `last`. */
  messagesBetween(first: number, last: number): readonly DrawnMessage[] {
    const { servers } = this.#recorder;
    return this.#timeline.flights
      .seenBetween(first, last)
      .map((flight) => drawnMessage(flight, servers.get(flight.from)?.log ?? null));
  }

  eventAt(moment: number): RunEvent | null {
    return this.#events[moment - this.#first] ?? null;
  }

  /** The events from `first` to `last` with at least this weight. */
  eventsBetween(first: number, last: number, weight: Weight = 'routine'): readonly RunEvent[] {
    const [from, to] = [Math.max(0, first - this.#first), Math.max(0, last + 1 - this.#first)];
    if (weight === 'routine') return this.#events.slice(from, to);
    const events: RunEvent[] = [];
    for (let position = from; position < Math.min(to, this.#events.length); position += 1) {
      const event = this.#events[position] as RunEvent;
      if (event.weight === 'headline' || event.weight === weight) events.push(event);
    }
    return events;
  }

  /**
   * Searches the event descriptions, for example for 'x=1', 'n4 votes', 'term 4' or 'AppendEntriesRequest'.
   */
  find(text: string): readonly number[] {
    return findMoments(text, this.#events, this.#timeline);
  }

  /** The entry of a request in each server's log, in the order in which they appended it. */
  copiesOf({ index, term }: ClientRequest): readonly LoggedEntry[] {
    if (index === null || term === null) return [];
    const copies = [...this.#recorder.servers.values()].flatMap(({ log }) => log.find(index, term) ?? []);
    return copies.sort((one, other) => one.appendedIn - other.appendedIn);
  }

  /**
   * Aggregates the run into columns. Column `c` covers the moments from edges[c] to edges[c + 1] - 1. The
   * edges must not decrease.
   */
  columnsOf(edges: ArrayLike<number>): Columns {
    return columnsOf(edges, this.#recorder.servers.values(), this.requests);
  }

  #forgetBefore(moment: number): void {
    this.#events = this.#events.slice(moment - this.#first);
    this.#first = moment;
    this.#recorder.forgetBefore(moment);
  }
}

/**
 * The moments whose description, event type or commands contain all words of `text`. "term 4" counts as one
 * word. Numbers match as a whole: "x=1" does not find x=12. The name of a state also finds the steps that
 * enter it.
 */
function findMoments(text: string, events: readonly RunEvent[], timeline: Timeline): readonly number[] {
  const patterns = (visibleText(text).match(/term \d+|\S+/gi) ?? []).map(patternOf);
  if (patterns.length === 0) return [];
  const found: number[] = [];
  for (const event of events) {
    const moment = timeline.moment(event.moment) as Moment;
    const texts = [event.text, moment.event?.type ?? '', searchedText(moment)];
    const isFound = patterns.every((pattern) => texts.some((one) => pattern.test(one)));
    if (isFound || entersState(timeline, event.moment, text)) found.push(event.moment);
  }
  return found;
}

/** `name` is the path of a state, or its last part. */
function entersState(timeline: Timeline, number: number, name: string): boolean {
  const { actor = null, snapshot = null } = timeline.moment(number) ?? {};
  const isIn = (one: Snapshot | null) =>
    one !== null && activePaths(one.value).some((path) => `.${path}`.endsWith(`.${name}`));
  return actor !== null && isIn(snapshot) && !isIn(timeline.snapshotAt(actor, number - 1));
}

function patternOf(word: string): RegExp {
  const escaped = word.replaceAll(/[.*+?^${}()|[\]\\]/g, '\\$&');
  return new RegExp(`${/^\d/.test(word) ? '\\b' : ''}${escaped}${/\d$/.test(word) ? '(?!\\d)' : ''}`, 'i');
}

const kinds: Readonly<Record<string, MessageKind>> = {
  PreVote: 'preVote',
  RequestVote: 'vote',
  AppendEntries: 'heartbeat',
  InstallSnapshot: 'snapshot',
  TimeoutNow: 'transfer',
};

/** The maximum number of entries that are listed for a message. */
const MAX_ENTRIES = 20;

/** `log` is the log of the sender; null: unknown. */
function drawnMessage(flight: Flight, log: LogHistory | null): DrawnMessage {
  const { message } = flight;
  const kind = kinds[message.type.replace(/Request$|Response$/, '')] ?? 'other';
  return {
    flight,
    kind: message.hasEntries ? 'entries' : kind,
    isResponse: message.type.endsWith('Response'),
    isRejection: message.isRejection,
    entries: entryTexts(flight, log),
  };
}

function entryTexts({ entries, sentIn, endedIn }: Flight, log: LogHistory | null): readonly string[] {
  if (entries === null) return [];
  const moment = sentIn ?? endedIn ?? 0;
  const count = Math.min(MAX_ENTRIES, entries.last - entries.first + 1);
  return Array.from(
    { length: count },
    (_, position) => log?.at(entries.first + position, moment)?.text ?? '?',
  );
}
