/**
 * Looks for gaps in the proof. It changes one field of a reachable state, keeps the state if all lemmas hold
 * in it, and continues the run. If a lemma breaks then, the lemmas are not inductive: an edit that gets this
 * field wrong is not noticed in its own step, but only if the run goes on in the right way.
 */

import type { Timeout } from '../../../generated/server/role.ts';
import type { ServerCore } from '../../../runtime/raft/server-core.ts';
import type { Violation } from '../../../spec/properties/invariants.ts';
import { SeededRandom } from '../../lib/seeded-random.ts';
import { Run } from './cluster-run.ts';
import { LemmaChecker } from './lemma-checker.ts';
import { takePhase } from './phases.ts';
import { drawRound } from './rounds.ts';
import { RunEffects } from './run-effects.ts';
import { leads } from './safety-checker.ts';
import type { SearchedServer } from './searched-server.ts';

export interface InductionResult {
  /** The number of changed states, and of those in which all lemmas held. */
  readonly changed: number;
  readonly kept: number;
  /** The kept states after which a lemma broke, by the changed field and that lemma. */
  readonly gaps: readonly { readonly field: string; readonly violation: Violation; readonly count: number }[];
}

const FOLLOWING_PHASES = 8;
/** Settings never change, and entries, configurations and snapshots are shared with the history. */
const FIXED_FIELDS = /^(id|log|configuration|configurations|snapshot|mark|priorities|logStart|.*Limits)$/;
/** Lets the checker look at a state without a step. */
const NO_EVENT = { type: 'Timeout', timer: 'none' } as unknown as Timeout;

type Change = readonly [field: string, apply: () => void];

export function testInduction(core: ServerCore, mayContinue: (runs: number) => boolean): InductionResult {
  const gaps = new Map<string, InductionResult['gaps'][number]>();
  let changed = 0;
  let kept = 0;
  for (; mayContinue(changed); changed += 1) {
    const random = new SeededRandom(changed, 'induction');
    const { settings, eventMix } = drawRound(random);
    const observer = new LemmaChecker();
    const run = Run.start(settings, { core, effects: new RunEffects(), observer });
    // Every server starts as a silent follower, in whatever substate the chart gives it.
    const silentRole = (run.servers[0] as SearchedServer).live.role;
    const violationAfter = (phases: number) => {
      const violation = () => observer.brokenLemma ?? run.safety.violation;
      for (let rest = phases; rest > 0 && violation() === null; rest -= 1) takePhase(run, random, eventMix);
      return violation();
    };
    const reachable = violationAfter(random.between(3, 25));
    if (reachable !== null)
      throw new Error(
        `A reachable state breaks ${reachable.id}: ${reachable.seen} Run \`npm run verify\` first.`,
      );
    const leader = run.servers.find(({ live }) => leads(live));
    const server = leader !== undefined && random.chance(0.6) ? leader : random.pick(run.servers);
    const changes = [...changesOf(server.live, '', random.pick(run.servers).live.id, random)];
    if (server.live.role.startsWith('follower.hearing'))
      changes.push(['role', () => Object.assign(server.live, { role: silentRole })]);
    const [field, apply] = random.pick(changes);
    apply();
    observer.stepped(run, { server, event: NO_EVENT, asSent: null, sent: [], effects: new RunEffects() });
    if (observer.brokenLemma !== null) continue;
    kept += 1;
    const violation = violationAfter(FOLLOWING_PHASES);
    if (violation === null) continue;
    const key = `${field} ${violation.id}`;
    gaps.set(key, { field, violation, count: (gaps.get(key)?.count ?? 0) + 1 });
  }
  return { changed, kept, gaps: [...gaps.values()].sort((one, other) => other.count - one.count) };
}

/** One small change for each field of `holder` and of the objects in it. New server names are `id`. */
function* changesOf(holder: object, path: string, id: string, random: SeededRandom): Generator<Change> {
  for (const [name, value] of Object.entries(holder)) {
    if (FIXED_FIELDS.test(name)) continue;
    const field = Array.isArray(holder) ? path : `${path}.${name}`.replace(/^\./, '');
    const other = otherValue(name, value, id, random);
    const inner: unknown = value instanceof Map ? value.get(id) : value;
    if (other !== undefined) yield [field, () => Object.assign(holder, { [name]: other })];
    else if (value instanceof Set) yield [field, () => value.delete(id) || value.add(id)];
    else if (typeof inner === 'object' && inner !== null) yield* changesOf(inner, field, id, random);
  }
}

function otherValue(name: string, value: unknown, id: string, random: SeededRandom): unknown {
  const distance = name.endsWith('Ms') ? 50 : 1;
  if (typeof value === 'number')
    return value >= distance && random.chance(0.5) ? value - distance : value + distance;
  if (typeof value === 'boolean') return !value;
  if (name === 'votedFor' || name === 'leaderId') return value === id ? null : id;
  return undefined;
}
