/** Random walks, which go deeper than the bounded graphs and are shrunk when they fail. */

import fc from 'fast-check';
import type { EventObject } from 'xstate';
import { ChartOracle } from '../../../tools/lib/chart/chart-oracle.ts';
import type { Edge } from '../../../tools/paths/lockstep.ts';
import { eventsFrom, type Model } from '../../../tools/paths/state-graph.ts';
import { beforeBoot, type Traced, take } from '../../../tools/paths/traced-chart.ts';

/** True for an event of normal operation. Random walks prefer these, to reach distant states. */
export type IsRoutine<State> = (role: string, state: State, event: EventObject) => boolean;

/** Each pick selects one of the events that the model offers, so every list of picks is a valid walk. */
export type Picks = readonly number[];

/** One pick in this many may select an event that is not routine. */
const faultInterval = 10;

export function* walkOf<State, Image>(
  model: Model<State, Image>,
  picks: Picks,
  isRoutine: IsRoutine<State> = () => true,
): Generator<Edge<Image>> {
  const oracle = new ChartOracle(model.machine, model.table.numberOf);
  let before: Traced = beforeBoot;
  for (const pick of picks) {
    const event = eventFor(model, before, pick, isRoutine);
    if (event === undefined) return;
    const after = take(oracle, before, event);
    yield { before, event, after };
    before = after;
  }
}

/** Picks the event type first and then a variant, so that types with many variants do not dominate. */
function eventFor<State, Image>(
  model: Model<State, Image>,
  before: Traced,
  pick: number,
  isRoutine: IsRoutine<State>,
) {
  const { at, role } = before;
  const isCalm = (event: EventObject) => at === null || isRoutine(role, at.context as State, event);
  const offered = eventsFrom(model, before);
  const events = pick % faultInterval === faultInterval - 1 ? offered : offered.filter(isCalm);
  const types = [...new Set(events.map(({ type }) => type))];
  const type = types[Math.floor(pick / faultInterval) % types.length];
  const variants = events.filter((event) => event.type === type);
  return variants[Math.floor(pick / faultInterval / types.length) % variants.length];
}

/** The parameters of a random test. WALK_SEED and WALK_PATH replay a failed run. */
export interface WalkPlan {
  readonly seed: number;
  /** The fast-check path of a shrunk counterexample, or undefined for a fresh run. */
  readonly path: string | undefined;
  readonly walkCount: number;
  readonly stepCount: number;
  /** The command that replays a failure, without the seed and the path. */
  readonly command: string;
}

export function planFrom(
  environment: Record<string, string | undefined>,
  plan: Omit<WalkPlan, 'path'>,
): WalkPlan {
  const seed = environment.WALK_SEED;
  return { ...plan, seed: seed === undefined ? plan.seed : Number(seed), path: environment.WALK_PATH };
}

const picksFor = ({ stepCount }: WalkPlan) =>
  fc.array(fc.nat({ max: 999_999 }), { minLength: 1, maxLength: stepCount, size: 'max' });

/** Generates all walks of a plan. */
export function drawWalks(plan: WalkPlan): readonly Picks[] {
  return fc.sample(picksFor(plan), { seed: plan.seed, numRuns: plan.walkCount });
}

/** Reports the shrunk failing walk, with a command that replays it. Null if no walk fails. */
export function findFailingWalk(plan: WalkPlan, compare: (picks: Picks) => string | null): string | null {
  const { seed, path, walkCount: numRuns } = plan;
  const property = fc.property(picksFor(plan), (drawn) => compare(drawn) === null);
  const found = fc.check(property, { seed, numRuns, ...(path === undefined ? {} : { path }) });
  if (!found.failed) return null;
  const [shrunk = []] = found.counterexample ?? [];
  return [
    compare(shrunk) ?? 'The walk passes when replayed: some data is kept outside the state.',
    `  seed      ${found.seed}, picks ${JSON.stringify(shrunk)}`,
    `  replay    WALK_SEED=${found.seed} WALK_PATH=${found.counterexamplePath} ${plan.command}`,
  ].join('\n');
}
