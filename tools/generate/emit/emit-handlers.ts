/**
 * Emits the handlers: one function per state and trigger. The root and each top-level state get their own
 * file.
 */

import type { Guard } from '../../lib/chart/guard.ts';
import { type Branch, type BranchList, type Chart, lineage, nearestList } from '../chart.ts';
import { coverAllCases } from '../guard-cases.ts';
import { type GeneratedFile, type Importable, Printer } from '../printer.ts';
import { cite } from './emit-enter-exit.ts';
import { groupBy } from './group-by.ts';
import { fileNameOf, kebab, namesOf } from './names.ts';
import { printBranch } from './print-branch.ts';
import { argumentsOf, parametersOf, printFunction } from './print-function.ts';

/** A function for a list of branches, or for a part of it if the whole list would be too long. */
interface Handler {
  readonly list: BranchList;
  readonly symbol: Importable;
  readonly branches: readonly Branch[];
  /** The function for the next part. */
  readonly next: Importable | undefined;
}

export function emitHandlers(chart: Chart): readonly GeneratedFile[] {
  const handlers = chart.states.flatMap(({ lists }) => lists.flatMap((list) => handlersOf(chart, list)));
  return groupBy(handlers, ({ symbol }) => symbol.file).map((own) => {
    const path = `${kebab(chart.name)}/${fileNameOf(chart, (own[0] as Handler).list.source)}.ts`;
    const declared = own.map(({ symbol }) => symbol.name);
    const printer = new Printer(path, chart.source, declared);
    for (const handler of own) printHandler(chart, printer, handler);
    return printer.file();
  });
}

function handlersOf(chart: Chart, list: BranchList): readonly Handler[] {
  const names = namesOf(chart);
  const parts = partsOf(chart, list);
  return parts.map((branches, index) => ({
    list,
    symbol: names.handler(list, index + 1),
    branches,
    next: index + 1 < parts.length ? names.handler(list, index + 2) : undefined,
  }));
}

function printHandler(chart: Chart, printer: Printer, { list, symbol, branches, next }: Handler): void {
  const names = namesOf(chart);
  const event = chart.events.find((each) => list.trigger.kind === 'on' && each.name === list.trigger.event);
  // Declared relations between guards do not count here: an edit of a rule may have made them false.
  const isComplete = next === undefined && coverAllCases(list.branches);
  const body = branches.flatMap((branch, position) =>
    printBranch(chart, printer, branch, isComplete && position === branches.length - 1),
  );
  const isFirst = symbol.name === names.handler(list).name;
  if (isFirst) printer.doc(list.doc.text, cite(citationFor(list)));
  else printer.doc(`The next branches of ${names.handler(list).name}.`);
  printFunction(printer, {
    name: symbol.name,
    parameters: parametersOf(
      chart,
      printer,
      event === undefined ? [] : [['event', printer.type(event.symbol)]],
    ),
    returns: list.trigger.kind === 'always' ? printer.type(names.settling) : 'boolean',
    body: isComplete ? body : [...body, fallThrough(chart, printer, list, next)],
  });
}

/** The statement that runs if no branch is enabled. XState then tries the ancestors, except for timers. */
function fallThrough(chart: Chart, printer: Printer, list: BranchList, next: Importable | undefined): string {
  const parents = list.trigger.kind === 'after' ? [] : lineage(list.source).slice(1);
  const parent = nearestList(parents, list.trigger);
  const other = next ?? (parent && namesOf(chart).handler(parent));
  if (other === undefined) return list.trigger.kind === 'always' ? "return 'at rest';" : 'return false;';
  const event = list.trigger.kind === 'on' ? ['event'] : [];
  return `return ${printer.value(other)}(${argumentsOf(chart, ...event)});`;
}

/** The citation of the list, of its only branch, or of the state. */
function citationFor(list: BranchList): string {
  const [only, ...others] = list.branches;
  const own = list.citation === '' && others.length === 0 ? (only?.citation ?? '') : list.citation;
  return own === '' ? list.source.citation : own;
}

/** The limits of `.biome.json` for generated code, with room for lines that the formatter breaks. */
const MAX_CONDITIONS = 18;
const MAX_LINES = 80;

/** Splits a long list, because the linter rejects a function that is long or has many conditions. */
function partsOf(chart: Chart, { branches }: BranchList): readonly (readonly Branch[])[] {
  const parts: Branch[][] = [];
  let lines = 0;
  let conditions = 0;
  for (const branch of branches) {
    const own = linesOf(chart, branch);
    const ownConditions = branch.guard === undefined ? 0 : 1 + operatorsIn(branch.guard);
    lines += own;
    conditions += ownConditions;
    const part = parts.at(-1);
    if (part !== undefined && lines <= MAX_LINES && conditions <= MAX_CONDITIONS) part.push(branch);
    else {
      parts.push([branch]);
      lines = own;
      conditions = ownConditions;
    }
  }
  return parts;
}

/**
 * The number of lines that a branch generates. Comments are excluded, because the linter does not count them.
 */
function linesOf(chart: Chart, branch: Branch): number {
  const printed = printBranch(chart, new Printer('', ''), branch, false);
  return printed.filter((line) => !line.startsWith('//')).length;
}

/** Counts the logical operators in a guard as the linter does: a run of the same operator counts once. */
function operatorsIn(guard: Guard): number {
  if (guard.kind === 'atom') return 0;
  const own = guard.kind === 'not' || guard.parts.length < 2 ? 0 : 1;
  return guard.parts.reduce((sum, part) => sum + operatorsIn(part), own);
}
