/** Writes the condition of stateIn(): a comparison of the active state. */

import { leavesOf } from '../../generate/chart.ts';
import { keyOf, literalIn } from '../../generate/chart-syntax.ts';
import { Node } from '../../generate/spec-source.ts';
import type { Copied, Refuse } from './copy-code.ts';
import { type ProjectChart, quoted } from './project-chart.ts';

export function activeIn(model: ProjectChart, call: Node, refuse: Refuse): Copied {
  const [argument] = Node.isCallExpression(call) ? call.getArguments() : [];
  const paths = argument === undefined ? [] : pathsIn(model, argument);
  const states = paths.map((path) => model.chart.states.find((each) => each.path === path));
  if (states.length === 0 || states.includes(undefined)) {
    const problem = `There is no state \`${argument?.getText() ?? ''}\`.`;
    refuse(call, { problem, fix: "Write stateIn('state'), stateIn('parent.child') or stateIn('#id')." });
    return { text: 'false', uses: new Set() };
  }
  if (model.isTable)
    return {
      text: paths.map((path) => `isActive(${quoted(path)})`).join(' && '),
      uses: new Set(['isActive']),
    };
  const tests = states.flatMap((state) => (state === undefined ? [] : leavesOf(state)));
  // After `===`, TypeScript would reject a second test of the same state in a later branch.
  return {
    text: `[${tests.map(({ path }) => quoted(path)).join(', ')}].includes(${model.parameter}.value)`,
    uses: new Set([model.parameter]),
  };
}

/** Stands for code that cannot be read. No state has this path. */
const unknown = ['.'];

/** 'busy.writing' of `'busy.writing'`, `{ busy: 'writing' }` or the id of a state. */
function pathsIn(model: ProjectChart, argument: Node): readonly string[] {
  const text = literalIn(argument);
  if (text?.startsWith('#'))
    return [...model.nodes].flatMap(([state, node]) => (node.id === text.slice(1) ? [state.path] : []));
  if (text !== undefined) return [text];
  if (!Node.isObjectLiteralExpression(argument)) return unknown;
  return argument.getProperties().flatMap((property) => {
    if (!Node.isPropertyAssignment(property)) return unknown;
    const key = keyOf(property);
    const inner = pathsIn(model, property.getInitializerOrThrow());
    return inner.length === 0 ? [key] : inner.map((path) => `${key}.${path}`);
  });
}
