/** Writes the parts of a compiled chart that depend only on its states: tables and small functions. */

import { type ChartState, endsChart, leavesOf, lineage } from '../../generate/chart.ts';
import { groupBy } from '../../generate/emit/group-by.ts';
import { Node } from '../../generate/spec-source.ts';
import type { TypeNames } from './code-scope.ts';
import { layOut } from './layout.ts';
import { isNumeric, type ProjectChart, propertyName, quoted, timerIn } from './project-chart.ts';

export class TableWriter {
  readonly #model: ProjectChart;
  readonly #types: TypeNames;

  constructor(model: ProjectChart, types: TypeNames) {
    this.#model = model;
    this.#types = types;
  }

  /** The function that is called for a branch that only ignores its event. */
  ignored(): string {
    const { type, parameter: name } = this.#model;
    const { state } = this.#types;
    return [
      '/** The reason is in the chart. */',
      `function ignored(${name}: ${state}, transition: number, effects: ${type}Effects): ${state} {`,
      '  effects.took(transition);',
      `  return ${name};`,
      '}',
    ].join('\n');
  }

  /** The function that records the history for history states. */
  lastOf(): string {
    const { remembered } = this.#model;
    const { state } = this.#types;
    // A state can be inside several states with a history.
    const leaves = leavesOf(this.#model.chart.root).map((leaf) => {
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
    return [head, '  switch (value) {', ...cases, '    default:', '      return last;', '  }', '}'].join(
      '\n',
    );
  }

  /** The method that tells if the chart has terminated, if it can. */
  isDone(): readonly string[] {
    const finals = leavesOf(this.#model.chart.root).filter(endsChart);
    const tests = finals.map(({ path }) => `value === ${quoted(path)}`);
    return tests.length === 0 ? [] : layOut(`isDone: ({ value }) => ${tests.join(' || ')},`, 1);
  }

  /** A table of tags, if the chart has any. */
  tags(): readonly string[] {
    const { chart, nodes, variable, isTable } = this.#model;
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

  delays(): string {
    const { chart, syntax, nodes } = this.#model;
    const timers = chart.states.flatMap((state) => {
      const node = nodes.get(state);
      return node === undefined ? [] : state.timers.map((timer) => ({ timer, name: timerIn(node, timer) }));
    });
    const lengths = timers.flatMap(({ timer, name }) => {
      const length = isNumeric(timer) ? Number(timer) : chart.delays.get(timer);
      const written = syntax.findInSetup(['delays', timer])?.value;
      const text = Node.isNumericLiteral(written) ? written.getText() : grouped(length);
      return length === undefined ? [] : [`${propertyName(name)}: ${text}`];
    });
    return lengths.length === 0 ? '{}' : `{ ${[...new Set(lengths)].join(', ')} }`;
  }
}

/** Formats a number with digit separators: '60_000'. */
const grouped = (length: number | undefined) => `${length}`.replace(/\B(?=(?:\d{3})+$)/g, '_');
