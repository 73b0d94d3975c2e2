/** The source of the timeline. */

import type { Playground } from '../../playground/playground.ts';
import type { Tour } from '../../playground/tours.ts';
import type { Timeline } from '../../timeline/timeline.ts';
import type { Explainer } from '../../why/explainer.ts';
import type { RuleSource } from '../../why/rule-source.ts';
import { marked } from '../controls/marked.ts';
import * as state from '../view-state.ts';

/** A spec that --watch has compiled after the inspector was built. */
export interface EditedSpec {
  readonly Playground: typeof Playground;
  readonly Explainer: typeof Explainer;
  /** SVG, by path. */
  readonly diagrams: Readonly<Record<string, string>>;
  readonly rules: ReadonlyMap<string, RuleSource>;
}

export interface Source {
  readonly kind: 'live' | 'trace' | 'simulation' | 'tour';
  /** Shown in the top bar. Absent if the kind of source says enough. */
  readonly title?: string;
  /** The simulated cluster. Null: the source is a trace or a live cluster. */
  readonly playground: Playground | null;
  readonly tour?: Tour | undefined;
  /** True if this run was forked from the one shown before it, and so has the same servers. */
  readonly isFork?: boolean;
  /** Absent if the run uses the spec with which the inspector was built. */
  readonly spec?: EditedSpec | undefined;
  /** For a trace in an old format: a notice about what it lacks. */
  readonly formatNotice?: string | null;
  stop?(): void;
}

/** Stops the previous source, and shows this one at the moment `from`. */
export function showSource(source: Source, timeline: Timeline, from = timeline.last): void {
  state.source.value?.stop?.();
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
