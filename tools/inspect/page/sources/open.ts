/** Opens the source that the user or the URL selects. Each source's code is loaded on demand. */

import { errorMessage, goTo, showError, view } from '../view-state.ts';
import { openRunningCluster, simulate } from './open-simulation.ts';

/** The inspector's server announces its routes in <meta> tags. Undefined if it has no such route. */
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

/** The parameters `at=120` and `view=time` in the URL's fragment select the moment and the view. */
export async function openAddress(): Promise<void> {
  const parameters = new URLSearchParams(location.hash.slice(1));
  const name = parameters.get('view');
  if (name === 'health' || name === 'now' || name === 'time') view.value = name;
  try {
    await openSource(parameters);
    if (parameters.has('at')) goTo(Number(parameters.get('at')));
  } catch (error) {
    openRunningCluster();
    const reason = String(error instanceof Error ? error.message : error).replace(/\.?$/, '.');
    errorMessage.value = `Cannot open this link: ${reason} Showing a simulation instead.`;
  }
}

/**
 * `#tour=figure-8`, `#run=…`, `#trace=…` or `#simulation`. The default is the server's trace files, or else
 * the live cluster, or else a self-running simulation.
 */
async function openSource(parameters: URLSearchParams): Promise<void> {
  const [tour, run, trace] = [parameters.get('tour'), parameters.get('run'), parameters.get('trace')];
  if (trace !== null) return await (await traceFiles()).openLinkedTrace(trace);
  if (run !== null) return await (await import('./share.ts')).openSharedRun(run);
  if (tour !== null) return await startTour(tour, Number(parameters.get('step') ?? 1) - 1);
  if (parameters.has('simulation')) return simulate(['cluster n1 n2 n3']);
  const [live, traces, health] = [routeOf('watch'), routeOf('traces'), routeOf('health')];
  if (live === undefined) return openRunningCluster();
  // A long trace is shown while it loads.
  if (traces !== undefined) return void (await traceFiles()).openServedTraces(traces).catch(showError);
  await showLive(live);
  if (health === undefined) return;
  const { followHealth } = await import('../health/health-state.ts');
  const opensHealth = document.querySelector('meta[name=view][content=now]') === null;
  // Switches to Health only once a sample arrives, because other XState programs have none.
  followHealth(health, () => {
    if (opensHealth && !parameters.has('view')) view.value = 'health';
  });
}
