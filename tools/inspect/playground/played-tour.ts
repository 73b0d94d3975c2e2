/** Plays a tour, and finds for each step the moment that its caption describes. */

import type { Target } from '../../verification/scenario/guide.ts';
import type { RunHistory } from '../run/run-history.ts';
import { lastStepAt } from '../timeline/last-step.ts';
import type { Timeline } from '../timeline/timeline.ts';
import type { Playground } from './playground.ts';
import type { Tour } from './tours.ts';

/** A tour step with a caption, after its commands have run. All numbers are moment numbers: see `Moment`. */
export interface PlayedStep {
  readonly caption: string;
  /** The last moment before the step. */
  readonly begin: number;
  readonly end: number;
  /** The last moment before its `point at` line. Null if no command precedes that line. */
  readonly shown: number | null;
  readonly targets: readonly Target[];
}

/** Returns the steps that have a caption. The playground must be feeding `timeline`. */
export function playTour({ steps }: Tour, playground: Playground, timeline: Timeline): readonly PlayedStep[] {
  const played: PlayedStep[] = [];
  for (const { caption, commands, targets, shownAfter } of steps) {
    const begin = timeline.last;
    if (caption !== '') playground.addStory(caption);
    for (const command of commands.slice(0, shownAfter ?? 0)) playground.perform(command);
    const shown = shownAfter === null ? null : timeline.last;
    for (const command of commands.slice(shownAfter ?? 0)) playground.perform(command);
    if (caption !== '') played.push({ caption, begin, shown, end: timeline.last, targets });
  }
  return played;
}

/**
 * The moment to show with a tour step's caption. In order of preference: the one at its `point at` line, the
 * election that it points at, or its last non-routine moment, preferably of a server that it points at.
 */
export function shownMomentOf(step: PlayedStep, timeline: Timeline, run: RunHistory): number {
  const { begin, shown, end, targets } = step;
  if (shown !== null) return lastStepAt(timeline, shown);
  const pointed = serversIn(targets);
  const moments = Array.from({ length: end - begin }, (_, count) => end - count);
  const stories = moments.filter(
    (moment) => timeline.moment(moment)?.note?.kind !== 'story' && run.eventAt(moment)?.weight !== 'routine',
  );
  return (
    electionIn(step, run) ??
    stories.find((moment) => pointed.includes(serverAt(timeline, moment) ?? '')) ??
    stories[0] ??
    moments.find((moment) => isCommit(timeline, moment)) ??
    end
  );
}

/**
 * The server that this moment is about. For a caption or a command, it is the server of the last step before.
 * Null if the moment is not about a server.
 */
export function serverAt(timeline: Timeline, moment: number): string | null {
  const { actor = null, note = null } = timeline.moment(lastStepAt(timeline, moment)) ?? {};
  return actor ?? (note !== null && 'server' in note ? note.server : null);
}

export const serversIn = (targets: readonly Target[]): readonly string[] =>
  targets.flatMap((target) => {
    if (target.kind === 'link') return [target.from, target.to];
    return 'server' in target ? [target.server] : [];
  });

function electionIn({ begin, end, targets }: PlayedStep, run: RunHistory): number | null {
  const leaders = targets.flatMap((target) => (target.kind === 'election' ? [target.server] : []));
  const found = run.leaderships.find(
    ({ leader, since }) => leaders.includes(leader) && since > begin && since <= end,
  );
  return found?.since ?? null;
}

/** True if a server's commit index advances at this moment. */
function isCommit(timeline: Timeline, moment: number): boolean {
  const actor = timeline.moment(moment)?.actor ?? null;
  const commitIndexAt = (at: number) =>
    actor === null ? 0 : (timeline.snapshotAt(actor, at)?.view?.commitIndex ?? 0);
  return commitIndexAt(moment) > commitIndexAt(moment - 1);
}
