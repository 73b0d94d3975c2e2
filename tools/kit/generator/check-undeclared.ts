/** Refuses undeclared names. XState would skip such an action, and fire such a delay at once. */

import type { AnyStateMachine, UnknownAction } from 'xstate';
import type { ChartSyntax } from '../../generate/chart-syntax.ts';
import { fixForUndeclared, undeclaredName } from '../../generate/diagnostics/suggestions.ts';
import type { Refusals } from '../../generate/refusal.ts';
import { keysOfState, nodesOf } from '../../lib/chart/state-nodes.ts';

function nameOf(action: UnknownAction): readonly string[] {
  if (typeof action === 'function') return [];
  return [typeof action === 'string' ? action : action.type];
}

export function refuseUndeclared(machine: AnyStateMachine, syntax: ChartSyntax, refusals: Refusals): void {
  for (const node of nodesOf(machine.root)) {
    const transitions = [...[...node.transitions.values()].flat(), ...(node.always ?? [])];
    const actions = [...node.entry, ...node.exit, ...transitions.flatMap((each) => each.actions)];
    const used = {
      action: actions.flatMap(nameOf),
      delay: node.after.flatMap(({ delay }) => (typeof delay === 'string' ? delay : [])),
    };
    for (const kind of ['action', 'delay'] as const) {
      const declared = Object.keys(machine.implementations[`${kind}s`]);
      for (const name of used[kind].filter((each) => !declared.includes(each))) {
        const fix = fixForUndeclared(name, declared, `Declare it in setup({ ${kind}s })`);
        const problem = `The ${kind} '${name}' is not declared.`;
        refusals.add(syntax.location(keysOfState(node)), problem, fix, undeclaredName(name));
      }
    }
  }
}
