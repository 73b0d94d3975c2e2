/** The server of the chart and of the explanation, and the moment that is explained. */

import { computed } from '@preact/signals';
import { useEffect, useState } from 'preact/hooks';
import { lastStepAt } from '../../timeline/last-step.ts';
import { run } from '../run-state.ts';
import * as state from '../view-state.ts';

const { isFollowingLive, isPlaying, shownMoment, timeline } = state;

/** If a server did nothing notable for this many moments, its last step is explained instead. */
const MAX_MOMENTS_BACK = 5_000;

/** The selected server, or that of the step if a step was selected later. */
export const explainedActor = computed(() => {
  const actor = timeline.value.moment(lastStepAt(timeline.value, shownMoment.value))?.actor ?? null;
  // During playback and in a live cluster, the acting server changes too quickly to follow.
  const acting = state.isMoving.value && !state.isProgram(actor) ? state.liveLeader.value : actor;
  const isKnown = (id: string | null) => state.rootActors.value.some((known) => known.id === id);
  return [state.explainedServer.value, acting].find(isKnown) ?? state.actorInView.value;
});

/**
 * The moment to explain. If the given one is a step of another server than the explained one, this is the
 * explained server's last non-routine step instead.
 */
export function explainedMoment(moment: number): number {
  const at = lastStepAt(timeline.value, moment);
  const actor = timeline.value.moment(at)?.actor ?? null;
  const server = explainedActor.value;
  return actor === null || server === null || actor === server ? at : notableStep(server, at);
}

/** The server's last non-routine step. */
export function notableStep(server: string, moment: number): number {
  const { first } = timeline.value;
  for (let earlier = moment; earlier >= Math.max(first, moment - MAX_MOMENTS_BACK); earlier -= 1) {
    const event = run.value.eventAt(earlier);
    if (event?.server === server && event.weight !== 'routine') return earlier;
  }
  const last = timeline.value.lastChangeAt(server, moment);
  return last < first ? moment : last;
}

const DEBOUNCE_MS = 90;

/** The selected moment, debounced. Null while the selection advances by itself. */
export function useSettledMoment(): number | null {
  const moment = shownMoment.value;
  // A Raft cluster never comes to rest, however long it pauses between two steps. Another program does.
  const isMoving = isPlaying.value || (isFollowingLive.value && !state.isProgram(explainedActor.value));
  const [settled, setSettled] = useState<number | null>(moment);
  useEffect(() => {
    if (isMoving) return setSettled(null);
    const timer = setTimeout(() => setSettled(moment), DEBOUNCE_MS);
    return () => clearTimeout(timer);
  }, [moment, isMoving]);
  return isMoving ? null : settled;
}
