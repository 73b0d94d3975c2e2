/** Checks that the state, the effects and the events of a parent declare its children. */

import { type Chart, leavesOf, timersOf } from '../chart.ts';
import type { Refusals } from '../refusal.ts';
import {
  type InterfaceDeclaration,
  Node,
  type SpecSource,
  stringLiterals,
  type Type,
  type TypeAliasDeclaration,
} from '../spec-source.ts';

/** A child machine with all data that its checks need. */
export interface ChildToCheck {
  readonly source: SpecSource;
  readonly chart: Chart;
  readonly parent: Chart;
  /** `all` and `one` are the names from `meta.childOf`, such as 'followers' and 'follower'. */
  readonly all: string;
  readonly one: string;
  /** The location of `meta.childOf`. */
  readonly location: string;
  readonly refusals: Refusals;
}

/** Returns the type of the children's commands in the parent's effects, if it is declared. */
export function checkChildDeclarations(child: ChildToCheck): Type | undefined {
  checkOwn(child);
  checkParentState(child);
  checkTimeout(child);
  return readCommands(child);
}

function checkOwn({ source, chart, one, refusals }: ChildToCheck): void {
  const own = source.typeNamed(chart.stateType.name);
  if (own !== undefined && own.getType().getProperty('id') === undefined) {
    const problem = `${chart.stateType.name} has no field \`id\`.`;
    refusals.add(
      source.location(own),
      problem,
      `Add \`readonly id\`: it identifies the ${one} to which a timer belongs.`,
    );
  }
  if (chart.root.children.length > 0) return;
  const problem = `The chart of a ${one} has no states.`;
  refusals.add(
    chart.root.location,
    problem,
    'Add states, or delete the chart and keep plain data in the state of the parent.',
  );
}

/**
 * The parent's state must declare its children with the read-only type `Children`, so that only the child
 * chart can change them.
 */
function checkParentState({ source, chart, parent, all, refusals }: ChildToCheck): void {
  const state = source.typeNamed(parent.stateType.name);
  if (state === undefined) return;
  const field = propertyOf(state, all);
  const [, held] = field?.getSymbol()?.getName() === 'ReadonlyMap' ? field.getTypeArguments() : [];
  const role = held?.getProperty('role')?.getTypeAtLocation(state);
  const roles = role && stringLiterals(role);
  if (roles === undefined) {
    const problem = `${parent.stateType.name} has no field '${all}' of type Children.`;
    const fix = `Add \`${all}: Children<${chart.stateType.name}, …Role>\`, with Children from spec/children.ts.`;
    refusals.add(source.location(state), problem, fix);
    return;
  }
  const states = leavesOf(chart.root).map(({ path }) => path);
  const differ = differencesOf(states, roles, 'not a state');
  if (differ.length === 0) return;
  const problem = `The roles of '${all}' in ${parent.stateType.name} are not the states of ${chart.name}: ${differ.join(', ')}.`;
  const declared = role?.getAliasSymbol()?.getDeclarations()[0] ?? state;
  refusals.add(source.location(declared), problem, `Write the type of the role as ${union(states)}.`);
}

/**
 * Checks that the parent declares an event for the timeouts of its children. These timeouts are delivered to
 * the parent, whose chart decides whether to pass them on.
 */
function checkTimeout({ source, chart, parent, one, refusals }: ChildToCheck): void {
  const timers = timersOf(chart);
  if (timers.length === 0) return;
  const name = `${one.charAt(0).toUpperCase()}${one.slice(1)}Timeout`;
  const shape = `{ readonly type: '${name}'; readonly id: ${chart.stateType.name}['id']; readonly timer: ${union(timers)} }`;
  const events = source.typeNamed(parent.eventUnion.name);
  const event = parent.events.find((each) => each.name === name);
  const declaration = event === undefined ? undefined : source.typeNamed(event.symbol.name);
  if (declaration === undefined) {
    const problem = `${parent.name} has no event for the timeouts of a ${one}.`;
    const location = events === undefined ? parent.root.location : source.location(events);
    refusals.add(location, problem, `Add to ${parent.eventUnion.name} an interface ${name} ${shape}.`);
    return;
  }
  const timer = propertyOf(declaration, 'timer');
  const named = (timer && stringLiterals(timer)) ?? [];
  const differ = differencesOf(timers, named, 'not a timer');
  const hasId = propertyOf(declaration, 'id') !== undefined;
  if (differ.length === 0 && hasId) return;
  const written = Node.isInterfaceDeclaration(declaration) && declaration.getProperty('timer')?.getTypeNode();
  const list = written ? source.typeNamed(written.getText()) : undefined;
  if (hasId && list !== undefined) {
    const wrong = `${list.getName()} does not list the timers of a ${one}: ${differ.join(', ')}.`;
    refusals.add(source.location(list), wrong, `Write this type as ${union(timers)}.`);
    return;
  }
  const problem = `${name} does not match the timers of a ${one}.`;
  refusals.add(source.location(declaration), problem, `Declare it as ${shape}.`);
}

/** Lists the mismatches between two sets of names: "'rest' is missing", "'pause' is not a timer". */
function differencesOf(
  actual: readonly string[],
  declared: readonly string[],
  none: string,
): readonly string[] {
  return [
    ...actual.filter((name) => !declared.includes(name)).map((name) => `'${name}' is missing`),
    ...declared.filter((name) => !actual.includes(name)).map((name) => `'${name}' is ${none}`),
  ];
}

function readCommands({ source, chart, parent, all, one, refusals }: ChildToCheck): Type | undefined {
  const ownEffects = source.typeNamed(chart.effectsType.name);
  const effects = source.typeNamed(parent.effectsType.name);
  if (ownEffects !== undefined && propertyOf(ownEffects, all) !== undefined) {
    const problem = `With ${chart.effectsType.name}, a ${one} could give commands to other ${all}.`;
    const fix = `Move \`${all}\` to ${parent.effectsType.name}, which only the rules of ${parent.name} get.`;
    refusals.add(source.location(ownEffects), problem, fix);
  }
  if (effects === undefined) return undefined;
  const commands = propertyOf(effects, all);
  if (commands?.getSymbol()?.getName() === 'ChildCommands') return commands;
  const problem = `${parent.effectsType.name} has no commands for ${all}.`;
  const type = `ChildCommands<${chart.stateType.name}, ${chart.eventUnion.name}, ${union(timersOf(chart)) || 'never'}>`;
  refusals.add(
    source.location(effects),
    problem,
    `Add \`readonly ${all}: ${type}\`, with ChildCommands from spec/children.ts.`,
  );
  return undefined;
}

function propertyOf(
  declaration: InterfaceDeclaration | TypeAliasDeclaration,
  name: string,
): Type | undefined {
  return declaration.getType().getProperty(name)?.getTypeAtLocation(declaration);
}

function union(names: readonly string[]): string {
  return names.map((name) => `'${name}'`).join(' | ');
}
