/** The history of the shown run. The first render does not need it, so it is loaded after the servers. */

import { computed } from '@preact/signals';
import { RunHistory } from '../run/run-history.ts';
import { openedTimeline, timelineVersion } from './view-state.ts';

const history = computed(() => new RunHistory(openedTimeline.value));

/**
 * The history grows in place, like the timeline. A component that reads `value` re-renders on every change.
 */
export const run = {
  get value(): RunHistory {
    timelineVersion.value;
    history.value.update();
    return history.value;
  },
};
