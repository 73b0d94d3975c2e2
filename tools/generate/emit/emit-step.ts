/** Emits step.ts: the functions that start the machine and process an event to completion. */

import type { Chart } from '../chart.ts';
import { initialPlan } from '../exits-and-entries.ts';
import { type GeneratedFile, Printer } from '../printer.ts';
import { printEnter, printLeave } from './emit-child-commands.ts';
import { settles } from './emit-dispatch.ts';
import { entryCalls } from './emit-enter-exit.ts';
import { chartDoesNotSettle } from './emit-shared.ts';
import { kebab, namesOf } from './names.ts';
import { argumentsOf, parametersOf, printFunction } from './print-function.ts';

/** A step with more rounds indicates an endless loop in the chart. Normal steps need fewer than ten. */
const MAX_ROUNDS = 1000;

export function emitStep(chart: Chart): GeneratedFile {
  const own = ['start', 'step', 'settle', 'enter', 'expire', 'leave'];
  const printer = new Printer(`${kebab(chart.name)}/step.ts`, chart.source, own);
  if (chart.parent === undefined) {
    printStart(chart, printer);
    printStep(chart, printer);
  } else {
    printEnter(chart, printer, settleOf(chart));
    printChildStep(chart, printer);
    printExpire(chart, printer);
    printLeave(chart, printer);
  }
  if (settles(chart)) printSettle(chart, printer);
  return printer.file();
}

function settleOf(chart: Chart): readonly string[] {
  return settles(chart) ? [`settle(${argumentsOf(chart)});`] : [];
}

function looksAgain(chart: Chart): boolean {
  return chart.branches.some((branch) => branch.looksAgain);
}

function printStart(chart: Chart, printer: Printer): void {
  const names = namesOf(chart);
  const plan = initialPlan(chart.root);
  const server = names.variable;
  printer.doc(
    'Enters the initial state and takes all eventless transitions. From now on the machine changes the given ' +
      'state in place.',
  );
  printFunction(printer, {
    name: 'start',
    parameters: [
      ['state', printer.type(chart.stateType)],
      [incoming(chart), printer.type(names.stepEffects)],
    ],
    returns: printer.type(names.server),
    body: [
      `const role: ${printer.type(names.role)} = '${plan.leaf.path}';`,
      `const ${server} = Object.assign(state, { role });`,
      ...connection(chart, printer),
      ...entryCalls(chart, printer, plan),
      ...settleOf(chart),
      `return ${server};`,
    ],
  });
}

/** The name of the effects parameter. A parent receives effects without the commands for its children. */
function incoming(chart: Chart): string {
  return chart.children.length === 0 ? 'effects' : 'given';
}

function connection(chart: Chart, printer: Printer): readonly string[] {
  if (chart.children.length === 0) return [];
  return [`const effects = ${printer.value(namesOf(chart).connect)}(${chart.name}, given);`];
}

/**
 * Prints `step`. Like XState, it takes all enabled eventless transitions before it processes a raised event.
 */
function printStep(chart: Chart, printer: Printer): void {
  const names = namesOf(chart);
  printer.doc(
    'Processes one event completely: the enabled branch, the eventless transitions after it, and the same event ' +
      'again if a branch raises it. A timer that no active state has started is ignored.',
  );
  printFunction(printer, {
    name: 'step',
    parameters: [
      [names.variable, printer.type(names.server)],
      ['event', `${printer.type(chart.eventUnion)} | ${printer.type(names.timeout)}`],
      [incoming(chart), printer.type(names.stepEffects)],
    ],
    returns: 'void',
    body: [...connection(chart, printer), ...bodyOfStep(chart, printer)],
  });
}

function printChildStep(chart: Chart, printer: Printer): void {
  printer.doc(
    'Processes one event completely: the enabled branch, the eventless transitions after it, and the same event ' +
      'again if a branch raises it.',
  );
  printFunction(printer, {
    name: 'step',
    parameters: parametersOf(chart, printer, [['event', printer.type(chart.eventUnion)]]),
    returns: 'void',
    body: bodyOfStep(chart, printer),
  });
}

function printExpire(chart: Chart, printer: Printer): void {
  const names = namesOf(chart);
  const dispatch = printer.value({ ...names.dispatch, name: 'dispatchTimeout' });
  printer.doc('Processes the end of a timer. A timer that no active state has started is ignored.');
  printFunction(printer, {
    name: 'expire',
    parameters: parametersOf(chart, printer, [['timer', printer.type(names.timer)]]),
    returns: 'void',
    body: [`${dispatch}(${argumentsOf(chart, 'timer')});`, ...settleOf(chart)],
  });
}

function bodyOfStep(chart: Chart, printer: Printer): readonly string[] {
  const dispatch = `${printer.value(namesOf(chart).dispatch)}(${argumentsOf(chart, 'event')})`;
  const settle = settleOf(chart);
  if (!looksAgain(chart)) return [`${dispatch};`, ...settle];
  const error = `new ${printer.value(chartDoesNotSettle)}('${chart.name}', ${chart.name}.role, event.type)`;
  return [
    `let looksAgain = ${dispatch};`,
    ...settle,
    'for (let round = 1; looksAgain; round += 1) {',
    `if (round > ${MAX_ROUNDS}) throw ${error};`,
    `looksAgain = ${dispatch};`,
    ...settle,
    '}',
  ];
}

function printSettle(chart: Chart, printer: Printer): void {
  const names = namesOf(chart);
  const server = names.variable;
  printer.doc('Takes eventless transitions, one after the other, until none is enabled.');
  printFunction(printer, {
    name: 'settle',
    isPrivate: true,
    parameters: parametersOf(chart, printer),
    returns: 'void',
    body: [
      'let round = 0;',
      `while (${printer.value(names.settleOnce)}(${argumentsOf(chart)}) === 'changed') {`,
      'round += 1;',
      `if (round > ${MAX_ROUNDS}) throw new ${printer.value(chartDoesNotSettle)}('${chart.name}', ${server}.role, 'always');`,
      '}',
    ],
  });
}
