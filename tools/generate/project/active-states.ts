/** Writes the condition of stateIn(): a comparison of the active state. */

import { leavesOf } from '../chart.ts';
import { keyOf, literalIn } from '../chart-syntax.ts';
import type { Refusals } from '../refusal.ts';
import { Node } from '../source.ts';
import type { Copied } from './copy-code.ts';
import { isActive, type ProjectChart, quoted } from './model.ts';

export function activeIn(model: ProjectChart, call: Node, refusals: Refusals, location: string): Copied {
  const [argument] = Node.isCallExpression(call) ? call.getArguments() : [];
  const paths = argument === undefined ? [] : pathsIn(model, argument);
  const states = paths.map((path) => model.chart.states.find((each) => each.path === path));
  if (states.length === 0 || states.includes(undefined)) {
    const problem = `There is no state \`${argument?.getText() ?? ''}\`.`;
    refusals.add(location, problem, "Write stateIn('state'), stateIn('parent.child') or stateIn('#id').");
    return { text: 'false', uses: new Set() };
  }
  if (model.isTable)
    return {
      text: paths.map((path) => `isActive(${quoted(path)})`).join(' && '),
      uses: new Set(['isActive']),
    };
  const tests = states.flatMap((state) => (state === undefined ? [] : leavesOf(state)));
  return {
    text: tests.map((leaf) => isActive(model.parameter, leaf)).join(' || '),
    uses: new Set([model.parameter]),
  };
}

/** 'busy.writing' of `'busy.writing'`, `{ busy: 'writing' }` or the id of a state. */
function pathsIn(model: ProjectChart, argument: Node): readonly string[] {
  const text = literalIn(argument);
  if (text?.startsWith('#'))
    return [...model.nodes].flatMap(([state, node]) => (node.id === text.slice(1) ? [state.path] : []));
  if (text !== undefined) return [text];
  if (!Node.isObjectLiteralExpression(argument)) return [];
  return argument.getProperties().flatMap((property) => {
    if (!Node.isPropertyAssignment(property)) return [];
    const key = keyOf(property);
    const inner = pathsIn(model, property.getInitializerOrThrow());
    return inner.length === 0 ? [key] : inner.map((path) => `${key}.${path}`);
  });
}
