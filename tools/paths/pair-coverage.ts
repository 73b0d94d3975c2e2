/** Tries every event in every state of a chart, including the events that the state ignores. */

import type { AnyMachineSnapshot } from 'xstate';
import { commandsOn } from '../../spec/machines/child-chart.ts';
import { triggerOf } from '../lib/chart/branch-table.ts';
import { ChartOracle } from '../lib/chart/chart-oracle.ts';
import type { EffectCall } from '../lib/chart/effect-call.ts';
import { nodesOf, timerOf } from '../lib/chart/state-nodes.ts';
import { type ChildCommand, type Edge, giveCommand } from './lockstep.ts';
import { timeoutsIn } from './state-graph.ts';
import type { TestedChart, TestedMachine } from './survey.ts';
import type { Path } from './test-model.ts';
import { instancesIn, type Traced, take } from './traced-chart.ts';

export interface PairCoverage {
  readonly triedCount: number;
  /** The pairs that were not tried, named like transitions: 'halted ClientRead'. */
  readonly missing: readonly string[];
  /** The states that an eventless transition has always left at once, so that no event finds them active. */
  readonly transient: readonly string[];
  /** The first edge on which generated code and chart differ; null if there is none. */
  readonly difference: string | null;
}

/** Tries each pair after the first step of `paths` that ends in its state. */
export function tryAllPairs(
  machine: TestedMachine,
  chart: TestedChart,
  paths: readonly Path<unknown>[],
): PairCoverage {
  const { root, events } = chart.table.machine;
  const triggers = [...new Set(events.map(triggerOf)), ...(chart.child === undefined ? [] : ['close'])];
  const reached = new Set<string>();
  const tried = new Set<string>();
  let difference: string | null = null;
  for (const { state } of paths.flatMap(({ steps }) => steps))
    for (const { role, id } of instancesIn(state, root.machine)) {
      reached.add(role);
      for (const trigger of triggers.filter((one) => !tried.has(`${role} ${one}`)))
        for (const edge of edgesFrom(state, trigger, { machine, chart, id })) {
          difference ??= machine.lockstep.compareEdge(edge);
          tried.add(`${role} ${trigger}`);
        }
    }
  const leaves = nodesOf(root).filter(({ type }) => type !== 'compound');
  const transient = leaves
    .filter(({ path, always = [] }) => !reached.has(path.join('.')) && always.some(({ target }) => target))
    .map(({ path }) => path.join('.'));
  const missing = leaves
    .map(({ path }) => path.join('.'))
    .filter((role) => !transient.includes(role))
    .flatMap((role) => triggers.map((trigger) => `${role} ${trigger}`))
    .filter((pair) => !tried.has(pair));
  return { triedCount: tried.size, missing, transient, difference };
}

interface Receiver {
  readonly machine: TestedMachine;
  readonly chart: TestedChart;
  /** Only for a child chart. */
  readonly id: string | undefined;
}

function edgesFrom(
  before: Traced,
  trigger: string,
  { machine, chart, id }: Receiver,
): readonly Edge<unknown>[] {
  const { table, child } = chart;
  const at = before.at as AnyMachineSnapshot;
  const timer = /^after (.*)/.exec(trigger)?.[1];
  if (child === undefined) {
    const oracle = new ChartOracle(table.machine, table.numberOf);
    const timeouts = timeoutsIn(at).filter(({ type }) => timerOf(type) === timer);
    const events = timer === undefined ? machine.samplesOf(trigger, at.context) : timeouts;
    return events.map((event) => ({ before, event, after: take(oracle, before, event) }));
  }
  // A child gets the commands directly, because the rules of its parent give some of them only rarely.
  const edgeOf = (name: string, ...given: unknown[]): Edge<unknown> => {
    const event: ChildCommand = { type: 'ChildCommand', children: child.childOf.all, name, given };
    const context = machine.lockstep.kind.copy(at.context);
    const trace: EffectCall[] = [];
    const record = ({ type, given }: EffectCall) =>
      trace.push({
        type,
        given: type === 'took' ? given.with(2, table.numberOf(given[2] as never)) : given,
      });
    giveCommand(commandsOn([child], context, record), event);
    return { before, event, after: { ...before, at: { ...at, context }, trace } };
  };
  if (trigger === 'close') return [edgeOf('close', id)];
  if (timer !== undefined) return [edgeOf('expire', id, timer)];
  return machine.samplesOf(trigger, at.context).map((event) => edgeOf('tell', id, event));
}
