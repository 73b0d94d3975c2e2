/**
 * Short paths to the transitions in the graphs of the model-based tests, for the random search. They are
 * derived on the generated core, because XState would take longer than the whole search.
 */

import { delays } from '../../../generated/delays.ts';
import type { Server, StepEffects, Timeout } from '../../../generated/server/role.ts';
import { start, step } from '../../../generated/server/step.ts';
import { bootServerState, copyServerState, type ServerEvent } from '../../../generated/vocabulary.ts';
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

const paths = new Map<number, readonly CoreStep[]>();

/** The first call takes seconds. */
export function deriveCorePaths(): CorePaths {
  if (paths.size === 0) mainGraphs.forEach(addPaths);
  return paths;
}

function addPaths(graph: ServerGraph): void {
  const admit = admissionTo(graph);
  const counts = new Map<string, number>();
  const isNew = (kind: string, server: Server) => {
    const count = counts.get(kind) ?? 0;
    if (count === MAX_ALIKE || admit(server.role, server) === null) return false;
    counts.set(kind, count + 1);
    return true;
  };
  const queue = graph.model.images
    .map((image) => ({ server: bootServerState(image) as Server, steps: [] as readonly CoreStep[] }))
    .filter(({ server }) => branchesOf(() => start(server, effects)) !== null);
  for (const { server, steps } of queue)
    for (const event of [...graph.model.eventsIn(server.role, server), ...timeouts] as CoreStep['event'][]) {
      const next = copyServerState(server);
      const branches = branchesOf(() => step(next, event, effects));
      if (branches === null) continue;
      const path = [...steps, { role: server.role, event }];
      for (const branch of branches)
        if (path.length < (paths.get(branch)?.length ?? Infinity)) paths.set(branch, path);
      if (isNew(`${server.role} ${branches}`, next)) queue.push({ server: next, steps: path });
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
