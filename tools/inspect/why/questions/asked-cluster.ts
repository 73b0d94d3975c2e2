/** The cluster at the moment of a question: which servers are up and connected, and their state. */

import type { Server } from '../../../../generated/server/role.ts';
import { type Fate, fateAt, hasEntry } from '../../run/entry-fate.ts';
import type { RunHistory } from '../../run/run-history.ts';
import type { EntryPosition } from '../../timeline/commits.ts';
import { completeSince } from '../../timeline/complete-steps.ts';
import type { Timeline } from '../../timeline/timeline.ts';

export interface AskedMoment {
  readonly timeline: Timeline;
  readonly run: RunHistory;
  readonly moment: number;
  /** The state of a server after its last step; null: the trace does not contain enough. */
  readonly stateOf: (server: string) => Server | null;
}

export class AskedCluster {
  readonly asked: AskedMoment;
  readonly servers: readonly string[];

  constructor(asked: AskedMoment) {
    this.asked = asked;
    const { timeline, moment } = asked;
    this.servers = timeline
      .actorsAt(moment)
      .map(({ id }) => id)
      .filter((id) => timeline.snapshotAt(id, moment)?.view != null);
  }

  view(server: string) {
    return this.asked.timeline.snapshotAt(server, this.asked.moment)?.view ?? null;
  }

  isRunning(server: string): boolean {
    return this.asked.timeline.isRunningAt(server, this.asked.moment);
  }

  /** True if no step of the server is missing between the moment `since` and that of the question. */
  isCompleteSince(server: string, since = this.asked.moment): boolean {
    return completeSince(this.asked.timeline, server, this.asked.moment) <= since;
  }

  /** The running servers with one of these roles, highest term first. */
  inRole(...roles: readonly string[]): readonly string[] {
    const termOf = (server: string) => this.view(server)?.currentTerm ?? 0;
    return this.servers
      .filter((server) => this.isRunning(server))
      .filter((server) => roles.includes(this.view(server)?.role.split('.')[0] ?? ''))
      .sort((one, other) => termOf(other) - termOf(one));
  }

  has(server: string, entry: EntryPosition): boolean {
    return hasEntry(this.asked.timeline, this.asked.moment, server, entry);
  }

  fateOf(entry: EntryPosition): Fate {
    return fateAt(this.asked.timeline, entry, this.asked.moment);
  }

  /** Why `from` and `to` cannot exchange messages. Null if they can. */
  obstacle(from: string, to: string): string | null {
    const { timeline, moment } = this.asked;
    if (!this.isRunning(to)) return 'is down';
    if (timeline.isPausedAt(to, moment)) return 'is paused';
    const isCut = timeline.isCutAt(moment, from, to) || timeline.isCutAt(moment, to, from);
    return isCut ? `is cut off from ${from}` : null;
  }
}
