/**
 * Prints a chart as one file with a single createMachine call, which Stately's editor can open. Guards and
 * actions are reduced to their names, because the editor only displays them.
 */

import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { guardText } from '../lib/chart/guard.ts';
import { drawMermaid } from './chart/draw-mermaid.ts';
import {
  type AnyChart,
  type Branch,
  type BranchList,
  type Chart,
  type ChartState,
  stateKey,
  triggerKey,
} from './chart.ts';
import { kebab } from './emit/names.ts';
import type { GeneratedFile } from './printer.ts';
import type { Doc } from './spec-source.ts';

/** Writes the files into a folder, which may contain other files. */
export function writeStately(folder: string, charts: readonly AnyChart[]): void {
  mkdirSync(folder, { recursive: true });
  for (const { path, text } of charts.map(emitStately)) writeFileSync(join(folder, path), text);
}

/** The chart for other tools, in generated/xstate/: as code, as JSON, and as a Mermaid diagram. */
export function emitExports(chart: Chart): readonly GeneratedFile[] {
  const path = `xstate/${kebab(chart.name)}`;
  return [
    { path: `${path}.machine.ts`, text: emitStately(chart).text },
    { path: `${path}.json`, text: `${JSON.stringify(configOf(chart), withoutEmpty, 2)}\n` },
    { path: `${path}.mmd`, text: drawMermaid(chart) },
  ];
}

const configOf = (chart: AnyChart) => ({ id: chart.name, ...stateIn(chart, chart.root) });
const withoutEmpty = (key: string, value: Value) => (isEmpty(value, key) ? undefined : value);

export function emitStately(chart: AnyChart): GeneratedFile {
  const text = [
    `// Generated from ${chart.source}. Open it in the editor of stately.ai; changes here have no effect.`,
    '',
    "import { createMachine } from 'xstate';",
    '',
    `export const ${chart.name} = createMachine(${print(configOf(chart), 0)});`,
    '',
  ].join('\n');
  return { path: `${chart.name}.ts`, text };
}

type Value = string | boolean | undefined | readonly Value[] | { readonly [key: string]: Value };

function stateIn(chart: AnyChart, state: ChartState): { readonly [key: string]: Value } {
  const listsOf = (kind: BranchList['trigger']['kind']) =>
    state.lists.filter(({ trigger }) => trigger.kind === kind);
  const keyed = (lists: readonly BranchList[]) =>
    Object.fromEntries(lists.map((list) => [triggerKey(list.trigger), transitionsIn(chart, list)]));
  const [always] = listsOf('always');
  const events = listsOf('on');
  const done = events.find((list) => triggerKey(list.trigger).startsWith('xstate.done.state.'));
  return {
    description: textOf(state.doc, state.citation),
    type: state.kind === 'final' || state.kind === 'parallel' ? state.kind : undefined,
    initial: state.initial && stateKey(state.initial),
    entry: state.entry,
    exit: state.exit,
    always: always && transitionsIn(chart, always),
    after: keyed(listsOf('after')),
    on: keyed(events.filter((list) => !triggerKey(list.trigger).startsWith('xstate.'))),
    onDone: done && transitionsIn(chart, done),
    invoke: invocationsIn(chart, events),
    states: Object.fromEntries(state.children.map((child) => [stateKey(child), stateIn(chart, child)])),
  };
}

/**
 * Rebuilds the `invoke` property from the done and error events by which XState reports an actor's result.
 */
function invocationsIn(chart: AnyChart, events: readonly BranchList[]): Value {
  const results = events.flatMap((list) => {
    const [, kind = '', id = ''] = /^xstate\.(done|error)\.actor\.(.*)$/.exec(triggerKey(list.trigger)) ?? [];
    return id === '' ? [] : [{ id, key: kind === 'done' ? 'onDone' : 'onError', list }];
  });
  const invoked = [...new Set(results.map(({ id }) => id))].map((id) => {
    const own = results.filter((result) => result.id === id);
    return {
      id,
      src: id,
      ...Object.fromEntries(own.map(({ key, list }) => [key, transitionsIn(chart, list)])),
    };
  });
  return invoked.length === 0 ? undefined : invoked;
}

function transitionsIn(chart: AnyChart, { branches, doc, citation }: BranchList): Value {
  const [only, ...others] = branches.map((branch) => transitionOf(chart, branch));
  const description = textOf(doc, citation);
  return others.length === 0 && only !== undefined
    ? { ...only, description: only.description ?? description }
    : [...(only === undefined ? [] : [only]), ...others];
}

function transitionOf(chart: AnyChart, branch: Branch): { readonly [key: string]: Value } {
  const { guard, target, reenter, actions, looksAgain, why, doc, citation } = branch;
  return {
    description: textOf({ ...doc, text: why === '' ? doc.text : why }, citation),
    guard: guard && guardText(guard),
    target: target && (target.path === '' ? `#${chart.name}` : `#${chart.name}.${target.path}`),
    reenter: reenter ? true : undefined,
    actions: looksAgain ? [...actions, 'handle the event again'] : actions,
  };
}

function textOf({ text }: Doc, citation: string): string | undefined {
  const words = [text.replace(/\s+/g, ' '), citation === '' ? '' : `(${citation})`].filter(
    (each) => each !== '',
  );
  return words.length === 0 ? undefined : words.join(' ');
}

const WIDTH = 110;

/** Leaves out empty lists and objects. */
function print(value: Value, depth: number): string {
  if (typeof value === 'string') return `'${value.replace(/[\\']/g, (character) => `\\${character}`)}'`;
  if (typeof value !== 'object') return String(value);
  const items = Array.isArray(value)
    ? value.map((each) => print(each, depth + 1))
    : Object.entries(value)
        .filter(([key, each]) => !isEmpty(each, key))
        .map(([key, each]) => `${/^[A-Za-z_]\w*$/.test(key) ? key : `'${key}'`}: ${print(each, depth + 1)}`);
  const [open, close] = Array.isArray(value) ? ['[', ']'] : ['{ ', ' }'];
  const short = items.length === 0 ? (open + close).replace(/ +/, '') : `${open}${items.join(', ')}${close}`;
  const indent = '  '.repeat(depth);
  if (short.length + indent.length + 20 < WIDTH && !short.includes('\n')) return short;
  return `${open.trim()}\n${items.map((item) => `${indent}  ${item},\n`).join('')}${indent}${close.trim()}`;
}

/** True for values to omit. An empty state is not one of them: it must stay in the list of states. */
function isEmpty(value: Value, key: string): boolean {
  const isContainer = ['on', 'after', 'states', 'entry', 'exit', 'actions'].includes(key);
  return value === undefined || (isContainer && typeof value === 'object' && Object.keys(value).length === 0);
}
