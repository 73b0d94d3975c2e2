/** Reads one machine: the states from XState, the events and rules from the types of the specification. */

import type { AnyStateMachine } from 'xstate';
import { closestName } from '../../runtime/base/closest-name.ts';
import {
  actionsOf,
  type Chart,
  type ChartEvent,
  type ChartState,
  type ChildOf,
  type Exclusions,
  type Rule,
} from './chart.ts';
import type { ChartSyntax } from './chart-syntax.ts';
import { fixForName } from './check/check-names.ts';
import { isTypo } from './diagnostics/suggestions.ts';
import { pascal } from './emit/names.ts';
import { readAlphabet } from './read-alphabet.ts';
import { StateReader } from './read-states.ts';
import type { Refusals } from './refusal.ts';
import type { FunctionDeclaration, SpecSource, Type } from './spec-source.ts';

/** A chart, with further data for the checks. */
export interface ReadChart {
  readonly chart: Chart;
  readonly machine: AnyStateMachine;
  readonly syntax: ChartSyntax;
  /**
   * False if the chart uses an unsupported feature that may lead to a state. Reachability is then unknown.
   */
  readonly hasAllPaths: boolean;
}

/** Returns undefined if the other checks cannot run. `refusals` then has the reason. */
export function readChart(
  source: SpecSource,
  syntax: ChartSyntax,
  machine: AnyStateMachine,
  refusals: Refusals,
): ReadChart | undefined {
  const reader = new StateReader(machine, syntax, refusals);
  const root = reader.read();
  refuseNames(machine.id, reader.states, refusals);
  const rules = readRules(source);
  const named = [...actionsOf(reader)].flatMap((name) => rules.get(name) ?? []);
  const types = findTypes(source, syntax, machine.id, named);
  for (const [role, type] of Object.entries(types)) {
    if (type !== undefined) continue;
    const problem = `The type of the ${role} of machine '${machine.id}' cannot be found.`;
    refusals.add(
      syntax.location([]),
      problem,
      `Export it from a file in spec/, and use it in setup({ types }) or as a parameter of a rule.`,
      { rank: 'cause' },
    );
  }
  if (types.state === undefined || types.events === undefined || types.effects === undefined)
    return undefined;
  refuseUntyped(syntax, types, refusals);
  const events: readonly ChartEvent[] = readAlphabet(source, types.events, refusals);
  const chart: Chart = {
    name: machine.id,
    source: source.pathOf(syntax.file),
    root,
    states: reader.states,
    branches: reader.branches,
    events,
    rules,
    delays: new Map(Object.entries(machine.implementations.delays as Readonly<Record<string, number>>)),
    exclusions: readExclusions(machine, syntax, refusals),
    stateType: source.importable(types.state),
    eventUnion: source.importable(types.events),
    effectsType: source.importable(types.effects),
    childOf: readChildOf(machine, syntax, refusals),
    parent: undefined,
    children: [],
  };
  return { chart, machine, syntax, hasAllPaths: reader.hasAllPaths };
}

/**
 * Requires setup() to declare the types of the context and the events. Without them, XState's types accept
 * either no event or any event.
 */
function refuseUntyped(
  syntax: ChartSyntax,
  { state, events }: Readonly<Record<'state' | 'events', { getName(): string } | undefined>>,
  refusals: Refusals,
): void {
  const missing = ['context', 'events'].filter((key) => syntax.typesInSetup(key).length === 0);
  if (missing.length === 0) return;
  const problem = `setup() does not give the type of ${missing.join(' and ')}.`;
  const fix = `Write types: { context: {} as ${state?.getName()}, events: {} as ${events?.getName()} }.`;
  refusals.add(syntax.locationOfSetup, problem, fix, { rank: 'cause' });
}

function readRules(source: SpecSource): ReadonlyMap<string, Rule> {
  const rules = new Map<string, Rule>();
  for (const [name, declaration] of source.rules) {
    rules.set(name, {
      name,
      symbol: source.importable(declaration),
      declaration,
      arity: declaration.getParameters().length,
      eventType: eventTypeOf(declaration),
      location: source.location(declaration),
    });
  }
  return rules;
}

/** A parameter of type `unknown` counts as unused. */
function eventTypeOf(declaration: FunctionDeclaration): Type | undefined {
  const type = declaration.getParameters()[1]?.getType();
  return type?.isUnknown() ? undefined : type;
}

/**
 * Finds the types of the machine's state, events and effects. It looks in the signatures of the rules, in
 * setup(), and for conventional names such as `ServerEffects`.
 */
function findTypes(source: SpecSource, syntax: ChartSyntax, name: string, rules: readonly Rule[]) {
  const find = (names: readonly (string | undefined)[]) =>
    names.map((each = '') => source.typeNamed(each)).find((found) => found !== undefined);
  const parameter = (position: number) =>
    rules.map(({ declaration }) => declaration.getParameters()[position]?.getTypeNode()?.getText());
  return {
    state: find([...parameter(0), ...syntax.typesInSetup('context'), `${pascal(name)}State`]),
    events: find([...syntax.typesInSetup('events'), `${pascal(name)}Event`]),
    effects: find([`${pascal(name)}Effects`, ...parameter(2), 'Effects']),
  };
}

/** Refuses a machine id or state name that cannot be used in the names of generated functions and files. */
function refuseNames(name: string, [root, ...others]: readonly ChartState[], refusals: Refusals): void {
  const isName = (name: string) => /^[a-z][A-Za-z0-9]*$/.test(name);
  if (root !== undefined && !isName(name)) {
    refusals.add(
      root.location,
      `The id '${name}' cannot be the name of a folder and of a variable.`,
      fixForName,
    );
  }
  for (const state of others) {
    const key = keyOf(state);
    if (!isName(key))
      refusals.add(
        state.location,
        `The state '${state.path}' cannot be part of the name of a function.`,
        fixForName,
      );
    if (state.parent?.path === '' && key === name) {
      refusals.add(
        state.location,
        `The state '${key}' has the same name as its machine.`,
        'Rename one of them.',
      );
    }
  }
}

/** The name of a state without the path of its parent. A computed name can contain a dot. */
function keyOf({ path, parent }: ChartState): string {
  return parent === undefined || parent.path === '' ? path : path.slice(parent.path.length + 1);
}

const relations = ['exclusive', 'atMostOne', 'implies'] as const;
const known = [...relations, 'childOf', 'paper', 'thesis'];

export function readExclusions(
  machine: AnyStateMachine,
  syntax: ChartSyntax,
  refusals: Refusals,
): Exclusions {
  const meta = (machine.root.meta ?? {}) as Readonly<Record<string, unknown>>;
  for (const key of Object.keys(meta).filter((each) => !known.includes(each))) {
    const meant = closestName(key, known);
    if (!isTypo(key, meant)) continue;
    const location = syntax.location(['meta', key]);
    refusals.add(location, `meta.${key} has no meaning.`, `Did you mean '${meant}'?`, { rank: 'cause' });
  }
  const read = (key: (typeof relations)[number]) => {
    const groups = meta[key] ?? [];
    if (areGroups(groups)) return groups;
    const problem = `meta.${key} is not a list of groups of guards.`;
    const fix = `Write ${key}: [['…', '…']], also for one group.`;
    refusals.add(syntax.location(['meta', key]), problem, fix, { rank: 'cause' });
    return [];
  };
  return { exclusive: read('exclusive'), atMostOne: read('atMostOne'), implies: read('implies') };
}

function areGroups(value: unknown): value is readonly (readonly string[])[] {
  const isGroup = (group: unknown) => Array.isArray(group) && group.every((name) => typeof name === 'string');
  return Array.isArray(value) && value.every(isGroup);
}

function readChildOf(machine: AnyStateMachine, syntax: ChartSyntax, refusals: Refusals): ChildOf | undefined {
  const { childOf } = (machine.root.meta ?? {}) as { readonly childOf?: Partial<ChildOf> };
  if (childOf === undefined) return undefined;
  const { parent, all, one } = childOf;
  const isName = (name: unknown) => typeof name === 'string' && /^[a-z][A-Za-z0-9]*$/.test(name);
  if ([parent, all, one].every(isName)) return childOf as ChildOf;
  const problem = 'meta.childOf must have three names: parent, all and one.';
  const fix =
    "Write the id of the parent machine and names for all children and for one, as in { parent: 'server', all: 'followers', one: 'follower' }.";
  refusals.add(syntax.location(['meta', 'childOf']), problem, fix, { rank: 'cause' });
  return undefined;
}
