/** The history of one server: its roles, log entries and heartbeats. */

import type { KnownView } from '../protocol/inspection.ts';
import type { Moment } from '../timeline/moment.ts';
import type { Disruption } from './leader-changes.ts';
import { LogHistory } from './log-history.ts';
import { downStatus, roleOf, type ServerStatus } from './server-status.ts';
import type { Period, RunEvent } from './what-happened.ts';

type OpenPeriod = { -readonly [Name in keyof Period]: Period[Name] };

export class ServerRecord {
  readonly server: string;
  readonly log: LogHistory;
  /** The moments at which a heartbeat without entries arrived. */
  heartbeats: number[] = [];
  /** The moments at which a message from the leader arrived, with or without entries. */
  contacts: number[] = [];
  /** The state after its last step; null: it has taken none. */
  view: KnownView | null = null;
  /**
   * When the server last heard from a leader or was leader itself. Null if neither has happened since it
   * started.
   */
  heardMs: number | null = null;
  /** The leader that it follows, or itself; null: it knows none, or is down. */
  leaderId: string | null = null;
  /** The `view` from which the server's status was last computed. */
  statusView: KnownView | null = null;
  /** True from a restart until it follows a leader or becomes one. */
  isBack = false;
  /** The start of its current campaign. Null if it is not campaigning. */
  candidacy: Disruption | null = null;
  /** The description of the server's last non-routine event. */
  lastNotableText = '';
  #periods: OpenPeriod[] = [];

  constructor(server: string) {
    this.server = server;
    this.log = new LogHistory(server);
  }

  get periods(): readonly Period[] {
    return this.#periods;
  }

  /** Takes a step. `view` is the state after it. */
  take({ event, message, number, timeMs }: Moment, view: KnownView): void {
    if (event?.type === 'Booted') {
      this.isBack = this.view !== null;
      this.heardMs = null;
    }
    // What it has heard during a gap is unknown, so its silence counts from here.
    if (event?.type === 'Gap' && this.heardMs !== null) this.heardMs = timeMs;
    this.view = view;
    if (roleOf(view.role) === 'leader') {
      this.isBack = false;
      this.heardMs = timeMs;
    }
    const isOfLeader = message?.type === 'AppendEntriesRequest' || message?.type === 'InstallSnapshotRequest';
    if (!isOfLeader || message.term !== view.currentTerm) return;
    this.isBack = false;
    this.heardMs = timeMs;
    this.contacts.push(number);
    if (message.type === 'AppendEntriesRequest' && !message.hasEntries) this.heartbeats.push(number);
  }

  /**
   * Marks the server as down from `moment` on. That may be long ago, if only the restart revealed the crash.
   */
  markDown(moment: number): void {
    const last = this.#periods.at(-1);
    if (last === undefined) return;
    last.until = moment;
    this.#periods.push({ ...last, ...downStatus, since: moment, until: null });
  }

  /** Starts a new period if this event has changed the server's status. */
  updateStatus(status: ServerStatus, event: RunEvent, nowMs: number): void {
    const { moment } = event;
    const last = this.#periods.at(-1);
    if (last !== undefined && isSame(last, status)) return;
    const { role } = status;
    if (role === 'follower') this.candidacy = null;
    else if (role !== 'leader') this.candidacy ??= { event, sinceMs: this.heardMs ?? nowMs };
    if (last !== undefined) last.until = moment;
    this.#periods.push({ ...status, since: moment, until: null });
  }

  forgetBefore(moment: number): void {
    this.#periods = this.#periods.filter(({ until }) => until === null || until > moment);
    this.heartbeats = this.heartbeats.filter((one) => one >= moment);
    this.contacts = this.contacts.filter((one) => one >= moment);
    this.log.forgetBefore(moment);
  }
}

const isSame = (one: ServerStatus, other: ServerStatus) =>
  one.role === other.role &&
  one.term === other.term &&
  one.availability === other.availability &&
  one.state === other.state;
