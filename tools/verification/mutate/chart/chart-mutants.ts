/**
 * Creates all mutants of a chart: of its transitions, its states, and the transitions that a role inherits.
 */

import { type Edit, propertyOf, type Source, ts } from '../../bugs/syntax.ts';
import type { Change, Mutant } from '../mutant.ts';
import {
  type ChartNodes,
  chartNodesOf,
  rulesNamedIn,
  type StateNode,
  type TransitionNode,
} from './chart-nodes.ts';
import { actionChanges, conjunctsOf, guardChanges, targetChanges } from './transition-changes.ts';

/** `sources` are all files of one chart. */
export function* chartMutants(sources: readonly Source[]): Generator<Mutant> {
  const chart = chartNodesOf(sources);
  for (const source of sources) {
    for (const transition of chart.transitions.filter(({ state }) => state.source === source)) {
      for (const change of transitionChanges(source, chart, transition))
        yield mutantOf(source, nameOf(chart, transition), transition.branch, change);
    }
    for (const state of chart.states.filter((each) => each.source === source)) {
      for (const change of stateChanges(source, chart, state))
        yield mutantOf(source, state.path || chart.id, state.object, change);
    }
  }
}

/**
 * Names a transition for use in a mutant's id: 'leader on ClientProposal if backlogIsFull'. The name omits
 * the index of the branch, so that adding a branch does not change the ids of other mutants.
 */
function nameOf({ id }: ChartNodes, { state, trigger, branch }: TransitionNode): string {
  const guard = ts.isObjectLiteralExpression(branch) ? propertyOf(branch, 'guard') : undefined;
  const conditions = guard === undefined ? [] : conjunctsOf(guard.initializer).map(textWithoutQuotes);
  const name = `${state.path || id} ${trigger}`;
  return conditions.length === 0 ? name : `${name} if ${conditions.join(' and ')}`;
}

const textWithoutQuotes = (node: ts.Node) => node.getText().replace(/\s+/g, ' ').replaceAll("'", '');

function mutantOf(source: Source, location: string, around: ts.Node, change: Change): Mutant {
  const { what, edits, elsewhere = source } = change;
  const line = elsewhere.lineOf(Math.min(...edits.map(({ start }) => start)) + 1);
  const isHere = elsewhere === source;
  return {
    id: `chart: ${location}: ${what}`,
    kind: 'chart',
    path: elsewhere.path,
    line,
    texts: { [elsewhere.path]: elsewhere.with(edits) },
    rules: rulesNamedIn(around),
    span: isHere ? [source.lineOf(around.getStart()), source.lineOf(around.getEnd())] : [line, line],
  };
}

function* transitionChanges(
  source: Source,
  chart: ChartNodes,
  transition: TransitionNode,
): Generator<Change> {
  const { branch } = transition;
  if (ts.isObjectLiteralExpression(branch)) {
    yield* guardChanges(source, branch);
    yield* actionChanges(source, branch, 'actions');
  }
  yield* targetChanges(source, chart, transition);
  yield* branchChanges(source, chart, transition);
  if (transition.state.path === '') yield* inheritanceChanges(source, chart, transition);
}

/** Drops a branch, or tries it after the next one. Drops a timer, or replaces it by another one. */
function* branchChanges(
  source: Source,
  chart: ChartNodes,
  { list, position, property, owner, trigger }: TransitionNode,
): Generator<Change> {
  if (list === null || list.elements.length === 1) {
    yield {
      what: 'transition dropped',
      edits: [source.remove(owner.properties, owner.properties.indexOf(property))],
    };
  } else {
    yield { what: 'branch dropped', edits: [source.remove(list.elements, position)] };
    const [current, next] = [list.elements[position], list.elements[position + 1]];
    if (current && next) yield { what: 'tried after the next branch', edits: source.swap(current, next) };
  }
  if (!trigger.startsWith('after ')) return;
  const own = property.name.getText();
  for (const timer of timersIn(chart).filter((name) => name !== own))
    yield { what: `timer ${own} becomes ${timer}`, edits: [source.replace(property.name, timer)] };
}

/** The names of all timers in the chart. */
function timersIn({ transitions }: ChartNodes): readonly string[] {
  const timers = transitions.flatMap(({ trigger }) =>
    trigger.startsWith('after ') ? [trigger.slice(6)] : [],
  );
  return [...new Set(timers)];
}

/** Disables a root transition, which all roles inherit, in one role. */
function* inheritanceChanges(
  source: Source,
  chart: ChartNodes,
  { branch, trigger }: TransitionNode,
): Generator<Change> {
  const event = trigger.startsWith('on ') ? trigger.slice(3) : null;
  if (event === null || !ts.isObjectLiteralExpression(branch)) return;
  const guard = propertyOf(branch, 'guard');
  const nothing = guard === undefined ? "ignore('mutant')" : `{ ${source.textOf(guard)} }`;
  for (const role of chart.states.filter(({ path }) => path !== '' && !path.includes('.'))) {
    const on = propertyOf(role.object, 'on')?.initializer;
    if (on === undefined || !ts.isObjectLiteralExpression(on)) continue;
    const edits = [shadow(role.source, on, { event, nothing })];
    yield { what: `not in ${role.path}`, edits, elsewhere: role.source };
  }
}

/**
 * Appends a branch without actions to the role's branches for `event`. XState takes that branch instead of
 * the transition that the role inherits from the root.
 */
function shadow(
  source: Source,
  on: ts.ObjectLiteralExpression,
  { event, nothing }: { readonly event: string; readonly nothing: string },
): Edit {
  const own = propertyOf(on, event)?.initializer;
  if (own === undefined) {
    const start = on.properties.pos;
    return { start, end: start, text: ` ${event}: ${nothing},` };
  }
  const branches = ts.isArrayLiteralExpression(own) ? own.elements : [own];
  return source.replace(own, `[${[...branches.map((branch) => source.textOf(branch)), nothing].join(', ')}]`);
}

function* stateChanges(source: Source, chart: ChartNodes, state: StateNode): Generator<Change> {
  yield* actionChanges(source, state.object, 'entry');
  yield* actionChanges(source, state.object, 'exit');
  const initial = propertyOf(state.object, 'initial')?.initializer;
  if (initial === undefined) return;
  const own = initial.getText().slice(1, -1);
  const depth = state.path === '' ? 1 : state.path.split('.').length + 1;
  for (const { path } of chart.states) {
    const parts = path.split('.');
    const name = parts.at(-1) as string;
    const isChild = parts.length === depth && path.startsWith(state.path) && path !== '';
    if (isChild && name !== own)
      yield { what: `starts in ${name}`, edits: [source.replace(initial, `'${name}'`)] };
  }
}
