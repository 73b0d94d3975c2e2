/** Changes the source of the timeline. */

import type { Timeline } from '../../timeline/timeline.ts';
import { marked } from '../controls/marked.ts';
import * as state from '../view-state.ts';

/** Stops the previous source, and shows this one at the moment `from`. */
export function showSource(source: state.Source, timeline: Timeline, from = timeline.last): void {
  state.source.value?.stop?.();
  // A reload must not return to the previous source.
  history.replaceState(null, '', location.pathname + location.search);
  if (source.kind !== 'live' && state.view.value === 'health') state.view.value = 'now';
  // Clears the selection, which would otherwise carry over to an unrelated server of the same name.
  if (source.isFork !== true) {
    state.chosenActor.value = null;
    marked.value = [];
  }
  state.source.value = source;
  state.openedTimeline.value = timeline;
  state.errorMessage.value = null;
  state.isPlaying.value = false;
  state.timelineVersion.value += 1;
  state.goTo(from);
}
