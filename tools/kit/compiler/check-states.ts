/** Checks the parts of states that the compiler would otherwise drop without a word. */

import { defaultOf, pathOf } from '../../generate/read-states.ts';
import type { Refusals } from '../../generate/refusal.ts';
import { nodesIn, type ProjectChart } from './project-chart.ts';
import { unreadable } from './read-code.ts';

type Read = Pick<ProjectChart, 'machine' | 'syntax'>;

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
  for (const node of nodesIn(machine.root)) {
    const path = pathOf(node);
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
  for (const node of nodesIn(machine.root).filter(({ type }) => type === 'history')) {
    const target = defaultOf(node);
    if (target !== node && (target !== undefined || node.config.target === undefined)) continue;
    const problem = `The history state '${node.key}' has no valid default target.`;
    refusals.add(syntax.location(pathOf(node)), problem, 'Set its `target` to one of its siblings.');
  }
}
