/**
 * Emits commands.ts, with the commands that a parent chart can send to its children, and connect.ts, which
 * makes them available to the parent's rules.
 */

import { type Chart, type ChartState, endsChart, lineage } from '../chart.ts';
import { initialPlan } from '../exits-and-entries.ts';
import { type GeneratedFile, Printer } from '../printer.ts';
import { entryCalls, exitSwitch, hasExit } from './emit-enter-exit.ts';
import { invalidChildCommand } from './emit-shared.ts';
import { kebab, namesOf } from './names.ts';
import { parametersOf, printFunction } from './print-function.ts';

/** The interface of these commands, which the specification declares. */
const childCommands = { name: 'ChildCommands', file: 'spec/children.ts' };

export function emitChildCommands(chart: Chart): readonly GeneratedFile[] {
  const { parent, childOf } = chart;
  if (parent === undefined || childOf === undefined) return [];
  const names = namesOf(chart);
  const printer = new Printer(`${kebab(chart.name)}/commands.ts`, chart.source, [names.commands.name]);
  const use = (name: 'enter' | 'step' | 'expire' | 'leave') =>
    printer.value({ name, file: names.file('step') });
  const own = printer.type(names.server);
  const id = `${own}['id']`;
  const state = printer.type(chart.stateType);
  const events = printer.type(chart.eventUnion);
  const timer = printer.type(names.timer);
  const parentType = printer.type(namesOf(parent).server);
  const effects = printer.type(names.effects);
  const invalid = printer.value(invalidChildCommand);
  const contract = `${printer.type(childCommands)}<${state}, ${events}, ${timer}>`;
  printer.doc(
    `The commands that ${parent.name} may give to its ${childOf.all}. Each call returns when the command is done.`,
  );
  printer.print(
    `export class ${names.commands.name} implements ${contract} {
  parent: ${parentType};
  private readonly effects: ${effects};

  constructor(parent: ${parentType}, effects: ${effects}) {
    this.parent = parent;
    this.effects = effects;
  }

  open(id: ${id}, state: Omit<${state}, 'id'>): void {
    const children = this.children();
    if (children.has(id)) throw new ${invalid}('open', '${childOf.one}', id, 'it is open already');
    const child: ${own} = { id, ...state, role: '${initialPlan(chart.root).leaf.path}' };
    children.set(id, child);
    ${use('enter')}(child, this.effects, this.parent);
  }

  tell(id: ${id}, event: ${events}): void {
    const child = this.children().get(id);
    if (child === undefined) throw this.missing('tell', id);
    ${use('step')}(child, event, this.effects, this.parent);
  }

  expire(id: ${id}, timer: ${timer}): void {
    const child = this.children().get(id);
    if (child !== undefined) ${use('expire')}(child, timer, this.effects, this.parent);
  }

  close(id: ${id}): void {
    const children = this.children();
    const child = children.get(id);
    if (child === undefined) throw this.missing('close', id);
    ${use('leave')}(child, this.effects, this.parent);
    children.delete(id);
  }

  /** Only these commands may change the children. */
  private children(): Map<${id}, ${own}> {
    return this.parent.${childOf.all} as unknown as Map<${id}, ${own}>;
  }

  private missing(command: string, id: ${id}): ${invalid} {
    return new ${invalid}(command, '${childOf.one}', id, 'there is none under this id');
  }
}`,
  );
  return [printer.file()];
}

/** Prints `enter` in step.ts. The role of the child is already set to its initial state. */
export function printEnter(chart: Chart, printer: Printer, settle: readonly string[]): void {
  printer.doc('Runs the entry actions of the initial state, and all eventless transitions.');
  printFunction(printer, {
    name: 'enter',
    parameters: parametersOf(chart, printer),
    returns: 'void',
    body: [...entryCalls(chart, printer, initialPlan(chart.root)), ...settle],
  });
}

/** Prints `leave` in step.ts. It leaves all active states, the innermost first. */
export function printLeave(chart: Chart, printer: Printer): void {
  const exitsOf = (leaf: ChartState) => (endsChart(leaf) ? [] : lineage(leaf).filter(hasExit));
  const exits = exitSwitch(chart, printer, chart.root, exitsOf);
  printer.doc('Leaves all states, the innermost first.');
  printFunction(printer, {
    name: 'leave',
    parameters: parametersOf(chart, printer),
    returns: 'void',
    body: exits.length === 0 ? ['// No state has anything to do when it is left.'] : exits,
  });
}

export function emitConnect(chart: Chart): readonly GeneratedFile[] {
  if (chart.children.length === 0) return [];
  const names = namesOf(chart);
  const printer = new Printer(`${kebab(chart.name)}/connect.ts`, chart.source, ['connect']);
  const connected = printer.type(names.effects);
  const effects = printer.type(names.stepEffects);
  const kinds = chart.children.map((child) => ({
    all: child.childOf?.all,
    commands: printer.value(namesOf(child).commands),
  }));
  const [first] = kinds;
  printer.doc(
    'Adds the commands for children to the effects. They apply to the children of this parent until the next call. ' +
      'The objects for the commands are created once, at the first call.',
  );
  printer.print(
    `export function connect(${names.variable}: ${printer.type(names.server)}, effects: ${effects}): ${connected} {`,
    `const connected = effects as ${effects} & { -readonly [Kind in ${kinds.map(({ all }) => `'${all}'`).join(' | ')}]: ${connected}[Kind] };`,
    `if (!(connected.${first?.all} instanceof ${first?.commands})) {`,
    ...kinds.map(({ all, commands }) => `connected.${all} = new ${commands}(${names.variable}, effects);`),
    '}',
    ...kinds.map(({ all }) => `connected.${all}.parent = ${names.variable};`),
    'return connected;',
    '}',
  );
  return [printer.file()];
}
