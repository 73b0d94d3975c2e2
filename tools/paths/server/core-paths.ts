/**
 * Short paths to the transitions in the graphs of the model-based tests, for the random search and for single
 * tests. They are derived on the generated core, because XState takes more than ten times as long.
 */

import { delays } from '../../../generated/delays.ts';
import type { Server, StepEffects, Timeout } from '../../../generated/server/role.ts';
import { start, step } from '../../../generated/server/step.ts';
import {
  type BootImage,
  bootServerState,
  copyServerState,
  type ServerEvent,
} from '../../../generated/vocabulary.ts';
import { numberInAll } from '../../lib/chart/all-branches.ts';
import { recordEffectCalls } from '../../lib/chart/effect-call.ts';
import { admissionTo } from '../test-model.ts';
import { mainGraphs } from './graphs.ts';
import type { ServerGraph } from './sampled-events.ts';

export interface CoreStep {
  /** The role before the step. */
  readonly role: string;
  readonly event: ServerEvent | Timeout;
}

/** The steps from the start of a server, by the transition that the last one takes (all-branches.ts). */
export type CorePaths = ReadonlyMap<number, readonly CoreStep[]>;

/** Of the steps that take the same transitions from one role, only this many are continued in a graph. */
const MAX_ALIKE = 2;

const timeouts = Object.keys(delays.server).map((timer) => ({ type: 'Timeout', timer }));

/** A path with its start. It has no steps if the transition is taken at boot. */
export interface Route {
  readonly graph: ServerGraph;
  readonly image: BootImage;
  readonly steps: readonly CoreStep[];
}

const shortRoutes = new Map<number, Route>();
const rareRoutes = new Map<number, Route>();
const unexhausted = [...mainGraphs];

/** The first call takes seconds. */
function deriveRoutes(): ReadonlyMap<number, Route> {
  if (shortRoutes.size === 0) for (const graph of mainGraphs) addRoutes(shortRoutes, graph, MAX_ALIKE);
  return shortRoutes;
}

export function deriveCorePaths(): CorePaths {
  const paths = Array.from(deriveRoutes(), ([branch, { steps }]) => [branch, steps] as const);
  return new Map(paths.filter(([, steps]) => steps.length > 0));
}

/** A few transitions need many similar steps. For them, one graph after another is explored in full. */
export function routeTo(branch: number): Route | undefined {
  const known = () => deriveRoutes().get(branch) ?? rareRoutes.get(branch);
  while (known() === undefined && unexhausted.length > 0)
    addRoutes(rareRoutes, unexhausted.shift() as ServerGraph, Infinity);
  return known();
}

function addRoutes(routes: Map<number, Route>, graph: ServerGraph, maxAlike: number): void {
  const admit = admissionTo(graph);
  const counts = new Map<string, number>();
  const isNew = (kind: string, server: Server) => {
    const count = counts.get(kind) ?? 0;
    if (count === maxAlike || admit(server.role, server) === null) return false;
    counts.set(kind, count + 1);
    return true;
  };
  const keepShortest = (branches: readonly number[], route: Route) => {
    for (const branch of branches)
      if (route.steps.length < (routes.get(branch)?.steps.length ?? Infinity)) routes.set(branch, route);
  };
  const queue = graph.model.images.flatMap((image) => {
    const server = bootServerState(image) as Server;
    const branches = branchesOf(() => start(server, effects));
    keepShortest(branches ?? [], { graph, image, steps: [] });
    return branches === null ? [] : [{ server, image, steps: [] as readonly CoreStep[] }];
  });
  for (const { server, image, steps } of queue)
    for (const event of [...graph.model.eventsIn(server.role, server), ...timeouts] as CoreStep['event'][]) {
      const next = copyServerState(server);
      const branches = branchesOf(() => step(next, event, effects));
      if (branches === null) continue;
      const path = [...steps, { role: server.role, event }];
      keepShortest(branches, { graph, image, steps: path });
      if (isNew(`${server.role} ${branches}`, next)) queue.push({ server: next, image, steps: path });
    }
}

let taken: number[] = [];
const effects = recordEffectCalls<StepEffects>(({ type, given }) => {
  if (type === 'took')
    taken.push(given.length === 1 ? (given[0] as number) : numberInAll(given[2] as number));
});

/** Takes the step. Null if the core throws: the event may be one that no cluster produces. */
function branchesOf(act: () => void): readonly number[] | null {
  taken = [];
  try {
    act();
    return taken;
  } catch {
    return null;
  }
}
