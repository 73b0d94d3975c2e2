/** Checks that the signature of each rule accepts the events on which the chart runs it. */

import { atomsOf } from '../../lib/chart/guard.ts';
import { actionsOf, type Chart, type ChartEvent, type Rule, titleOf, triggerText } from '../chart.ts';
import type { Refusal, Refusals } from '../refusal.ts';

/** A location in the chart where rules run. */
interface Use {
  readonly location: string;
  /** Describes the use in error messages, such as "entry of 'leader'". */
  readonly where: string;
}

export function checkSignatures(chart: Chart, refusals: Refusals): void {
  const wellFormed = wellFormedRules(chart, refusals);
  const rulesOf = (names: readonly string[]) => names.flatMap((name) => wellFormed.get(name) ?? []);
  for (const state of chart.states) {
    const locations = [
      ['entry', state.entry, state.entryLocation],
      ['exit', state.exit, state.exitLocation],
    ] as const;
    for (const [what, names, location] of locations) {
      const use = { location, where: `${what} of '${titleOf(chart, state)}'` };
      for (const rule of rulesOf(names)) refuseEventAccess(use, rule, refusals);
    }
  }
  for (const branch of chart.branches) {
    const { trigger, location } = branch;
    const use = { location, where: `${triggerText(trigger)} of '${titleOf(chart, branch.source)}'` };
    const event = chart.events.find((each) => trigger.kind === 'on' && each.name === trigger.event);
    for (const rule of rulesOf([...atomsOf(branch.guard), ...branch.actions])) {
      if (trigger.kind !== 'on') refuseEventAccess(use, rule, refusals);
      else if (event !== undefined) refuseWrongEventType(use, rule, event, refusals);
    }
  }
}

/**
 * The rules whose signature fits their use as a guard or action. The others are refused at their declaration.
 */
function wellFormedRules(chart: Chart, refusals: Refusals): ReadonlyMap<string, Rule> {
  const guards = new Set(chart.branches.flatMap(({ guard }) => atomsOf(guard)));
  const actions = actionsOf(chart);
  return new Map(
    [...chart.rules].filter(([name, rule]) => {
      const wrong =
        (guards.has(name) ? wrongGuard(rule, chart) : null) ?? (actions.has(name) ? wrongAction(rule) : null);
      if (wrong !== null) refusals.add(rule.location, wrong.problem, wrong.fix);
      return wrong === null;
    }),
  );
}

type Wrong = Pick<Refusal, 'problem' | 'fix'> | null;

/** A guard returns a boolean and has no effects. */
function wrongGuard({ name, arity, declaration }: Rule, chart: Chart): Wrong {
  const given = chart.childOf === undefined ? ['state', 'event'] : ['own', 'event', 'parent'];
  if (!declaration.getReturnType().isBoolean())
    return {
      problem: `'${name}' is used as a guard, but does not return a boolean.`,
      fix: 'Return a boolean, or use another guard in the chart.',
    };
  if (arity <= given.length) return null;
  return {
    problem: `'${name}' is used as a guard, but declares ${arity} parameters.`,
    fix: `A guard takes only (${given.join(', ')}). Move its effects into an action.`,
  };
}

/** An action changes the state and requests effects. XState and the generated code ignore its result. */
function wrongAction({ name, declaration }: Rule): Wrong {
  const second = declaration.getParameters()[1]?.getTypeNode()?.getText() ?? '';
  if (/Effects$/.test(second))
    return {
      problem: `'${name}' takes the effects as its second parameter, where it gets the event.`,
      fix: `Write \`_event: unknown\` before \`effects: ${second}\`.`,
    };
  if (declaration.getReturnType().getText() === 'void') return null;
  return {
    problem: `'${name}' is used as an action, but returns a value, which would be lost.`,
    fix: 'Return nothing. Write a result to the state, or request an effect.',
  };
}

/** A rule with a wrong signature is refused once, however many branches name it. */
const topicOf = ({ name }: Rule) => ({ topic: `signature of ${name}` });

function refuseWrongEventType({ location }: Use, rule: Rule, event: ChartEvent, refusals: Refusals): void {
  if (rule.eventType === undefined || event.type.isAssignableTo(rule.eventType)) return;
  const accepted = rule.declaration.getParameters()[1]?.getTypeNode()?.getText() ?? 'something else';
  const problem = `'${rule.name}' runs on ${event.name}, but accepts only ${accepted}.`;
  const fix = `Add ${event.symbol.name} to the type of its second parameter at ${rule.location}, or use another rule here.`;
  refusals.add(location, problem, fix, topicOf(rule));
}

/** Entry and exit actions, timers and eventless transitions have no event of a known type. */
function refuseEventAccess({ location, where }: Use, rule: Rule, refusals: Refusals): void {
  if (rule.eventType === undefined) return;
  const problem = `'${rule.name}' reads the event, but on ${where} the type of the event is not known.`;
  const fix =
    `Declare its second parameter at ${rule.location} as \`_event: unknown\`, ` +
    'or use the rule in a branch under `on`.';
  refusals.add(location, problem, fix, topicOf(rule));
}
