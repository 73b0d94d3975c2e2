/** Prints the code of one branch: report it, leave states, run the actions, enter states. */

import { guardText } from '../../lib/chart/guard.ts';
import type { Branch, Chart } from '../chart.ts';
import { activeLeaves, type Plan, planOf } from '../exits-and-entries.ts';
import { fold, type Importable, type Printer } from '../printer.ts';
import { entryCalls, exitDependsOnLeaf, hasExit } from './emit-enter-exit.ts';
import { namesOf } from './names.ts';
import { argumentsOf, callAction, callGuard, tookBranch } from './print-function.ts';

/** If `isLast` is true, the earlier branches cover all other cases, so the guard is not evaluated. */
export function printBranch(
  chart: Chart,
  printer: Printer,
  branch: Branch,
  isLast: boolean,
): readonly string[] {
  const event = branch.trigger.kind === 'on' ? 'event' : 'undefined';
  const statements = statementsOf(chart, printer, branch, event);
  const comments = commentsOf(branch);
  if (branch.guard === undefined) return [...comments, ...statements];
  if (isLast) return [...comments, `// Here ${guardText(branch.guard)} holds.`, ...statements];
  const guard = guardText(branch.guard, (name) => callGuard(chart, printer, name, event));
  return [...comments, `if (${guard}) {`, ...statements, '}'];
}

function statementsOf(chart: Chart, printer: Printer, branch: Branch, event: 'event' | 'undefined') {
  const names = namesOf(chart);
  const call = (symbol: Importable) => `${printer.value(symbol)}(${argumentsOf(chart)});`;
  const leaves = activeLeaves(branch);
  const plans = leaves.map((leaf) => planOf(branch, leaf));
  const [plan] = plans;
  const outcome = branch.trigger.kind === 'always' ? settlingOf(branch) : String(branch.looksAgain);
  if (plan === undefined) return [`return ${outcome};`];
  const compares = outcome === mixed;
  return [
    tookBranch(chart, printer, branch),
    ...(compares ? [`const before = ${names.variable}.role;`] : []),
    ...exitsOf(chart, branch, plan).map(call),
    ...branch.actions.map((action) => `${callAction(chart, printer, action, event)};`),
    // A child's role is assigned after its entry actions. Rules can read the role through the parent's state
    // at any time, and in XState they see the old role until the transition ends.
    ...(chart.parent === undefined ? roleChange(chart, plans) : []),
    ...entryCalls(chart, printer, plan),
    ...(chart.parent === undefined ? [] : roleChange(chart, plans)),
    compares ? `return ${names.variable}.role === before ? 'unchanged' : 'changed';` : `return ${outcome};`,
  ];
}

/**
 * The exit functions: first those inside the source, which can depend on the active leaf, then those of the
 * source and its ancestors.
 */
function exitsOf(chart: Chart, branch: Branch, plan: Plan): readonly Importable[] {
  const names = namesOf(chart);
  const withExit = plan.left.filter(hasExit);
  if (branch.target === undefined || !exitDependsOnLeaf(branch.source)) return withExit.map(names.exit);
  const outside = withExit.filter((state) => state.order <= branch.source.order);
  return [names.exitInside(branch.source), ...outside.map(names.exit)];
}

function roleChange(chart: Chart, plans: readonly Plan[]): readonly string[] {
  const [plan] = plans;
  if (plan === undefined || plan.entered.length === 0) return [];
  const isKnown = plans.length === 1 && plan.left.at(0) === plan.leaf;
  return isKnown ? [] : [`${chart.name}.role = '${plan.leaf.path}';`];
}

const mixed = 'mixed';

/**
 * The `Settling` result of an eventless branch. XState re-evaluates eventless transitions if the last one ran
 * a rule or changed the active state. If that depends on the active leaf, this returns `mixed`, and the
 * generated code compares the role before and after the branch.
 */
function settlingOf(branch: Branch): string {
  const changes = activeLeaves(branch).map((leaf) => {
    const plan = planOf(branch, leaf);
    const rules = [
      ...branch.actions,
      ...plan.left.flatMap((state) => state.exit),
      ...plan.entered.flatMap((state) => state.entry),
      ...plan.ended.flatMap((state) => state.exit),
    ];
    return plan.leaf !== leaf || rules.length > 0;
  });
  if (changes.every((change) => change)) return "'changed'";
  return changes.some((change) => change) ? mixed : "'unchanged'";
}

/** The comment of a branch, or the reason why it does nothing. */
function commentsOf(branch: Branch): readonly string[] {
  const cited = branch.citation === '' ? '' : `(${branch.citation})`;
  const text = [branch.doc.text, branch.why, cited].filter((part) => part !== '').join(' ');
  return text === '' ? [] : fold(text, 100).map((line) => `// ${line}`);
}
