/** Opens what the user or the address selects. The code for a source is loaded when it is needed. */

import { errorMessage, goTo, showError, view } from '../view-state.ts';
import { openRunningCluster, simulate } from './simulation.ts';

/** The inspector's server writes its routes into the page. Undefined: it has no such route. */
export const routeOf = (name: 'watch' | 'health' | 'traces' | 'edits') =>
  document.querySelector<HTMLMetaElement>(`meta[name=${name}]`)?.content;

const traceFiles = () => import('./trace-files.ts');

export const showLive = (route: string) => import('./live.ts').then(({ openLive }) => openLive(route));

/** `step` counts from 0. */
export const startTour = (name: string, step = 0) =>
  import('./tour-list.ts').then(({ takeTour }) => takeTour(name, step)).catch(showError);

export const openFiles = (files: readonly File[]) =>
  traceFiles()
    .then(({ openTraceFiles }) => openTraceFiles(files))
    .catch(showError);

/** The parts `at=120` and `view=time` of the address select the moment and the view. */
export async function openAddress(): Promise<void> {
  const asked = new URLSearchParams(location.hash.slice(1));
  const name = asked.get('view');
  if (name === 'health' || name === 'now' || name === 'time') view.value = name;
  try {
    await openSource(asked);
    if (asked.has('at')) goTo(Number(asked.get('at')));
  } catch (error) {
    openRunningCluster();
    const reason = String(error instanceof Error ? error.message : error).replace(/\.?$/, '.');
    errorMessage.value = `Cannot open this link: ${reason} This is a simulation instead.`;
  }
}

/**
 * `#tour=figure-8`, `#run=…`, `#trace=…` or `#simulation`. The default is the traces that the server has, or
 * else the live cluster, or else a simulation that runs by itself.
 */
async function openSource(asked: URLSearchParams): Promise<void> {
  const [tour, run, trace] = [asked.get('tour'), asked.get('run'), asked.get('trace')];
  if (trace !== null) return await (await traceFiles()).openLinkedTrace(trace);
  if (run !== null) return await (await import('./share.ts')).openSharedRun(run);
  if (tour !== null) return await startTour(tour, Number(asked.get('step') ?? 1) - 1);
  if (asked.has('simulation')) return simulate(['cluster n1 n2 n3']);
  const [live, traces, health] = [routeOf('watch'), routeOf('traces'), routeOf('health')];
  if (live === undefined) return openRunningCluster();
  // A long trace is shown while it loads.
  if (traces !== undefined) return void (await traceFiles()).openServedTraces(traces).catch(showError);
  await showLive(live);
  if (health === undefined) return;
  const { followHealth } = await import('../health/health-state.ts');
  // The page may also show programs that are no servers. They have no health.
  followHealth(health, () => {
    if (!asked.has('view')) view.value = 'health';
  });
}
