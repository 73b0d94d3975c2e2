/** Emits enter-exit.ts: the functions that enter and leave a state. All branches use them. */

import { type Chart, type ChartState, leavesOf, lineage, titleOf } from '../chart.ts';
import type { Plan } from '../exits-and-entries.ts';
import { type GeneratedFile, Printer } from '../printer.ts';
import { groupBy } from './group-by.ts';
import { kebab, type Names, namesOf } from './names.ts';
import { argumentsOf, callAction, idAfter, parametersOf, printFunction } from './print-function.ts';

export function emitEnterExit(chart: Chart): readonly GeneratedFile[] {
  const names = namesOf(chart);
  const entered = chart.states.filter(hasEntry);
  const left = chart.states.filter(hasExit);
  const inside = statesWithDynamicExit(chart);
  if (entered.length + left.length === 0) return [];
  const printer = new Printer(`${kebab(chart.name)}/enter-exit.ts`, chart.source, [
    ...entered.map((state) => names.enter(state).name),
    ...left.map((state) => names.exit(state).name),
    ...inside.map((state) => names.exitInside(state).name),
  ]);
  for (const state of chart.states) {
    if (hasEntry(state)) printEntry(chart, names, printer, state);
    if (hasExit(state)) printExit(chart, names, printer, state);
    if (inside.includes(state)) printExitInside(chart, names, printer, state);
  }
  return [printer.file()];
}

export function hasEntry(state: ChartState): boolean {
  return state.entry.length + state.timers.length > 0;
}

export function hasExit(state: ChartState): boolean {
  return state.exit.length + state.timers.length > 0;
}

/** The states between a state and one of its leaves that have exit actions or timers. */
function exitsInside(state: ChartState, leaf: ChartState): readonly ChartState[] {
  const path = lineage(leaf);
  return path.slice(0, path.indexOf(state)).filter(hasExit);
}

/** True if the exit functions to run for the substates of `state` depend on which leaf is active. */
export function exitDependsOnLeaf(state: ChartState): boolean {
  const exits = leavesOf(state).map((leaf) => exitsInside(state, leaf));
  const [first = []] = exits;
  return exits.some((exit) => exit.length !== first.length || exit.some((each, at) => each !== first[at]));
}

/** The source states whose exit actions depend on which of their leaves is active. */
function statesWithDynamicExit(chart: Chart): readonly ChartState[] {
  const sources = new Set(chart.branches.filter((branch) => branch.target).map((branch) => branch.source));
  return chart.states.filter((state) => sources.has(state) && exitDependsOnLeaf(state));
}

/** XState starts the timers of a state after its entry actions. */
function printEntry(chart: Chart, names: Names, printer: Printer, state: ChartState): void {
  printer.doc(state.doc.text, cite(state.citation));
  printChange(chart, printer, names.enter(state).name, [
    ...state.entry.map((action) => `${callAction(chart, printer, action, 'undefined')};`),
    ...state.timers.map((timer) => `effects.startTimer('${timer}'${idAfter(chart)});`),
  ]);
}

/** XState cancels the timers of a state after its exit actions. */
function printExit(chart: Chart, names: Names, printer: Printer, state: ChartState): void {
  printer.doc(`Leaves ${titleOf(chart, state)}.`);
  printChange(chart, printer, names.exit(state).name, [
    ...state.exit.map((action) => `${callAction(chart, printer, action, 'undefined')};`),
    ...state.timers.map((timer) => `effects.cancelTimer('${timer}'${idAfter(chart)});`),
  ]);
}

function printExitInside(chart: Chart, names: Names, printer: Printer, state: ChartState): void {
  printer.doc(`Leaves the active states inside ${titleOf(chart, state)}, the innermost first.`);
  const exitsOf = (leaf: ChartState) => exitsInside(state, leaf);
  printChange(chart, printer, names.exitInside(state).name, exitSwitch(chart, printer, state, exitsOf));
}

/** Calls the exits that belong to the active leaf below a state. Empty if no leaf has any. */
export function exitSwitch(
  chart: Chart,
  printer: Printer,
  state: ChartState,
  exitsOf: (leaf: ChartState) => readonly ChartState[],
): readonly string[] {
  const calls = (leaf: ChartState) => exitCalls(chart, printer, exitsOf(leaf));
  const leaves = leavesOf(state).filter((leaf) => calls(leaf).length > 0);
  const cases = groupBy(leaves, (leaf) => calls(leaf).join()).flatMap((group) => [
    ...group.map(({ path }) => `case '${path}':`),
    ...calls(group[0] as ChartState),
    'return;',
  ]);
  return cases.length === 0 ? [] : [`switch (${chart.name}.role) {`, ...cases, 'default:', 'return;', '}'];
}

function exitCalls(chart: Chart, printer: Printer, states: readonly ChartState[]): readonly string[] {
  const { exit } = namesOf(chart);
  return states.filter(hasExit).map((state) => `${printer.value(exit(state))}(${argumentsOf(chart)});`);
}

/** Calls the entry functions of a plan, and the exit functions if the plan terminates the machine. */
export function entryCalls(chart: Chart, printer: Printer, { entered, ended }: Plan): readonly string[] {
  const { enter } = namesOf(chart);
  const entries = entered
    .filter(hasEntry)
    .map((state) => `${printer.value(enter(state))}(${argumentsOf(chart)});`);
  return [...entries, ...exitCalls(chart, printer, ended)];
}

function printChange(chart: Chart, printer: Printer, name: string, body: readonly string[]): void {
  printFunction(printer, { name, parameters: parametersOf(chart, printer), returns: 'void', body });
}

/** Writes a citation as tags of a doc comment. */
export function cite(citation: string): string {
  const parts = citation.split(', ').filter((part) => part !== '');
  const thesis = parts
    .filter((part) => part.startsWith('thesis '))
    .map((part) => part.slice('thesis '.length));
  const paper = parts.filter((part) => !part.startsWith('thesis '));
  const tags = [
    paper.length > 0 ? `@paper ${paper.join(', ')}` : '',
    thesis.length > 0 ? `@thesis ${thesis.join(', ')}` : '',
  ];
  return tags.filter((tag) => tag !== '').join(' ');
}
