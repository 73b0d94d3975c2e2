/**
 * Prints a chart as one file with a single createMachine call, which Stately's editor can open. Guards and
 * actions are reduced to their names, because the editor only displays them.
 */

import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { guardText } from '../lib/chart/guard.ts';
import { drawMermaid } from './chart/draw-mermaid.ts';
import { type Branch, type BranchList, type Chart, type ChartState, stateKey, triggerKey } from './chart.ts';
import { kebab } from './emit/names.ts';
import type { GeneratedFile } from './printer.ts';
import type { Doc } from './spec-source.ts';

export interface StatelyChart {
  readonly name: string;
  readonly source: string;
  /** The argument of createMachine(). */
  readonly config: Value;
}

export function statelyChartOf(chart: Chart): StatelyChart {
  return { name: chart.name, source: chart.source, config: configOf(chart) };
}

/** Writes the files into a folder, which may contain other files. */
export function writeStately(folder: string, charts: readonly StatelyChart[]): void {
  mkdirSync(folder, { recursive: true });
  for (const { path, text } of charts.map(emitStately)) writeFileSync(join(folder, path), text);
}

/** The chart for other tools, in generated/xstate/: as code, as JSON, and as a Mermaid diagram. */
export function emitExports(chart: Chart): readonly GeneratedFile[] {
  const path = `xstate/${kebab(chart.name)}`;
  return [
    { path: `${path}.machine.ts`, text: emitStately(statelyChartOf(chart)).text },
    { path: `${path}.json`, text: `${JSON.stringify(configOf(chart), withoutEmpty, 2)}\n` },
    { path: `${path}.mmd`, text: drawMermaid(chart) },
  ];
}

const configOf = (chart: Chart) => ({ id: chart.name, ...stateIn(chart, chart.root) });
const withoutEmpty = (key: string, value: Value) => (isEmpty(value, key) ? undefined : value);

function emitStately(chart: StatelyChart): GeneratedFile {
  const text = [
    `// Generated from ${chart.source}. Open it in the editor of stately.ai; changes here have no effect.`,
    '',
    "import { createMachine } from 'xstate';",
    '',
    `export const ${chart.name} = createMachine(${printValue(chart.config)});`,
    '',
  ].join('\n');
  return { path: `${chart.name}.ts`, text };
}

export type Value = string | boolean | undefined | readonly Value[] | { readonly [key: string]: Value };

function stateIn(chart: Chart, state: ChartState): { readonly [key: string]: Value } {
  const listsOf = (kind: BranchList['trigger']['kind']) =>
    state.lists.filter(({ trigger }) => trigger.kind === kind);
  const keyed = (lists: readonly BranchList[]) =>
    Object.fromEntries(lists.map((list) => [triggerKey(list.trigger), transitionsIn(chart, list)]));
  const [always] = listsOf('always');
  return {
    description: textOf(state.doc, state.citation),
    type: state.kind === 'final' ? state.kind : undefined,
    initial: state.initial && stateKey(state.initial),
    entry: state.entry,
    exit: state.exit,
    always: always && transitionsIn(chart, always),
    after: keyed(listsOf('after')),
    on: keyed(listsOf('on')),
    states: Object.fromEntries(state.children.map((child) => [stateKey(child), stateIn(chart, child)])),
  };
}

function transitionsIn(chart: Chart, { branches, doc, citation }: BranchList): Value {
  const [only, ...others] = branches.map((branch) => transitionOf(chart, branch));
  const description = textOf(doc, citation);
  return others.length === 0 && only !== undefined
    ? { ...only, description: only.description ?? description }
    : [...(only === undefined ? [] : [only]), ...others];
}

function transitionOf(chart: Chart, branch: Branch): { readonly [key: string]: Value } {
  const { guard, target, reenter, actions, looksAgain, why, doc, citation } = branch;
  return {
    description: textOf({ ...doc, text: why === '' ? doc.text : why }, citation),
    guard: guard && guardText(guard),
    target: target && (target.path === '' ? `#${chart.name}` : `#${chart.name}.${target.path}`),
    reenter: reenter ? true : undefined,
    actions: looksAgain ? [...actions, 'handle the event again'] : actions,
  };
}

export function textOf({ text }: Doc, citation: string): string | undefined {
  const words = [text.replace(/\s+/g, ' '), citation === '' ? '' : `(${citation})`].filter(
    (each) => each !== '',
  );
  return words.length === 0 ? undefined : words.join(' ');
}

const WIDTH = 110;

/** Leaves out empty lists and objects, unless the keys are names: a state may be called 'on'. */
export function printValue(value: Value, depth = 0, hasNames = false): string {
  if (typeof value === 'string') return `'${value.replace(/[\\']/g, '\\$&').replace(/\r?\n/g, '\\n')}'`;
  if (typeof value !== 'object') return String(value);
  const items = Array.isArray(value)
    ? value.map((each) => printValue(each, depth + 1))
    : Object.entries(value)
        .filter(([key, each]) => hasNames || !isEmpty(each, key))
        .map(
          ([key, each]) =>
            `${/^[A-Za-z_]\w*$/.test(key) ? key : printValue(key)}: ${printValue(each, depth + 1, !hasNames && key === 'states')}`,
        );
  const [open, close] = Array.isArray(value) ? ['[', ']'] : ['{ ', ' }'];
  const short = items.length === 0 ? (open + close).replace(/ +/, '') : `${open}${items.join(', ')}${close}`;
  const indent = '  '.repeat(depth);
  if (short.length + indent.length + 20 < WIDTH && !short.includes('\n')) return short;
  return `${open.trim()}\n${items.map((item) => `${indent}  ${item},\n`).join('')}${indent}${close.trim()}`;
}

/** True for values to omit. An empty state is not one of them: it must stay in the list of states. */
function isEmpty(value: Value, key: string): boolean {
  const isContainer = ['on', 'after', 'states', 'entry', 'exit', 'actions', 'invoke'].includes(key);
  return value === undefined || (isContainer && typeof value === 'object' && Object.keys(value).length === 0);
}
