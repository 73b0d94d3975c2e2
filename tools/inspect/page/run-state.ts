/** What happened in the shown run. The first view does not need it, so it is loaded after the servers. */

import { computed } from '@preact/signals';
import { RunHistory } from '../run/run-history.ts';
import type { Timeline } from '../timeline/timeline.ts';
import type { Source } from './sources/source.ts';
import { openedTimeline, source, timeline, timelineVersion } from './view-state.ts';

const history = computed(() => new RunHistory(openedTimeline.value));

/** Like the timeline, it grows in place. A component that reads `value` renders again with every change. */
export const run = {
  get value(): RunHistory {
    timelineVersion.value;
    history.value.update();
    return history.value;
  },
};

export interface ShownRun {
  readonly timeline: Timeline;
  readonly run: RunHistory;
  readonly source: Source | null;
}

export const shownRun = (): ShownRun => ({ timeline: timeline.value, run: run.value, source: source.value });
