/** Writes the states of a chart, and the transitions between them, as a state diagram of Mermaid. */

import { type Branch, type Chart, type ChartState, lineage, stateKey } from '../chart.ts';
import { arrowOf, merge } from './read-drawing.ts';

/** Mermaid's ids are global and have no dots. The prefix avoids its keywords, such as `state`. */
const idOf = (path: string) => `_${path.replaceAll('.', '_')}`;
const indented = (line: string) => `  ${line}`;

/** Mermaid cannot draw an arrow from a state to its own substate, so it starts at an extra box inside. */
const leadsInside = ({ source, target = source }: Branch) =>
  target !== source && lineage(target).includes(source);

export function drawMermaid({ source, root, branches }: Chart): string {
  const arrows = branches
    .filter((branch) => branch.target !== undefined && branch.target !== branch.source)
    .map((branch) => ({
      ...arrowOf(branch),
      ...(leadsInside(branch) && { from: `${branch.source.path}.` }),
    }));
  const transitions = merge(arrows).map(
    ({ from, to, lines }) =>
      `${idOf(from)} --> ${idOf(to)}: ${lines.map(({ text }) => text || 'always').join('<br>')}`,
  );
  const lines = [`%% Generated from ${source}.`, ...contentOf(root), ...transitions];
  return `stateDiagram-v2\n${lines.map(indented).join('\n')}\n`;
}

function contentOf({ path, children, initial, lists }: ChartState): readonly string[] {
  const lines = children.flatMap((child) => {
    const state = `state "${stateKey(child)}" as ${idOf(child.path)}`;
    if (child.children.length > 0) return [`${state} {`, ...contentOf(child).map(indented), '}'];
    return child.kind === 'final' ? [state, `${idOf(child.path)} --> [*]`] : [state];
  });
  if (initial !== undefined) lines.push(`[*] --> ${idOf(initial.path)}`);
  if (lists.some(({ branches }) => branches.some(leadsInside)))
    lines.push(`state "in every state" as ${idOf(`${path}.`)}`);
  return lines;
}
