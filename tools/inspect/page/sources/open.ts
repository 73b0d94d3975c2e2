/** Opens the source that the user or the URL selects. Each source's code is loaded on demand. */

import { chosenActor, errorMessage, goTo, showError, view } from '../view-state.ts';
import { openRunningCluster, simulate } from './open-simulation.ts';

/** The inspector's server announces its routes in <meta> tags. Undefined if it has no such route. */
export const routeOf = (name: 'watch' | 'health' | 'traces' | 'edits') =>
  document.querySelector<HTMLMetaElement>(`meta[name=${name}]`)?.content;

const traceFiles = () => import('./trace-files.ts');

/** `onHealth` is called when the first sample arrives. Other XState programs have none. */
export async function showLive(route: string, onHealth = () => {}): Promise<void> {
  (await import('./live.ts')).openLive(route);
  const health = routeOf('health');
  if (health !== undefined) (await import('../health/health-state.ts')).followHealth(health, onHealth);
}

/** `step` counts from 0. */
const openTour = async (name: string, step: number) => (await import('./tour-list.ts')).takeTour(name, step);

export const startTour = (name: string, step = 0) => openTour(name, step).catch(showError);

export const openFiles = (files: readonly File[]) =>
  traceFiles()
    .then(({ openTraceFiles }) => openTraceFiles(files))
    .catch(showError);

/** The parameters `at=120`, `server=n2` and `view=time` in the URL's fragment select what is shown. */
export async function openAddress(): Promise<void> {
  const { href, hash } = location;
  const parameters = new URLSearchParams(hash.slice(1));
  const name = parameters.get('view');
  if (name === 'health' || name === 'now' || name === 'time') view.value = name;
  try {
    const at = integerIn(parameters, 'at');
    await openSource(parameters);
    // Opening a source has cleared the fragment.
    history.replaceState(null, '', href);
    if (at !== null) goTo(at);
    if (parameters.has('server')) chosenActor.value = parameters.get('server');
  } catch (error) {
    openRunningCluster();
    const reason = String(error instanceof Error ? error.message : error).replace(/\.?$/, '.');
    errorMessage.value = `Cannot open this link: ${reason} Showing a simulation instead.`;
  }
}

/** Null if the parameter is absent. */
function integerIn(parameters: URLSearchParams, name: string): number | null {
  const text = parameters.get(name);
  if (text !== null && !/^-?\d+$/.test(text))
    throw new Error(`${name} must be a whole number, not "${text}".`);
  return text === null ? null : Number(text);
}

/**
 * `#tour=figure-8`, `#run=…`, `#trace=…` or `#simulation`. The default is the server's trace files, or else
 * the live cluster, or else a self-running simulation.
 */
async function openSource(parameters: URLSearchParams): Promise<void> {
  const [tour, run, linked] = [parameters.get('tour'), parameters.get('run'), parameters.getAll('trace')];
  if (linked.length > 0) return await (await traceFiles()).openLinkedTrace(linked);
  if (run !== null) return await (await import('./share.ts')).openSharedRun(run);
  if (tour !== null) return await openTour(tour, (integerIn(parameters, 'step') ?? 1) - 1);
  if (parameters.has('simulation')) return simulate(['cluster n1 n2 n3']);
  const [live, traces] = [routeOf('watch'), routeOf('traces')];
  if (live === undefined) return openRunningCluster();
  // A long trace is shown while it loads.
  if (traces !== undefined) return void (await traceFiles()).openServedTraces(traces).catch(showError);
  const opensHealth = document.querySelector('meta[name=view][content=now]') === null;
  await showLive(live, () => {
    if (opensHealth && !parameters.has('view')) view.value = 'health';
  });
}
