/** Writes the parts of a compiled chart that depend only on its states: tables and small functions. */

import { type ChartState, endsChart, leavesOf, lineage } from '../../generate/chart.ts';
import { groupBy } from '../../generate/emit/group-by.ts';
import { Node } from '../../generate/spec-source.ts';
import { mayVary } from './check-copies.ts';
import type { TypeNames } from './code-scope.ts';
import { nameOrCode } from './constants.ts';
import type { Copier } from './copy-code.ts';
import { layOut } from './layout.ts';
import { isNumeric, namedTimers, type ProjectChart, propertyName, quoted } from './project-chart.ts';

/** The function that is called for a branch that only ignores its event. */
export function writeIgnored({ type, parameter: name }: ProjectChart, { state }: TypeNames): string {
  return [
    '/** The reason is in the chart. */',
    `function ignored(${name}: ${state}, transition: number, effects: ${type}Effects): ${state} {`,
    '  effects.took(transition);',
    `  return ${name};`,
    '}',
  ].join('\n');
}

/** The function that records the history for history states. */
export function writeLastOf({ chart, remembered }: ProjectChart, { state }: TypeNames): string {
  // A state can be inside several states with a history.
  const leaves = leavesOf(chart.root).map((leaf) => {
    const keys = remembered
      .filter((outer) => lineage(leaf).includes(outer))
      .map(({ path }) => propertyName(path));
    return { path: leaf.path, fields: keys.map((key) => `${key}: value`).join(', ') };
  });
  const cases = groupBy(
    leaves.filter(({ fields }) => fields !== ''),
    ({ fields }) => fields,
  ).flatMap((group) => [
    ...group.map(({ path }) => `    case ${quoted(path)}:`),
    `      return { ...last, ${group[0]?.fields} };`,
  ]);
  const head = `function lastOf({ value, last }: ${state}): ${state}['last'] {`;
  return [head, '  switch (value) {', ...cases, '    default:', '      return last;', '  }', '}'].join('\n');
}

/** The method that tells if the chart has terminated, if it can. */
export function writeIsDone({ chart }: ProjectChart): readonly string[] {
  const finals = leavesOf(chart.root).filter(endsChart);
  const tests = finals.map(({ path }) => `value === ${quoted(path)}`);
  return tests.length === 0 ? [] : layOut(`isDone: ({ value }) => ${tests.join(' || ')},`, 1);
}

/** A table of tags, if the chart has any. */
export function writeTags({ chart, nodes, variable, isTable }: ProjectChart): readonly string[] {
  const ownTags = (state: ChartState) => nodes.get(state)?.tags ?? [];
  if (chart.states.every((state) => ownTags(state).length === 0)) return [];
  // Several leaves can be active in a table, so each state has only its own tags there.
  const rows = (isTable ? chart.states : leavesOf(chart.root)).map((state) => {
    const tags = isTable ? ownTags(state) : lineage(state).flatMap(ownTags);
    return `${propertyName(state.path)}: [${[...new Set(tags)].map(quoted).join(', ')}]`;
  });
  const table = `{ ${rows.join(', ')} }`;
  return [
    `/** The tags of each state. */\n${layOut(`export const ${variable}Tags = ${table};`, 0).join('\n')}`,
  ];
}

export function writeDelays(model: ProjectChart, copier: Copier): string {
  const { chart, syntax } = model;
  const lengths = namedTimers(model).flatMap(({ timer, name }) => {
    const length = isNumeric(timer) ? Number(timer) : chart.delays.get(timer);
    const written = syntax.findInSetup(['delays', timer])?.value;
    const isFound =
      length !== undefined &&
      written !== undefined &&
      !isNumeric(timer) &&
      !syntax.isUnreadableInSetup(['delays', timer]);
    if (isFound && mayVary(written))
      return [`${propertyName(name)}: ${copier.copy(nameOrCode(written)).text}`];
    // Keep the spelling of the source, unless other code has replaced that number.
    const isWritten = Node.isNumericLiteral(written) && written.getLiteralValue() === length;
    const text = isWritten ? written.getText() : grouped(length);
    return length === undefined ? [] : [`${propertyName(name)}: ${text}`];
  });
  return lengths.length === 0 ? '{}' : `{ ${[...new Set(lengths)].join(', ')} }`;
}

/** Formats a number with digit separators: '60_000'. */
const grouped = (length: number | undefined) => `${length}`.replace(/\B(?=(?:\d{3})+$)/g, '_');
