/** The timeline: a compact strip below the cluster, or the full page in the Time view. */

import './time.css';
import { Button, setting } from '../button.tsx';
import { Captions, Requests } from '../lanes/captions.tsx';
import { shownDrawing } from '../lanes/shown-drawing.ts';
import { Timeline } from '../lanes/timeline.tsx';
import { Leaderships, WholeRun } from '../lanes/whole-run.tsx';
import { ShownMoment } from './moment-output.tsx';
import { Player } from './player.tsx';
import { hasClients, isIdleTimeFolded, isWholeRunShown, isZoomedOut, toggleWholeRun } from './range.ts';
import { RunSummary } from './run-summary.tsx';
import { SearchField } from './search-field.tsx';
import { StateEdge } from './state-edge.tsx';
import { ViewEdge } from './view-edge.tsx';

export const TimeView = ({ isStrip }: { readonly isStrip: boolean }) => (isStrip ? <Strip /> : <FullSize />);

/** The captions, the lanes, and the overview of the whole run. */
const Strip = () => (
  <section class="time-view strip" aria-label="Timeline">
    <ViewEdge isStrip={true} />
    <Player />
    <ShownMoment />
    <Timeline>
      <Leaderships frame={shownDrawing.value.frame} />
      <Captions />
    </Timeline>
    <WholeRun />
  </section>
);

const legends = {
  near: 'Ticks: heartbeats. Dotted: in the log, not committed yet. Dashed: rejected. Grey: idle time, folded.',
  far: 'Bars: entries added to the log. Ticks: heartbeats arrive.',
};

/** The whole run, the lanes, and the state of each server beside its lane. */
const FullSize = () => (
  <>
    <section class="time-view full" aria-label="Timeline">
      <ViewEdge isStrip={false} />
      <Player />
      <div class="scale-tools row">
        <Button
          aria-pressed={isWholeRunShown.value}
          title="Zoom out to the whole run, or back to the selected moment (0)"
          onClick={toggleWholeRun}
        >
          Whole run
        </Button>
        <label class="row">
          <input
            type="checkbox"
            checked={isIdleTimeFolded.value}
            onChange={setting(isIdleTimeFolded, !isIdleTimeFolded.value)}
          />
          Fold idle time
        </label>
      </div>
      <WholeRun />
      <SearchField />
      <ShownMoment />
      <div class="time-main">
        <Timeline>
          <Requests />
          {hasClients.value && (
            <small class="lanes-legend">{isZoomedOut.value ? legends.far : legends.near}</small>
          )}
        </Timeline>
        <StateEdge />
      </div>
    </section>
    <RunSummary />
  </>
);
