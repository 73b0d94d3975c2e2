/** Checks a child machine against its parent: types, rules and commands. */

import { atomsOf } from '../../lib/chart/guard.ts';
import { actionsOf, type Branch, type ChartState, lineage, type Rule, timersOf, titleOf } from '../chart.ts';
import { activeLeaves, planOf } from '../exits-and-entries.ts';
import type { ReadChart } from '../read-chart.ts';
import { type CalledCommands, CommandReader } from '../read-child-commands.ts';
import type { Refusals } from '../refusal.ts';
import { type FunctionDeclaration, Node, type SpecSource } from '../spec-source.ts';
import { type ChildToCheck, checkChildDeclarations } from './child-declarations.ts';

export function checkChild(source: SpecSource, { chart, syntax }: ReadChart, refusals: Refusals): void {
  const { parent, childOf } = chart;
  if (parent === undefined || childOf === undefined) return;
  const { all, one } = childOf;
  const location = syntax.location(['meta', 'childOf']);
  const child: ChildToCheck = { source, chart, parent, all, one, location, refusals };
  const commands = checkChildDeclarations(child);
  checkChildRules(child);
  if (commands !== undefined) checkChildCommands(child, new CommandReader(parent, commands));
}

const ordinals = ['first', 'second', 'third', 'fourth'];

/** Actions take (own, event, effects, parent), guards (own, event, parent). They change only the child. */
function checkChildRules(child: ChildToCheck): void {
  const { chart } = child;
  const guards = new Set(chart.branches.flatMap(({ guard }) => atomsOf(guard)));
  const actions = actionsOf(chart);
  for (const name of new Set([...guards, ...actions])) {
    const rule = chart.rules.get(name);
    if (rule === undefined) continue;
    checkOwn(child, rule);
    if (actions.has(name)) checkEffects(child, rule);
    checkParent(child, rule, guards.has(name) ? 2 : 3);
  }
}

function checkOwn({ source, chart, one, refusals }: ChildToCheck, rule: Rule): void {
  const own = source.typeNamed(chart.stateType.name)?.getType();
  const first = rule.declaration.getParameters()[0];
  if (own === undefined || first === undefined || own.isAssignableTo(first.getType())) return;
  const problem = `'${rule.name}' is a rule of a ${one}, but its first parameter is ${textOf(rule, 0)}.`;
  const fix = 'An action of a child takes (own, event, effects, parent), a guard takes (own, event, parent).';
  refusals.add(rule.location, problem, fix);
}

function checkEffects({ source, chart, one, refusals }: ChildToCheck, rule: Rule): void {
  const effects = source.typeNamed(chart.effectsType.name)?.getType();
  const third = rule.declaration.getParameters()[2];
  if (effects === undefined || third === undefined || effects.isAssignableTo(third.getType())) return;
  const problem = `'${rule.name}' needs ${textOf(rule, 2)}, but the rules of a ${one} get only ${chart.effectsType.name}.`;
  refusals.add(rule.location, problem, 'Move these effects to an action of the parent.');
}

/**
 * The parent parameter must be `DeepReadonly`. A shallow `Readonly` would let a child mutate the parent's
 * arrays.
 */
function checkParent({ parent, refusals }: ChildToCheck, rule: Rule, position: number): void {
  const parameter = rule.declaration.getParameters()[position];
  if (
    parameter === undefined ||
    isDeeplyReadonly(rule.declaration, textOf(rule, position), parent.stateType.name)
  )
    return;
  const problem = `'${rule.name}' could change its parent: its ${ordinals[position]} parameter, ${textOf(rule, position)}, is not deeply read-only.`;
  const fix = `Declare it as DeepReadonly<${parent.stateType.name}>, with DeepReadonly from spec/children.ts.`;
  refusals.add(rule.location, problem, fix);
}

/** Accepts the type itself, or an alias of it in the same file. */
function isDeeplyReadonly(rule: FunctionDeclaration, text: string, state: string): boolean {
  if (text === `DeepReadonly<${state}>`) return true;
  const alias = rule.getSourceFile().getTypeAlias(text)?.getTypeNode();
  return alias !== undefined && Node.isTypeReference(alias) && isDeeplyReadonly(rule, alias.getText(), state);
}

function textOf(rule: Rule, position: number): string {
  return rule.declaration.getParameters()[position]?.getTypeNode()?.getText() ?? 'untyped';
}

/** A parent must close each child that it opens, and send each event that a child handles. */
function checkChildCommands(child: ChildToCheck, reader: CommandReader): void {
  const { parent } = child;
  refuseMissingCommands(child, reader.ofRules([...actionsOf(parent)]));
  for (const state of parent.states) refuseOpenEntry(child, reader, state);
  for (const branch of parent.branches) refuseOpenBranch(child, reader, branch);
}

/**
 * Missing commands are secondary errors, because a command with a misspelt event or a wrong type also looks
 * missing.
 */
const secondary = { rank: 'secondary' } as const;

function refuseMissingCommands(
  { source, chart, parent, all, one, location, refusals }: ChildToCheck,
  called: CalledCommands,
): void {
  const by = `in a rule that the chart of ${parent.name} uses`;
  if (!called.opens) {
    const problem = `No rule of ${parent.name} opens a ${one}.`;
    refusals.add(location, problem, `Call effects.${all}.open(id, …) ${by}.`, secondary);
  }
  for (const event of chart.events.filter(({ name }) => !called.tells.has(name))) {
    const declaration = source.typeNamed(event.symbol.name);
    const problem = `No rule of ${parent.name} sends ${event.name} to a ${one}.`;
    const fix = `Call effects.${all}.tell(id, …) with it ${by}, or delete the event.`;
    refusals.add(
      declaration === undefined ? location : source.location(declaration),
      problem,
      fix,
      secondary,
    );
  }
  if (timersOf(chart).length > 0 && !called.expires) {
    const problem = `No rule of ${parent.name} passes timeouts on to a ${one}.`;
    refusals.add(location, problem, `Call effects.${all}.expire(event.id, event.timer) ${by}.`, secondary);
  }
}

function refuseOpenEntry(
  { parent, all, one, refusals }: ChildToCheck,
  reader: CommandReader,
  state: ChartState,
): void {
  if (!reader.ofRules(state.entry).opens || reader.ofRules(state.exit).closes) return;
  const problem = `The entry of '${titleOf(parent, state)}' opens ${all}, but its exit closes none.`;
  refusals.add(state.entryLocation, problem, fixFor(all, one));
}

/**
 * If a branch opens a child, one of the states that are active afterwards must close the child on exit. This
 * must hold for every leaf state in which the branch can be taken.
 */
function refuseOpenBranch(
  { parent, all, one, refusals }: ChildToCheck,
  reader: CommandReader,
  branch: Branch,
): void {
  if (!reader.ofRules(branch.actions).opens) return;
  const closes = (state: ChartState) => reader.ofRules(state.exit).closes;
  if (activeLeaves(branch).every((leaf) => lineage(planOf(branch, leaf).leaf).some(closes))) return;
  const where = titleOf(parent, branch.source);
  const problem = `A branch of '${where}' opens a ${one}, but no state that is active afterwards closes it on exit.`;
  refusals.add(branch.location, problem, fixFor(all, one));
}

function fixFor(all: string, one: string): string {
  return `Call effects.${all}.close(id) for every ${one} in an exit action of that state.`;
}
