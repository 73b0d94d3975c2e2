/** Emits dispatch.ts and settle.ts, which call the handler of the active state. */

import {
  type BranchList,
  type Chart,
  endsChart,
  leavesOf,
  lineage,
  listOf,
  nearestList,
  type Trigger,
  timersOf,
} from '../chart.ts';
import { type GeneratedFile, Printer } from '../printer.ts';
import { groupBy } from './group-by.ts';
import { kebab, namesOf } from './names.ts';
import { argumentsOf, parametersOf, printFunction } from './print-function.ts';

export function emitDispatch(chart: Chart): GeneratedFile {
  const names = namesOf(chart);
  const triggers = triggersOf(chart);
  const printer = new Printer(`${kebab(chart.name)}/dispatch.ts`, chart.source, [
    names.dispatch.name,
    'dispatchTimeout',
    ...triggers.map((trigger) => names.dispatcher(trigger).name),
  ]);
  printDispatch(chart, printer);
  if (chart.parent !== undefined) printDispatchTimeout(chart, printer);
  for (const trigger of triggers) printByRole(chart, printer, trigger);
  return printer.file();
}

/** Returns no file if the chart has no eventless transitions. */
export function emitSettle(chart: Chart): readonly GeneratedFile[] {
  if (!settles(chart)) return [];
  const printer = new Printer(`${kebab(chart.name)}/settle.ts`, chart.source, ['settleOnce']);
  printSettleOnce(chart, printer);
  return [printer.file()];
}

/** True if the chart has eventless transitions. */
export function settles(chart: Chart): boolean {
  return chart.states.some((state) => listOf(state, { kind: 'always' }) !== undefined);
}

function triggersOf(chart: Chart): readonly Trigger[] {
  return [
    ...chart.events.map(({ name }) => ({ kind: 'on', event: name }) as const),
    ...timersOf(chart).map((timer) => ({ kind: 'after', timer }) as const),
  ];
}

function printDispatch(chart: Chart, printer: Printer): void {
  const isChild = chart.parent !== undefined;
  const union = printer.type(chart.eventUnion);
  const event = isChild ? union : `${union} | ${printer.type(namesOf(chart).timeout)}`;
  printer.doc(
    'Calls the handler of the active state. Returns true if the same event must be processed again.',
  );
  printFunction(printer, {
    name: 'dispatch',
    parameters: parametersOf(chart, printer, [['event', event]]),
    returns: 'boolean',
    body: [
      'switch (event.type) {',
      ...chart.events.flatMap(({ name }) => [
        `case '${name}':`,
        `return ${dispatcherOf(chart, printer, { kind: 'on', event: name })}(${argumentsOf(chart, 'event')});`,
      ]),
      ...(isChild ? [] : ["case 'Timeout':", ...byTimer(chart, printer, 'event.timer')]),
      '}',
    ],
  });
}

/**
 * Prints `dispatchTimeout`. A child needs it, because its timeouts come from the parent instead of as events.
 */
function printDispatchTimeout(chart: Chart, printer: Printer): void {
  printer.doc(
    'Calls the handler of the active state for a timer. A timer that no active state has started is ignored.',
  );
  printFunction(printer, {
    name: 'dispatchTimeout',
    parameters: parametersOf(chart, printer, [['timer', printer.type(namesOf(chart).timer)]]),
    returns: 'boolean',
    body: byTimer(chart, printer, 'timer'),
  });
}

const dispatcherOf = (chart: Chart, printer: Printer, trigger: Trigger) =>
  printer.value(namesOf(chart).dispatcher(trigger));

function byTimer(chart: Chart, printer: Printer, timer: string): readonly string[] {
  const cases = timersOf(chart).flatMap((name) => [
    `case '${name}':`,
    `return ${dispatcherOf(chart, printer, { kind: 'after', timer: name })}(${argumentsOf(chart)});`,
  ]);
  return cases.length === 0 ? ['return false;'] : [`switch (${timer}) {`, ...cases, '}'];
}

function printSettleOnce(chart: Chart, printer: Printer): void {
  printer.doc('Takes the first enabled eventless transition of the active state, if there is one.');
  printFunction(printer, {
    name: 'settleOnce',
    parameters: parametersOf(chart, printer),
    returns: printer.type(namesOf(chart).settling),
    body: byRole(chart, printer, { kind: 'always' }),
  });
}

function printByRole(chart: Chart, printer: Printer, trigger: Trigger): void {
  const event = chart.events.find(({ name }) => trigger.kind === 'on' && name === trigger.event);
  printFunction(printer, {
    name: namesOf(chart).dispatcher(trigger).name,
    isPrivate: true,
    parameters: parametersOf(
      chart,
      printer,
      event === undefined ? [] : [['event', printer.type(event.symbol)]],
    ),
    returns: 'boolean',
    body: byRole(chart, printer, trigger),
  });
}

/** A handler that is shared by more than this many states becomes the default case. */
const DEFAULT_CASE_THRESHOLD = 3;

/** Prints a switch over the active state. States with the same handler share a case. */
function byRole(chart: Chart, printer: Printer, trigger: Trigger): readonly string[] {
  const names = namesOf(chart);
  const event = trigger.kind === 'on' ? ['event'] : [];
  const call = (list: BranchList) =>
    `return ${printer.value(names.handler(list))}(${argumentsOf(chart, ...event)});`;
  const otherwise = trigger.kind === 'always' ? "return 'at rest';" : 'return false;';
  const leaves = leavesOf(chart.root);
  const handled = leaves.flatMap((leaf) => {
    // Only the nearest handler is called here. If none of its branches is enabled, it calls the ancestors'
    // handler.
    const list = endsChart(leaf) ? undefined : nearestList(lineage(leaf), trigger);
    return list === undefined ? [] : [{ leaf, list }];
  });
  const groups = groupBy(handled, ({ list }) => names.handler(list).name);
  const [first] = handled;
  if (first === undefined) return [otherwise];
  if (groups.length === 1 && handled.length === leaves.length) return [call(first.list)];
  const groupCases = (group: typeof handled) => [
    ...group.map(({ leaf }) => `case '${leaf.path}':`),
    last(group),
  ];
  const last = (group: typeof handled) => call((group[0] as (typeof handled)[number]).list);
  const unhandled = leaves.filter((leaf) => !handled.some((one) => one.leaf === leaf));
  const common = groups.find(
    (group) => group.length > DEFAULT_CASE_THRESHOLD && group.length > unhandled.length,
  );
  if (common === undefined) {
    const rest = unhandled.length === 0 ? [] : ['default:', otherwise];
    return [`switch (${names.variable}.role) {`, ...groups.flatMap(groupCases), ...rest, '}'];
  }
  const others = groups.filter((group) => group !== common).flatMap(groupCases);
  const none = unhandled.length === 0 ? [] : [...unhandled.map(({ path }) => `case '${path}':`), otherwise];
  return [`switch (${names.variable}.role) {`, ...others, ...none, 'default:', last(common), '}'];
}
