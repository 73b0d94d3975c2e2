/** Emits role.ts: the types of the states, the timers and the effects of a step. */

import { type Chart, endsChart, leavesOf, timersOf } from '../chart.ts';
import { type GeneratedFile, Printer } from '../printer.ts';
import { settles } from './emit-dispatch.ts';
import { kebab, namesOf } from './names.ts';

export function emitRole(chart: Chart): GeneratedFile {
  const names = namesOf(chart);
  const own = [names.type, names.role.name, names.timer.name, 'Timeout', 'StepEffects', 'ConnectedEffects'];
  const printer = new Printer(`${kebab(chart.name)}/role.ts`, chart.source, [...own, 'Settling']);
  const leaves = leavesOf(chart.root);
  const timers = timersOf(chart);
  printer.doc('The states without children, by their path from the root of the chart.');
  printer.print(`export type ${names.role.name} =`, ...leaves.map((leaf) => `| '${leaf.path}'`), ';', '');
  const ends = leaves.filter(endsChart).map((leaf) => `'${leaf.path}'`);
  printer.doc(
    `The state of the machine, with its active role. ${
      ends.length === 0 ? '' : `In ${ends.join(' and ')} it ignores all events.`
    }`.trim(),
  );
  printer.print(
    `export interface ${names.type} extends ${printer.type(chart.stateType)} {`,
    `  role: ${names.role.name};`,
    '}',
    '',
  );
  printer.doc('The timers of the chart. delays.ts has their lengths.');
  printer.print(
    `export type ${names.timer.name} = ${timers.length === 0 ? 'never' : timers.map((timer) => `'${timer}'`).join(' | ')};`,
    '',
  );
  if (chart.parent === undefined) printTimeout(printer);
  printStepEffects(chart, printer);
  if (chart.children.length > 0) printConnectedEffects(chart, printer);
  if (settles(chart)) printSettling(printer);
  return printer.file();
}

function printSettling(printer: Printer): void {
  printer.doc(
    'The result of checking eventless transitions: none was enabled; one was taken that changed nothing, so ' +
      'checking again would never end; or one was taken that may have enabled another.',
  );
  printer.print("export type Settling = 'at rest' | 'unchanged' | 'changed';");
}

function printTimeout(printer: Printer): void {
  printer.doc('A timer has expired. It is ignored if no active state has started it.');
  printer.print(
    'export interface Timeout {',
    "  readonly type: 'Timeout';",
    '  readonly timer: TimerName;',
    '}',
    '',
  );
}

/** Timers and branches of children are reported with the id of the child. */
function printStepEffects(chart: Chart, printer: Printer): void {
  const effects = printer.type(chart.effectsType);
  const without = chart.children.map(({ childOf }) => `'${childOf?.all}'`).join(' | ');
  const base = without === '' ? effects : `Omit<${effects}, ${without}>`;
  const timed = (method: string) => [
    ...(chart.parent === undefined ? [`  ${method}(timer: TimerName): void;`] : []),
    ...kindsOf(chart, printer).map(({ timer, id }) => `  ${method}(timer: ${timer}, id: ${id}): void;`),
  ];
  printer.doc('The effects of the rules, and those of the chart itself.');
  printer.print(`export interface StepEffects extends ${base} {`);
  printer.doc('Starts the timer. A running timer is restarted.');
  printer.print(...timed('startTimer'));
  printer.doc('Stops the timer, if it is running.');
  printer.print(...timed('cancelTimer'));
  printer.doc('Reports that the branch with this number is taken: see branches.ts.');
  if (chart.parent === undefined) printer.print('  took(branch: number): void;');
  printer.print(
    ...kindsOf(chart, printer).map(
      ({ one, id }) => `  took(child: '${one}', id: ${id}, branch: number): void;`,
    ),
  );
  printer.print('}', '');
}

/** The child machines that a chart must name: itself, if it is a child, and its own children. */
function kindsOf(chart: Chart, printer: Printer) {
  return [...(chart.parent === undefined ? [] : [chart]), ...chart.children].map((child) => {
    const { timer, server } = namesOf(child);
    const isOwn = child === chart;
    return {
      one: child.childOf?.one,
      timer: isOwn ? timer.name : printer.type(timer),
      id: `${isOwn ? server.name : printer.type(server)}['id']`,
    };
  });
}

function printConnectedEffects(chart: Chart, printer: Printer): void {
  printer.doc('The same with the commands for children, which connect() adds.');
  printer.print('export interface ConnectedEffects extends StepEffects {');
  for (const child of chart.children)
    printer.print(`  readonly ${child.childOf?.all}: ${printer.type(namesOf(child).commands)};`);
  printer.print('}', '');
}
