/** Refuses undeclared names. XState would skip an action, fire a delay at once, and throw for a guard. */

import type { AnyStateMachine } from 'xstate';
import type { ChartSyntax } from '../../generate/chart-syntax.ts';
import { fixForUndeclared, undeclaredName } from '../../generate/diagnostics/suggestions.ts';
import type { Refusals } from '../../generate/refusal.ts';
import { keysOfState, nodesOf } from '../../lib/chart/state-nodes.ts';

/** The names in an action or a guard. `and`, `or` and `not` have their operands in `guards`. */
function namesIn(rule: unknown): readonly string[] {
  const { type, guards = [] } = Object(rule);
  return typeof rule === 'function' ? guards.flatMap(namesIn) : [type ?? rule];
}

export function refuseUndeclared(machine: AnyStateMachine, syntax: ChartSyntax, refusals: Refusals): void {
  for (const node of nodesOf(machine.root)) {
    const transitions = [...[...node.transitions.values()].flat(), ...(node.always ?? [])];
    const actions = [...node.entry, ...node.exit, ...transitions.flatMap((each) => each.actions)];
    const used = {
      action: actions.flatMap(namesIn),
      guard: transitions.flatMap(({ guard }) => (guard ? namesIn(guard) : [])),
      delay: node.after.flatMap(({ delay }) => (typeof delay === 'string' ? delay : [])),
    };
    for (const kind of ['action', 'guard', 'delay'] as const) {
      const declared = Object.keys(machine.implementations[`${kind}s`]);
      for (const name of used[kind].filter((each) => !declared.includes(each))) {
        const fix = fixForUndeclared(name, declared, `Declare it in setup({ ${kind}s })`);
        const problem = `The ${kind} '${name}' is not declared.`;
        refusals.add(syntax.location(keysOfState(node)), problem, fix, undeclaredName(name));
      }
    }
  }
}
