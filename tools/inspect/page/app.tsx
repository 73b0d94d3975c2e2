/**
 * The layout of the inspector. Two views show the same point of the run, the selected moment (see `Moment`):
 * "Now" is the cluster at that moment, with the timeline below it; "Time" is the timeline at full size. Both
 * include the chart and the explanation.
 */

import './layout.css';
import { useErrorBoundary } from 'preact/hooks';
import { visibleLines } from '../../../runtime/base/visible-text.ts';
import { CloseButton, setting } from './button.tsx';
import { lazyComponent } from './lazy-component.tsx';
import { ActionBar, NowView } from './now/now-view.tsx';
import { routeOf } from './sources/open.ts';
import { TopBar } from './top-bar.tsx';
import { errorMessage, isOtherProgram, openedTimeline, source, timeline, view } from './view-state.ts';

/** Loaded after the cluster is shown. */
const ChartSection = lazyComponent(async () => (await import('./chart/chart-section.tsx')).ChartSection);
const EditBar = lazyComponent(async () => (await import('./watch/edit-bar.tsx')).EditBar);
const HealthView = lazyComponent(async () => (await import('./health/health-view.tsx')).HealthView);
const Help = lazyComponent(async () => (await import('./help.tsx')).Help);
const Nothing = lazyComponent(async () => (await import('./nothing.tsx')).Nothing);
const ProgramView = lazyComponent(async () => (await import('./program/program-view.tsx')).ProgramView);
const TimeView = lazyComponent(async () => (await import('./time/time-view.tsx')).TimeView);
const TourBar = lazyComponent(async () => (await import('./tours/tour-bar.tsx')).TourBar, TourPlaceholder);
const WhySection = lazyComponent(async () => (await import('./why/why-section.tsx')).WhySection);

export function App() {
  const edits = routeOf('edits');
  return (
    <>
      <TopBar />
      {errorMessage.value !== null && (
        <p class="error-message heading" role="alert">
          <span>{visibleLines(errorMessage.value)}</span>
          <CloseButton label="Close" onClick={setting(errorMessage, null)} />
        </p>
      )}
      {edits !== undefined && <EditBar route={edits} />}
      <Run key={openedTimeline.value} />
      <Help />
    </>
  );
}

/** Reserves space for the caption, so that the servers do not shift when it appears. */
function TourPlaceholder() {
  const { tour, playground } = source.value ?? {};
  return tour !== undefined || playground?.options.hasClient === true ? <div class="tour-place" /> : null;
}

/** The view of one run. A damaged trace may have any value in any field, and must not end the whole page. */
function Run() {
  const [error] = useErrorBoundary();
  if (error !== undefined)
    return (
      <main class="nothing">
        <h2>This run cannot be shown</h2>
        <p>{`${error}. If it is a trace, check it with raftchart validate-trace.`}</p>
      </main>
    );
  return <RunView />;
}

function RunView() {
  if (view.value === 'health') return <HealthView />;
  if (timeline.value.isEmpty) return <Nothing />;
  return view.value === 'now' ? <Now /> : <Time />;
}

function Now() {
  return (
    <div class="run now">
      <div class="stage">
        <TourBar />
        {isOtherProgram.value ? <ProgramView /> : <NowView />}
      </div>
      <aside aria-label="Explanation">
        <ChartSection />
        <WhySection />
      </aside>
      <TimeView isStrip={true} />
    </div>
  );
}

function Time() {
  return (
    <div class="run time">
      <TourBar />
      <TimeView isStrip={false} />
      <aside aria-label="Explanation">
        <ActionBar />
        <WhySection />
        <ChartSection />
      </aside>
    </div>
  );
}
