/** Checks the parts of states that the compiler would otherwise drop or misread without a word. */

import { literalIn } from '../../generate/chart-syntax.ts';
import { fixForUndeclared, undeclaredName } from '../../generate/diagnostics/suggestions.ts';
import { defaultOf } from '../../generate/read-states.ts';
import type { Refusals } from '../../generate/refusal.ts';
import { keysOfState, nodesOf } from '../../lib/chart/state-nodes.ts';
import { isNumeric, type ProjectChart } from './project-chart.ts';
import { unreadable } from './read-code.ts';

type Read = Pick<ProjectChart, 'chart' | 'machine' | 'syntax' | 'nodes'>;

/** The values of the machine are copied from its code, so the compiler must find that code. */
export function checkReadable({ machine, syntax }: Read, refusals: Refusals): void {
  const refuse = (path: readonly (string | number)[], what: string) => {
    const { problem, fix } = unreadable(what);
    refusals.add(syntax.location(path), problem, fix);
  };
  const check = (value: unknown, path: readonly (string | number)[]) => {
    if (value !== undefined && syntax.find(path) === undefined) refuse(path, `This ${path.at(-1)}`);
  };
  const { context } = machine.config;
  // A chart without code for its context starts with an empty one.
  if (typeof context === 'function' || Object.keys(context ?? {}).length > 0) check(context, ['context']);
  for (const node of nodesOf(machine.root)) {
    const path = keysOfState(node);
    check(node.config.output, [...path, 'output']);
    for (const [position, { input }] of node.invoke.entries())
      check(input, [...path, 'invoke', position, 'input']);
    for (const timer of Object.keys(node.config.after ?? {})) {
      const declared = ['delays', timer];
      if (typeof machine.implementations.delays[timer] !== 'function') continue;
      if (syntax.findInSetup(declared) === undefined || syntax.isUnreadableInSetup(declared))
        refuse([...path, 'after', timer], `The delay '${timer}'`);
    }
  }
}

/** XState resolves the default target of a history state only when it is needed, and throws then. */
export function checkHistories({ machine, syntax }: Read, refusals: Refusals): void {
  for (const node of nodesOf(machine.root).filter(({ type }) => type === 'history')) {
    const target = defaultOf(node);
    if (target !== node && (target !== undefined || node.config.target === undefined)) continue;
    const problem = `The history state '${node.key}' has no valid default target.`;
    refusals.add(syntax.location(keysOfState(node)), problem, 'Set its `target` to one of its siblings.');
  }
}

/** Checks that each named delay is declared. XState would fire an undeclared one immediately. */
export function checkDelays({ chart, machine }: Read, refusals: Refusals): void {
  const declared = Object.keys(machine.implementations.delays);
  for (const { trigger, location } of chart.states.flatMap(({ lists }) => lists)) {
    if (trigger.kind !== 'after' || isNumeric(trigger.timer) || declared.includes(trigger.timer)) continue;
    const { timer } = trigger;
    const problem = `The delay '${timer}' is not declared.`;
    const fix = fixForUndeclared(timer, declared, 'Declare it in setup({ delays }), or write a number');
    refusals.add(location, problem, fix, undeclaredName(timer));
  }
}

/** Checks invoked actors. The application implements them, so only their names matter. */
export function checkInvocations({ machine, syntax, nodes }: Read, refusals: Refusals): void {
  for (const node of nodes.values()) {
    const path = [...keysOfState(node), 'invoke'];
    for (const [position, { onSnapshot }] of node.invoke.entries()) {
      if (onSnapshot !== undefined)
        refusals.add(
          syntax.location([...path, position, 'onSnapshot']),
          '`onSnapshot` is not supported.',
          'Report the change with an event of its own.',
        );
      const written = syntax.find([...path, position, 'src'])?.value;
      const name = written && literalIn(written);
      if (name === undefined || name in machine.implementations.actors) continue;
      const known = syntax.keysInSetup('actors');
      const problem = `The actor '${name}' is not declared.`;
      const fix = fixForUndeclared(name, known, 'Declare it in setup({ actors })');
      refusals.add(syntax.location([...path, position]), problem, fix, undeclaredName(name));
    }
  }
}
