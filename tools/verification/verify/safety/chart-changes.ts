/** Compares the charts before and after an edit, to find the transitions that behave differently. */

import { cpSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { buildSync } from 'esbuild';
import type { AnyStateMachine, AnyStateNode, AnyTransitionDefinition } from 'xstate';
import { isEditorFile } from '../../../lib/source-file.ts';
import { crossingOf, nameOfAction, searchedCharts } from './rules-of-branch.ts';
import type { SpecEdit } from './spec-edit.ts';

/** The name of a guard, or the function that XState's `and`, `or` or `not` returns. */
type Condition = string | { readonly name: string; readonly guards: readonly Condition[] } | undefined;

/** One alternative of a transition. */
export interface Transition {
  /** As in searched-branches.ts. */
  readonly state: string;
  readonly on: string;
  /** Its position among the alternatives that the state has for this event. */
  readonly position: number;
  readonly condition: Condition;
  /** The guards in its condition. */
  readonly guards: readonly string[];
  /** Its actions, with those of the states that it leaves and enters. */
  readonly actions: readonly string[];
  /** Equal for two transitions that do the same, after the same delay. */
  readonly effect: string;
}

interface Chart {
  /** For each innermost state and event, the alternatives in the order in which they are tried. */
  readonly choices: (state: readonly string[], on: string) => readonly Transition[];
  readonly innermostStates: readonly (readonly string[])[];
  readonly transitions: readonly Transition[];
  /** Groups of guards of which at most one holds. */
  readonly exclusive: readonly (readonly string[])[];
}

export interface ChartChanges {
  readonly transitions: readonly Transition[];
  /** New transitions, and those whose condition, target, actions or delay were edited. */
  readonly edited: readonly Transition[];
  /** Transitions that take over from another one, because that one or its guard was edited or removed. */
  readonly takingOver: ReadonlySet<Transition>;
}

/** `changedFunctions` are the edited functions and their callers. */
export function compareCharts(
  root: string,
  edit: Pick<SpecEdit, 'before'>,
  changedFunctions: ReadonlySet<string>,
): ChartChanges {
  const charts = readCharts(join(root, 'spec'));
  const isChartEdited = [...edit.before.keys()].some((path) => path.startsWith('spec/machines/'));
  const oldCharts = isChartEdited ? readOldCharts(root, edit) : charts;
  const textOf = ({ state, on, condition, effect }: Transition) =>
    `${state} ${on} ${conditionText(condition)} ${effect}`;
  const oldTransitions = oldCharts.flatMap((chart) => chart.transitions);
  const known = new Set(oldTransitions.map(textOf));
  const transitions = charts.flatMap((chart) => chart.transitions);
  return {
    transitions,
    edited: transitions.filter((transition) => !known.has(textOf(transition))),
    takingOver: new Set(charts.flatMap((chart, at) => takingOver(chart, oldCharts[at], changedFunctions))),
  };
}

/** Tries all values of the guards in all states. A changed guard may have had the other value before. */
function takingOver(chart: Chart, old: Chart | undefined, changed: ReadonlySet<string>): Transition[] {
  const found: Transition[] = [];
  const oldName = (guard: string) => (changed.has(guard) ? `old ${guard}` : guard);
  const compare = (now: readonly Transition[], before: readonly Transition[], values: GuardValues): void => {
    if (chart.exclusive.some((group) => group.filter((guard) => values.get(guard)).length > 1)) return;
    const taken = firstEnabled(now, values, (guard) => guard);
    const takenBefore = firstEnabled(before, values, oldName);
    const open = [taken, takenBefore].find((result) => typeof result === 'string');
    if (open !== undefined) {
      for (const value of [true, false]) compare(now, before, new Map(values).set(open, value));
    } else if (
      typeof taken === 'object' &&
      taken.effect !== (takenBefore as Transition | undefined)?.effect
    ) {
      found.push(taken);
    }
  };
  for (const on of new Set(chart.transitions.map((transition) => transition.on)))
    for (const state of chart.innermostStates)
      compare(chart.choices(state, on), old?.choices(state, on) ?? [], new Map());
  return found;
}

type GuardValues = ReadonlyMap<string, boolean>;

/** Returns the name of a guard instead, if the result depends on it and `values` lacks it. */
function firstEnabled(
  choices: readonly Transition[],
  values: GuardValues,
  nameOf: (guard: string) => string,
): Transition | string | undefined {
  const evaluate = (condition: Condition): boolean | string => {
    if (condition === undefined) return true;
    if (typeof condition === 'string') return values.get(nameOf(condition)) ?? nameOf(condition);
    const results = condition.guards.map(evaluate);
    if (condition.name === 'or') return results.find((result) => result !== false) ?? false;
    const all = results.find((result) => result !== true) ?? true;
    return condition.name === 'not' && typeof all === 'boolean' ? !all : all;
  };
  for (const choice of choices) {
    const result = evaluate(choice.condition);
    if (result !== false) return result === true ? choice : result;
  }
  return undefined;
}

function conditionText(condition: Condition): string {
  if (condition === undefined || typeof condition === 'string') return condition ?? '';
  return `${condition.name}(${condition.guards.map(conditionText).join()})`;
}

const guardsIn = (condition: Condition): readonly string[] =>
  typeof condition === 'string' ? [condition] : (condition?.guards.flatMap(guardsIn) ?? []);

/** Empty if the spec before the edit cannot be loaded, so that every transition counts as new. */
function readOldCharts(root: string, { before }: Pick<SpecEdit, 'before'>): readonly Chart[] {
  const folder = mkdtempSync(join(tmpdir(), 'raftchart-old-spec-'));
  try {
    const filter = (path: string) => !isEditorFile(path);
    cpSync(join(root, 'spec'), join(folder, 'spec'), { recursive: true, dereference: true, filter });
    for (const [path, text] of before) {
      mkdirSync(dirname(join(folder, path)), { recursive: true });
      writeFileSync(join(folder, path), text ?? '');
    }
    return readCharts(join(folder, 'spec'));
  } catch {
    return [];
  } finally {
    rmSync(folder, { recursive: true });
  }
}

/** Bundles the charts of a folder, because `import` would return the modules that it has cached. */
function readCharts(spec: string): readonly Chart[] {
  const require = createRequire(import.meta.url);
  const files = searchedCharts.map(({ file }) => `require('./machines/${file}')`);
  const { outputFiles } = buildSync({
    stdin: { contents: `module.exports = [${files.join()}];`, resolveDir: spec },
    bundle: true,
    packages: 'external',
    format: 'cjs',
    write: false,
    logLevel: 'silent',
  });
  const bundle = { exports: [] as object[] };
  new Function('module', 'require', outputFiles[0]?.text ?? '')(bundle, require);
  return searchedCharts.map(({ prefix, machine: { id } }, at) => {
    const exported: AnyStateMachine[] = Object.values(bundle.exports[at] ?? {});
    return readChart(exported.find((machine) => machine.id === id) as AnyStateMachine, prefix);
  });
}

function readChart(machine: AnyStateMachine, prefix: string): Chart {
  const statesIn = (state: AnyStateNode): AnyStateNode[] => [
    state,
    ...Object.values(state.states).flatMap(statesIn),
  ];
  const states = statesIn(machine.root);
  const transitions = states.flatMap((state) => transitionsOf(machine, state, prefix));
  const declared = (state: readonly string[], on: string) =>
    transitions.filter((one) => one.on === on && one.state === prefix + state.join('.'));
  const choices: Chart['choices'] = (state, on) =>
    state.length === 0 ? declared(state, on) : [...declared(state, on), ...choices(state.slice(0, -1), on)];
  const { exclusive = [], atMostOne = [] } = machine.root.meta ?? {};
  return {
    choices,
    innermostStates: states.filter(({ type }) => type === 'atomic').map(({ path }) => path),
    transitions,
    exclusive: [...exclusive, ...atMostOne],
  };
}

function transitionsOf(machine: AnyStateMachine, source: AnyStateNode, prefix: string): Transition[] {
  const state = source.path.join('.');
  const lists: [string, readonly AnyTransitionDefinition[]][] = [
    ...source.transitions,
    ['always', source.always ?? []],
  ];
  return lists.flatMap(([event, alternatives]) => {
    const timer = /^xstate\.after\.(\w+)/.exec(event)?.[1];
    const on = timer === undefined ? event : `after ${timer}`;
    const delay = timer && machine.implementations.delays[timer];
    return alternatives.map(({ guard, reenter, target: targets, actions: own }, position) => {
      const target = targets?.[0]?.path.join('.') ?? null;
      const crossing = crossingOf(machine, { state, target, reenter });
      // XState adds actions of its own, which start and cancel the timers.
      const named = [...own.map(nameOfAction), ...crossing.actions];
      const actions = named.filter((name) => name in machine.implementations.actions);
      const effect = JSON.stringify([crossing.entered.map(({ id }) => id), actions, delay]);
      const condition = guard as Condition;
      return { state: prefix + state, on, position, condition, guards: guardsIn(condition), actions, effect };
    });
  });
}
