/** The model of an ordinary chart from which its code is written, and functions that derive names. */

import type { AnyStateMachine, AnyStateNode } from 'xstate';
import type { AnyChart, ChartState } from '../../generate/chart.ts';
import type { ChartSyntax } from '../../generate/chart-syntax.ts';
import { pascal } from '../../generate/emit/names.ts';
import { nodesOf } from '../../lib/chart/state-nodes.ts';
import type { ChartCode } from './read-code.ts';

export interface ProjectChart {
  readonly chart: AnyChart;
  readonly machine: AnyStateMachine;
  readonly syntax: ChartSyntax;
  readonly code: ChartCode;
  readonly nodes: ReadonlyMap<ChartState, AnyStateNode>;
  /** The name of the machine's constant in spec/. The compiled chart is exported under the same name. */
  readonly variable: string;
  /** The name of the parameter that holds the chart's whole state, such as 'server'. */
  readonly parameter: string;
  /** The prefix of the chart's generated type names, such as 'Server'. */
  readonly type: string;
  /**
   * True if the chart is compiled to a table for parallel.ts: see `needsTable`. So is a chart whose
   * eventless transitions read the event, or that calls `check(stateIn(…))`.
   */
  readonly isTable: boolean;
  /** True if a context or an input without a declared type may have any fields, as in XState. */
  readonly isLoose?: boolean;
  /** The events that the chart handles, but that its declared event type does not include. */
  readonly undeclared: readonly string[];
  /** False if the event types are not plain string literals, so that code must cast them to compare them. */
  readonly hasStringEvents: boolean;
  /** XState's built-in events that the chart handles, such as 'xstate.done.state.server.busy'. */
  readonly results: readonly string[];
  /** The states that contain a history state. */
  readonly remembered: readonly ChartState[];
}

/** The code that tests whether a leaf is active: `server.value === 'free'`. */
export const isActive = (variable: string, leaf: ChartState) => `${variable}.value === ${quoted(leaf.path)}`;

/**
 * The name of a timer in compiled code. The path of its state is appended if another timer with the same name
 * can run at the same time.
 */
export function timerIn(node: AnyStateNode, timer: string): string {
  const conflicting = nodesOf(node.machine.root).filter(
    (other) => timer in (other.config.after ?? {}) && canBeActiveTogether(node, other),
  );
  return conflicting.length === 0 ? timerName(timer) : `${timerName(timer)} in ${node.path.join('.')}`;
}

/** True for two states that can be active at the same time. */
function canBeActiveTogether(one: AnyStateNode, other: AnyStateNode): boolean {
  const steps = one.path.findIndex((key, position) => key !== other.path[position]);
  const common = steps === -1 ? one.path : one.path.slice(0, steps);
  if (common.length === one.path.length || common.length === other.path.length) return one !== other;
  const parent = common.reduce(
    (node: AnyStateNode, key) => node.states[key] as AnyStateNode,
    one.machine.root,
  );
  return parent.type === 'parallel';
}

/** Converts to camel case: 'lentEarly' for 'lent.early', 'inProgress' for 'in progress'. */
export function camel(text: string): string {
  const words = text.split(/[^\p{L}\p{N}]+/u).filter((word) => word !== '');
  const [first = '', ...others] = words.map((word) => (/^[A-Z0-9]+$/.test(word) ? word.toLowerCase() : word));
  return first.charAt(0).toLowerCase() + first.slice(1) + others.map(pascal).join('');
}

/** Turns any name from a chart into an identifier: 'isValidDate' for 'isValidDate?'. */
export function identifier(text: string): string {
  if (isIdentifier(text)) return text;
  const name = camel(text);
  return isIdentifier(name) ? name : `_${name}`;
}

const isIdentifier = (text: string) => /^[\p{ID_Start}$_][\p{ID_Continue}$]*$/u.test(text);

const reserved = new Set(
  (
    'arguments await break case catch class const continue debugger default delete do else enum eval export ' +
    'extends false finally for function if implements import in instanceof interface let new null package ' +
    'private protected public return static super switch this throw true try typeof undefined var void while ' +
    'with yield'
  ).split(' '),
);

/** True for a reserved word. */
export const isReserved = (name: string) => reserved.has(name);

/** A string literal, with the quotes that a formatter would choose. */
export function quoted(text: string): string {
  const written = JSON.stringify(text);
  if (text.includes("'") && !text.includes('"')) return written;
  return `'${written.slice(1, -1).replaceAll('\\"', '"').replaceAll("'", "\\'")}'`;
}

/** The name of a property: with quotes if it needs them. */
export const propertyName = (text: string) => (isIdentifier(text) ? text : quoted(text));

/** The code for a property access: `.busy` or `['busy.writing']`. */
export const member = (text: string) => (isIdentifier(text) ? `.${text}` : `[${quoted(text)}]`);

/** False for the name of a delay, which may begin with a digit: '5s'. */
export const isNumeric = (timer: string) => !Number.isNaN(Number(timer));

/** 'after5000' for a delay that is a number. */
export const timerName = (timer: string) => (/^\d/.test(timer) ? `after${timer}` : timer);

/** The timers of all states, in the order of the chart, each with its name in compiled code. */
export function namedTimers({ chart, nodes }: ProjectChart) {
  return chart.states.flatMap((state) => {
    const node = nodes.get(state);
    return node === undefined ? [] : state.timers.map((timer) => ({ timer, name: timerIn(node, timer) }));
  });
}
