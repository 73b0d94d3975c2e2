/** The shown run and its layout: compact below the cluster, or at full size. */

import { computed } from '@preact/signals';
import { run } from '../run-state.ts';
import { followed } from '../time/followed-request.ts';
import { hasClients, isZoomedOut, laneIds, lanesSize, range, scale } from '../time/range.ts';
import { isNarrow } from '../use-size.ts';
import { timeline, view } from '../view-state.ts';
import { type Drawing, Frame, type Layout } from './frame.ts';

export const shownDrawing = computed<Drawing>(() => ({
  frame: new Frame(scale.value, range.value, Math.max(1, lanesSize.value.width)),
  layout: (view.value === 'time' ? fullLayout : compactLayout)(laneIds.value),
  timeline: timeline.value,
  history: run.value,
  isZoomedOut: isZoomedOut.value,
  followed: followed.value,
}));

/** The terms are labelled above the lanes, and the times below them. Phones omit the times. */
function compactLayout(servers: readonly string[]): Layout {
  const [above, usualHeight, below] = [26, 65, isNarrow.value ? 0 : 26];
  const usual = usualHeight / Math.max(5, servers.length);
  const pitch = isNarrow.value ? usual / 2 : servers.length > 10 ? usual : Math.max(11, usual);
  const end = above + servers.length * pitch;
  const client = hasClients.value && !isNarrow.value ? end : null;
  return { servers, first: above, pitch, log: 0, client, height: end + below };
}

/**
 * The distance between lanes, in pixels. A phone needs more, because it shows a server's state above its
 * lane.
 */
const pitches = { least: 66, phone: 80, most: 220 };

/** The times and the requests of clients are above the lanes, and the legend is below them. */
function fullLayout(servers: readonly string[]): Layout {
  const [above, below] = [88, 56];
  const gaps = Math.max(0, servers.length - 1);
  const least = isNarrow.value ? pitches.phone : pitches.least;
  const pitch = Math.max(
    least,
    Math.min((lanesSize.value.height - above - below) / (gaps || 1), pitches.most),
  );
  const client = hasClients.value ? above / 2 : null;
  return { servers, first: above, pitch, log: 25, client, height: above + gaps * least + below };
}
