/** Tracks leader changes: what happened to the old leader, and how long the cluster had none. */

import type { RunClock } from './run-clock.ts';
import type { LeaderChange, Leadership, RunEvent } from './what-happened.ts';

/** An event that may end a leadership. */
export interface Disruption {
  readonly event: RunEvent;
  /** When the cluster lost its leader. Null if the leader stays in place until the next election. */
  readonly sinceMs: number | null;
}

export class LeaderChanges {
  #all: LeaderChange[] = [];
  /** By leader: the first disruption that has not been resolved. */
  readonly #disruptions = new Map<string, Disruption>();
  /** The leadership with the highest term so far. */
  #newest: Leadership | null = null;

  /**
   * All leader changes so far. If the cluster has lost its leader and has no new one, the last change has no
   * result, and lasts until `nowMs`, the time of the newest moment.
   */
  upTo(nowMs: number): readonly LeaderChange[] {
    const disruption = this.#disruptions.get(this.#newest?.leader ?? '');
    if (disruption === undefined || disruption.sinceMs === null) return this.#all;
    const open = {
      cause: disruption.event,
      since: disruption.event.moment,
      result: null,
      withoutLeaderMs: nowMs - disruption.sinceMs,
    };
    return [...this.#all, open];
  }

  disruption(leader: string, event: RunEvent, sinceMs: number | null): void {
    if (!this.#disruptions.has(leader)) this.#disruptions.set(leader, { event, sinceMs });
  }

  /** Forgets the server's disruption, because it has resumed or is connected again. */
  recover(server: string): void {
    this.#disruptions.delete(server);
  }

  /** Records a new leader. `candidacy` is the start of its election, or null if that is unknown. */
  lead(leadership: Leadership, result: RunEvent, candidacy: Disruption | null, clock: RunClock): void {
    const old = this.#newest;
    if (old !== null && leadership.term <= old.term) return;
    this.#newest = leadership;
    const nowMs = clock.timeAt(result.moment);
    const disruption = this.#disruptions.get(old?.leader ?? '');
    const cause = (disruption ?? candidacy)?.event ?? result;
    const sinceMs = disruption?.sinceMs ?? candidacy?.sinceMs ?? nowMs;
    this.#disruptions.clear();
    if (old === null) return;
    const since = Math.min(cause.moment, candidacy?.event.moment ?? Infinity);
    this.#all.push({ cause, since, result, withoutLeaderMs: Math.max(0, nowMs - sinceMs) });
  }

  forgetBefore(moment: number): void {
    this.#all = this.#all.filter(({ result }) => result === null || result.moment >= moment);
  }
}

type OpenLeadership = { -readonly [Name in keyof Leadership]: Leadership[Name] };

/** The periods in which each server was leader. Two may overlap, in different terms. */
export class Leaderships {
  #all: OpenLeadership[] = [];
  /** The ongoing periods, by leader. */
  readonly #open = new Map<string, OpenLeadership>();

  /** Sorted by start. */
  get all(): readonly Leadership[] {
    return this.#all;
  }

  /** The server's ongoing leadership, or null if it is not a leader. */
  of(server: string): Leadership | null {
    return this.#open.get(server) ?? null;
  }

  /**
   * `term` is the term in which the server is leader after `moment`, or null if it is not. Returns the
   * leadership if it has just begun.
   */
  follow(server: string, term: number | null, moment: number): Leadership | null {
    const open = this.#open.get(server);
    if ((open?.term ?? null) === term) return null;
    if (open !== undefined) open.until = moment;
    this.#open.delete(server);
    if (term === null) return null;
    const leadership: OpenLeadership = { leader: server, term, since: moment, until: null };
    this.#all.push(leadership);
    this.#open.set(server, leadership);
    return leadership;
  }

  forgetBefore(moment: number): void {
    this.#all = this.#all.filter(({ until }) => until === null || until > moment);
  }
}
