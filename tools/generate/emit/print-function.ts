/** Prints generated functions, with the parameters that they share, and their calls of rules. */

import { type Branch, type Chart, listOf } from '../chart.ts';
import type { Printer } from '../printer.ts';
import { namesOf } from './names.ts';

export interface FunctionToPrint {
  readonly name: string;
  /** The function is not exported. */
  readonly isPrivate?: boolean;
  readonly parameters: readonly (readonly [name: string, type: string])[];
  readonly returns: string;
  readonly body: readonly string[];
}

/** Unused parameters get an underscore. */
export function printFunction(printer: Printer, printed: FunctionToPrint): void {
  const { name, isPrivate = false, parameters, returns, body } = printed;
  const code = body.filter((line) => !line.trim().startsWith('//')).join('\n');
  const written = parameters.map(([parameter, type]) => {
    const isUsed = new RegExp(`(?<![.'\\w])${parameter}(?!['\\w])`).test(code);
    return `${isUsed ? '' : '_'}${parameter}: ${type}`;
  });
  printer.print(
    `${isPrivate ? '' : 'export '}function ${name}(${written.join(', ')}): ${returns} {`,
    ...body,
    '}',
    '',
  );
}

type Parameters = readonly (readonly [name: string, type: string])[];

/** The type of the parent in the rules of a child. */
const deepReadonly = { name: 'DeepReadonly', file: 'spec/children.ts' };

/**
 * The parameters of a generated function, in order: the state, `between` (such as the event), the effects
 * and, for a child machine, the parent's state.
 */
export function parametersOf(chart: Chart, printer: Printer, between: Parameters = []): Parameters {
  const names = namesOf(chart);
  return [
    [names.variable, printer.type(names.server)],
    ...between,
    ['effects', printer.type(names.effects)],
    ...parentOf(chart, printer),
  ];
}

/** The arguments that match `parametersOf`. All generated functions use the same parameter names. */
export function argumentsOf(chart: Chart, ...between: readonly string[]): string {
  const parent = chart.parent === undefined ? [] : [chart.parent.name];
  return [chart.name, ...between, 'effects', ...parent].join(', ');
}

/**
 * The extra argument with a child's id for `startTimer` and `cancelTimer`; empty if the chart is not a child.
 */
export function idAfter(chart: Chart): string {
  return chart.parent === undefined ? '' : `, ${chart.name}.id`;
}

/**
 * Prints `effects.took(first.leaderAlways + 3)`, or for a child `effects.took('follower', follower.id,
 * first.…)`. The number is relative, so that a new branch changes only the code of its own list.
 */
export function tookBranch(chart: Chart, printer: Printer, branch: Branch): string {
  const { first, handler } = namesOf(chart);
  const child = chart.childOf === undefined ? '' : `'${chart.childOf.one}', ${chart.name}.id, `;
  const position = listOf(branch.source, branch.trigger)?.branches.indexOf(branch) ?? 0;
  const list = `${printer.value(first)}.${handler(branch).name}`;
  return `effects.took(${child}${list}${position === 0 ? '' : ` + ${position}`});`;
}

function parentOf({ parent }: Chart, printer: Printer): Parameters {
  if (parent === undefined) return [];
  return [[parent.name, `${printer.type(deepReadonly)}<${printer.type(parent.stateType)}>`]];
}

type EventArgument = 'event' | 'undefined';

/** `event` is 'undefined' for entry and exit actions, timers and eventless transitions, which have none. */
export function callAction(chart: Chart, printer: Printer, name: string, event: EventArgument): string {
  return callRule(chart, printer, name, [event, 'effects']);
}

/** Guards get no effects, because they only decide. */
export function callGuard(chart: Chart, printer: Printer, name: string, event: EventArgument): string {
  return callRule(chart, printer, name, [event]);
}

function callRule(chart: Chart, printer: Printer, name: string, between: readonly string[]): string {
  const rule = chart.rules.get(name);
  // The checks refuse unknown rules, so this error is a bug in the generator.
  if (rule === undefined)
    throw new RangeError(
      `Cannot print a call of '${name}': no file under spec/rules exports it. Please report this generator bug.`,
    );
  const parent = chart.parent === undefined ? [] : [chart.parent.name];
  const args = [chart.name, ...between, ...parent].slice(0, rule.arity);
  return `${printer.value(rule.symbol)}(${args.join(', ')})`;
}
