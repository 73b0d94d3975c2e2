/**
 * The interactive timeline of the shown run, with the paths of the causal chain and of a followed request.
 */

import type { ComponentChildren } from 'preact';
import { useMemo, useRef } from 'preact/hooks';
import type { ClientRequest } from '../../run/what-happened.ts';
import { pathTo } from '../../why/path.ts';
import { isPassing } from '../time/moment-output.tsx';
import { lanesSize } from '../time/range.ts';
import { found } from '../time/search-field.tsx';
import { useMeasuring } from '../use-size.ts';
import { shownMoment } from '../view-state.ts';
import { useSettledMoment } from '../why/explained-moment.ts';
import { shownExplainer } from '../why/explanations.ts';
import { type Drawing, laneOf } from './frame.ts';
import { gestures } from './gestures.ts';
import { Lanes } from './lanes.tsx';
import { flightPath, line } from './marks.tsx';
import { shownDrawing } from './shown-drawing.ts';

export function Timeline({ children }: { readonly children: ComponentChildren }) {
  const area = useRef<HTMLElement>(null);
  useMeasuring(area, lanesSize);
  const drawing = shownDrawing.value;
  const { frame, layout, timeline, followed } = drawing;
  const moment = shownMoment.value;
  const results = frame.ticksOf(found.value).map((result) => `M${frame.of(result).toFixed(1)} 18v6`);
  return (
    <Lanes
      drawing={drawing}
      area={{ ref: area, ...gestures }}
      label="Servers over time"
      moment={moment}
      server={isPassing() ? null : (timeline.moment(moment)?.actor ?? null)}
      paths={
        <>
          {layout.log > 0 && <CausePath drawing={drawing} />}
          {followed && <path class="request-path" d={requestPath(drawing, followed)} />}
          <path class="search-marks" d={results.join('')} />
        </>
      }
    >
      {children}
    </Lanes>
  );
}

/** Draws the causal chain from its origin to the selected step, and the messages that this step sent. */
function CausePath({ drawing }: { readonly drawing: Drawing }) {
  const { frame, layout, timeline } = drawing;
  const moment = useSettledMoment();
  const explainer = shownExplainer(moment ?? shownMoment.value);
  // Memoized, because finding the path takes longer than drawing it.
  const path = useMemo(
    () => (moment === null || explainer === null ? [] : pathTo(timeline, explainer, moment)),
    [moment, explainer],
  );
  if (moment === null || moment !== shownMoment.value) return null;
  const points = path.flatMap((each) => {
    const lane = laneOf(layout, timeline.moment(each)?.actor ?? '');
    return lane === null ? [] : [frame.of(each), lane];
  });
  const sent = timeline.flights
    .seenBetween(moment, moment)
    .filter(({ sentIn, endedIn, isLost }) => sentIn === moment && endedIn !== null && !isLost);
  return (
    <g class="cause">
      <polyline points={points.join(' ')} />
      <path d={sent.map((flight) => flightPath(drawing, flight, false)).join('')} />
    </g>
  );
}

/** The SVG path of a request: from the client to the leader, on to the other logs, and back to the client. */
function requestPath(drawing: Drawing, request: ClientRequest): string {
  const { frame, layout, history, timeline } = drawing;
  const [client, lane] = [layout.client ?? layout.height, laneOf(layout, request.server) ?? 0];
  const visits = [request.arrivedIn, request.respondedIn].map((moment) =>
    moment === null ? '' : line([frame.of(moment), client], [frame.of(moment), lane]),
  );
  const copies = history.copiesOf(request).map(({ server, appendedIn }) => {
    const flights = timeline.flights.seenBetween(appendedIn, appendedIn);
    const arrived = flights.find(({ to, endedIn }) => to === server && endedIn === appendedIn);
    return arrived === undefined ? '' : flightPath(drawing, arrived, true);
  });
  return [...visits, ...copies].join('');
}
