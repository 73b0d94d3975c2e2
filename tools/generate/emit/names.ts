/** The names in generated code, shared by all emitters. */

import { memoized } from '../../lib/cache.ts';
import { type BranchList, type Chart, type ChartState, lineage, type Trigger } from '../chart.ts';
import type { Importable } from '../printer.ts';

export type Names = ReturnType<typeof createNames>;

/** Call it only after the chart has been linked to its parent and children. */
export const namesOf = memoized(createNames);

function createNames(chart: Chart) {
  const folder = kebab(chart.name);
  const type = pascal(chart.name);
  const file = (name: string) => `generated/${folder}/${name}.ts`;
  const inFile = (base: string, name: string): Importable => ({ name, file: file(base) });
  const inRole = (name: string) => inFile('role', name);
  const inEnterExit = (name: string) => inFile('enter-exit', name);
  const camel = (state: ChartState) => (state.path === '' ? chart.name : camelPath(state.path));
  return {
    /** The name of the machine's state type, such as 'Server'. */
    type,
    /** The name of the variable that holds the machine's state, such as 'server'. */
    variable: chart.name,
    server: inRole(type),
    role: inRole(`${type}Role`),
    timer: inRole(chart.parent === undefined ? 'TimerName' : `${type}TimerName`),
    timeout: inRole('Timeout'),
    /** The effects of rules and handlers, with the commands for children, if there are any. */
    effects: inRole(chart.children.length === 0 ? 'StepEffects' : 'ConnectedEffects'),
    /** The effects that the caller of step() implements. */
    stepEffects: inRole('StepEffects'),
    settling: inRole('Settling'),
    dispatch: { name: 'dispatch', file: file('dispatch') },
    settleOnce: { name: 'settleOnce', file: file('settle') },
    /** The number of the first branch of each list, under the name of the list's handler. */
    first: { name: 'first', file: file('numbers'), isNamespace: true },
    /** The class with the parent's commands for a child machine. */
    commands: { name: `${type}Commands`, file: file('commands') },
    /** The function that connects the rules of a parent to its children. */
    connect: { name: 'connect', file: file('connect') },
    file,
    /** The function for a list of branches. If the list is long, it calls the function for the next part. */
    handler: ({ source, trigger }: Pick<BranchList, 'source' | 'trigger'>, part = 1) =>
      inFile(
        fileNameOf(chart, source),
        `${camel(source)}${suffix(trigger)}${part === 1 ? '' : `Part${part}`}`,
      ),
    /** The function that calls the handler of the active state. */
    dispatcher: (trigger: Trigger) =>
      inFile('dispatch', `dispatch${trigger.kind === 'on' ? eventName(trigger.event) : suffix(trigger)}`),
    enter: (state: ChartState) => inEnterExit(`enter${pascal(camel(state))}`),
    exit: (state: ChartState) => inEnterExit(`exit${pascal(camel(state))}`),
    exitInside: (state: ChartState) => inEnterExit(`exitInside${pascal(camel(state))}`),
  };
}

const reservedFiles = 'role enter-exit dispatch settle step branches numbers connect commands'.split(' ');

/** The file for a state's handlers. The root and each top-level state have one, which substates share. */
export function fileNameOf(chart: Chart, state: ChartState): string {
  const top = lineage(state).at(-2);
  if (top === undefined) return kebab(chart.name);
  const name = kebab(top.path);
  return reservedFiles.includes(name) ? `${name}-state` : name;
}

export function pascal(name: string): string {
  return name.charAt(0).toUpperCase() + name.slice(1);
}

/** 'OperatorStepDown' for 'operator.stepDown'. */
const eventName = (type: string) => type.split(/\W/).map(pascal).join('');

/** 'pre-candidate' for 'preCandidate'. */
export function kebab(name: string): string {
  return name.replace(/([a-z0-9])([A-Z])/g, '$1-$2').toLowerCase();
}

/** 'followerHearing' for 'follower.hearing'. */
function camelPath(path: string): string {
  const [first = '', ...rest] = path.split('.');
  return first + rest.map(pascal).join('');
}

function suffix(trigger: Trigger): string {
  if (trigger.kind === 'on') return `On${eventName(trigger.event)}`;
  return trigger.kind === 'after' ? `After${pascal(trigger.timer)}` : 'Always';
}
