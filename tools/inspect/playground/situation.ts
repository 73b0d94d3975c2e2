/** Determines the current leader, and whether a majority of the servers is connected. */

import { majority } from '../../../spec/rules/quorum.ts';
import type { NodeId } from '../../../spec/vocabulary.ts';
import type { RunHistory } from '../run/run-history.ts';
import type { Timeline } from '../timeline/timeline.ts';

export interface Situation {
  readonly servers: readonly string[];
  /** The servers that are up and not paused. */
  readonly running: readonly string[];
  readonly quorum: number;
  /** The running leader with the highest term, or null. */
  readonly leader: string | null;
  /** The most recent leader, even if it no longer leads. */
  readonly lastLeader: string | null;
  /** The leader, and the servers that are connected to it in both directions. */
  readonly reached: readonly string[];
  readonly isMajorityConnected: boolean;
  readonly isAnyLinkCut: boolean;
}

/** Assumes that all servers are voters. */
export function situationAt(timeline: Timeline, run: RunHistory, moment: number): Situation {
  const servers: readonly string[] = timeline.actorsAt(moment).map(({ id }) => id);
  const running = servers.filter((id) => timeline.availabilityAt(id, moment) === 'up');
  const isCut = (one: string, other: string) =>
    timeline.isCutAt(moment, one, other) || timeline.isCutAt(moment, other, one);
  const reachedFrom = (id: string) => running.filter((other) => other === id || !isCut(id, other));
  const quorum = majority(servers as readonly NodeId[]);
  const leaderships = run.leaderships.filter(({ since }) => since <= moment);
  const newest = leaderships
    .filter(({ leader, until }) => (until === null || until > moment) && running.includes(leader))
    .reduce<(typeof leaderships)[number] | null>(
      (best, one) => (best === null || one.term > best.term ? one : best),
      null,
    );
  const leader = newest?.leader ?? null;
  return {
    servers,
    running,
    quorum,
    leader,
    lastLeader: leaderships.at(-1)?.leader ?? null,
    reached: leader === null ? [] : reachedFrom(leader),
    isMajorityConnected: running.some((id) => reachedFrom(id).length >= quorum),
    isAnyLinkCut: servers.some((one) => servers.some((other) => isCut(one, other))),
  };
}
