/** The source of the timeline. */

import type { Playground } from '../../playground/playground.ts';
import type { Tour } from '../../playground/tours.ts';
import type { Timeline } from '../../timeline/timeline.ts';
import type { Explainer } from '../../why/explainer.ts';
import { marked } from '../controls/marked.ts';
import * as state from '../view-state.ts';

export interface Source {
  readonly kind: 'live' | 'trace' | 'simulation' | 'tour';
  /** Absent: the kind says enough. */
  readonly title?: string;
  /** The simulated cluster. Null: the source is a trace or a live cluster. */
  readonly playground: Playground | null;
  readonly tour?: Tour | undefined;
  /** True: it continues the run that was shown before it, with the same servers. */
  readonly isFork?: boolean;
  /** The explainer of an edited specification; absent for the one of the page. */
  readonly Explainer?: typeof Explainer | undefined;
  /** Says which information a trace in an old format has. */
  readonly unsaid?: string | null;
  stop?(): void;
}

/** Stops the previous source, and shows this one at the moment `from`. */
export function showSource(source: Source, timeline: Timeline, from = timeline.last): void {
  state.source.value?.stop?.();
  state.showView(source.kind !== 'live' && state.view.value === 'health' ? 'now' : state.view.value);
  // The servers of another run may have the same names.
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
