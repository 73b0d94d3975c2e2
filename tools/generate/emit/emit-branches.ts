/**
 * Emits three things. branches.ts is the table of all branches, in one part per file of handlers. numbers.ts
 * has the branch numbers; it computes them at load time, so that a new branch does not change the lines of
 * the others. chart-digests.ts has a hash of each machine.
 */

import { createHash } from 'node:crypto';
import { guardText } from '../../lib/chart/guard.ts';
import { type Branch, type Chart, triggerText } from '../chart.ts';
import { type GeneratedFile, Printer } from '../printer.ts';
import { branchType } from './emit-shared.ts';
import { groupBy } from './group-by.ts';
import { fileNameOf, kebab, namesOf } from './names.ts';

export function emitBranches(chart: Chart): readonly GeneratedFile[] {
  const names = namesOf(chart);
  const table = new Printer(`${kebab(chart.name)}/branches.ts`, chart.source, ['branches']);
  const parts = groupBy(chart.branches, (branch) => fileNameOf(chart, branch.source));
  const children = parts.map((branches) => {
    const file = `${fileNameOf(chart, (branches[0] as Branch).source)}-branches`;
    const name = file.replace(/-([a-z\d])/g, (_, letter: string) => letter.toUpperCase());
    const printer = new Printer(`${kebab(chart.name)}/${file}.ts`, chart.source, [name]);
    printer.print(`export const ${name}: readonly Omit<${printer.type(branchType)}, 'number'>[] = [`);
    printer.print(...branches.map(entryOf), '];');
    return { printer, use: table.value({ name, file: names.file(file) }) };
  });
  table.doc('Every branch of the chart: its number is its position. StepEffects.took() names it.');
  table.print(`export const branches: readonly ${table.type(branchType)}[] = [`);
  table.print(
    ...children.map(({ use }) => `...${use},`),
    '].map((branch, number) => ({ number, ...branch }));',
  );
  return [...children.map(({ printer }) => printer.file()), table.file(), emitNumbers(chart)];
}

function emitNumbers(chart: Chart): GeneratedFile {
  const printer = new Printer(`${kebab(chart.name)}/numbers.ts`, chart.source);
  const { handler } = namesOf(chart);
  const lists = groupBy(chart.branches, (branch) => handler(branch).name);
  printer.print('let next = 0;', '');
  printer.doc(
    'The number of the first branch of each list, which has the name of its handler. See branches.ts.',
  );
  printer.print(
    ...lists.map((list) => `export const ${handler(list[0] as Branch).name} = list(${list.length});`),
    '',
    'function list(branches: number): number {',
    'next += branches;',
    'return next - branches;',
    '}',
    '',
  );
  return printer.file();
}

function entryOf(branch: Branch): string {
  const { number: _, ...row } = { ...rowOf(branch), why: whyOf(branch), citation: citationIn(branch) };
  const properties = Object.entries(row).map(([key, value]) => `${key}: ${literal(value)},`);
  return ['{', ...properties, '},'].join('\n');
}

/** The behaviour of the branch, without its documentation. */
export function rowOf(branch: Branch) {
  return {
    number: branch.number,
    state: branch.source.path,
    on: triggerText(branch.trigger),
    guard: branch.guard === undefined ? null : guardText(branch.guard),
    target: branch.target === undefined ? null : branch.target.path,
    reenter: branch.reenter,
    actions: branch.actions,
    looksAgain: branch.looksAgain,
  };
}

/** The documentation of a branch. The only branch of a list also has the comment of the list. */
export function whyOf(branch: Branch): string {
  const texts = [branch.doc.text, branch.why].filter((text) => text !== '');
  const text = texts.length > 0 ? texts.join(' ') : (onlyList(branch)?.doc.text ?? '');
  return text.replace(/\s+/g, ' ');
}

export function citationIn(branch: Branch): string {
  return branch.citation !== '' ? branch.citation : (onlyList(branch)?.citation ?? '');
}

function onlyList(branch: Branch) {
  const list = branch.source.lists.find((each) => each.branches.includes(branch));
  return list?.branches.length === 1 ? list : undefined;
}

/** Quotes a string like Biome: with single quotes, unless double ones need fewer escapes. */
function literal(value: string | number | boolean | null | readonly string[]): string {
  if (typeof value === 'string') {
    const quote = value.includes("'") && !value.includes('"') ? '"' : "'";
    return `${quote}${value.replaceAll('\\', '\\\\').replaceAll(quote, `\\${quote}`)}${quote}`;
  }
  if (typeof value === 'object' && value !== null) return `[${value.map(literal).join(', ')}]`;
  return String(value);
}

const digits = 8;

/**
 * Emits a hash of each chart. Traces record it, because their branch numbers are valid only for that chart.
 */
export function emitChartDigests(charts: readonly Chart[]): GeneratedFile {
  const printer = new Printer('chart-digests.ts', 'the machines in spec/machines');
  printer.doc(
    'A hash of each machine with its children. The numbers of branches in a trace are valid only for charts with ' +
      'the same hash.',
  );
  const machines = charts.filter(({ parent }) => parent === undefined);
  const lines = machines.map((machine) => `  ${machine.name}: '${digestOf(machine, charts)}',`);
  printer.print('export const chartDigests = {', ...lines, '};');
  return printer.file();
}

function digestOf(machine: Chart, charts: readonly Chart[]): string {
  const family = charts.filter((chart) => chart === machine || chart.parent === machine);
  const rows = family.flatMap((chart) => chart.branches.map(rowOf));
  return createHash('sha256').update(JSON.stringify(rows)).digest('hex').slice(0, digits);
}
