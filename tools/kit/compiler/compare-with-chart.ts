/** Compares compiled charts with XState, step by step. */

import { isDeepStrictEqual } from 'node:util';
import {
  type AnyMachineSnapshot,
  type AnyStateMachine,
  type AnyStateNode,
  type EventObject,
  type ExecutableActionObject,
  initialTransition,
  transition,
} from 'xstate';
import { roleOfValue } from '../../../spec/machines/role-path.ts';
import { nodesOf } from '../../lib/chart/state-nodes.ts';
import { timerIn } from './project-chart.ts';
import type { Chart } from './templates/actor.ts';

// biome-ignore lint/suspicious/noExplicitAny: The types of a chart are those of any project.
export type AnyCompiledChart = Chart<any, any, any, any>;

/** The effects of a step, in order: 'emit {…}', 'startTimer lease 10000'. */
type RecordedEffects = readonly string[];

export interface ComparedStep {
  readonly snapshot: AnyMachineSnapshot;
  /** The state of the compiled chart. */
  readonly state: object;
  /** The timers that the step has started and cancelled, as events of XState. */
  readonly started: readonly EventObject[];
  readonly cancelled: readonly string[];
  /** The numbers of the transitions that the compiled chart has taken. */
  readonly took: readonly number[];
}

export class CompiledChartDiffers extends Error {
  override readonly name = 'CompiledChartDiffers';
}

/** Throws CompiledChartDiffers if XState and the compiled chart differ in their initial transition. */
export function compareStart(
  machine: AnyStateMachine,
  compiled: AnyCompiledChart,
  input: unknown,
): ComparedStep {
  const [snapshot, actions] = initialTransition(machine, input as never);
  const recorded = record(compiled, (effects) => compiled.start(input, effects));
  return compared({ snapshot, actions, recorded, compiled, title: `the start of ${machine.id}` });
}

/**
 * Like `compareStart`, but for one event. This may be a timer event, such as `{ type:
 * 'xstate.after.lease.server.lent' }`. After an earlier step, the compiled chart continues from its own state.
 */
export function compareStep(
  machine: AnyStateMachine,
  compiled: AnyCompiledChart,
  from: AnyMachineSnapshot | ComparedStep,
  event: EventObject,
): ComparedStep {
  const [before, state] = 'took' in from ? [from.snapshot, from.state] : [from, stateOf(from, compiled)];
  // `transition` alone would continue after a final state; an actor does not.
  const isDone = before.status !== 'active';
  const [snapshot, actions] = isDone ? [before, []] : transition(machine, before, event);
  const given = timerNamed(machine, event.type) ?? event;
  const recorded = record(compiled, (effects) => compiled.step(state, given, effects));
  const title = `${machine.id} in ${textOf(before.value)}, after ${textOf(event)}`;
  return compared({ snapshot, actions, recorded, compiled, title });
}

function stateOf(snapshot: AnyMachineSnapshot, compiled: AnyCompiledChart): object {
  const { context, output } = snapshot;
  const value = valueIn(snapshot, compiled);
  return { value, active: activeIn(snapshot), context, output, last: lastIn(snapshot) };
}

/**
 * The state value in the compiled chart's format: 'busy.writing' for `{ busy: 'writing' }`. Parallel charts
 * keep XState's format.
 */
const valueIn = ({ value }: AnyMachineSnapshot, { isParallel }: AnyCompiledChart): unknown =>
  isParallel ? value : roleOfValue(value);

/** The paths of the active states, in XState's order. */
const activeIn = ({ _nodes: nodes }: AnyMachineSnapshot) => pathsOf(nodes);

const pathsOf = (nodes: readonly AnyStateNode[]) => nodes.map(({ path }) => path.join('.'));

/**
 * The recorded history. A parallel chart stores it as XState does, keyed by the history state. Other charts
 * store one leaf per parent state. For shallow history only the direct child matters, so any leaf inside it
 * will do.
 */
function lastIn({ historyValue, machine }: AnyMachineSnapshot): Readonly<Record<string, unknown>> {
  const remembered = Object.entries(historyValue as Readonly<Record<string, readonly AnyStateNode[]>>);
  const lists = remembered.map(([id, nodes]) => [
    machine.getStateNodeById(id).path.join('.'),
    pathsOf(nodes),
  ]);
  const leaves = remembered.flatMap(([id, nodes]) => {
    const [outer] = nodes;
    let leaf = outer;
    while (leaf?.type === 'compound') leaf = leaf.initial.target[0];
    if (leaf === undefined) return [];
    const parent = machine.getStateNodeById(id).parent?.path ?? [];
    return [{ key: parent.join('.'), path: leaf.path.join('.'), isExact: leaf === outer }];
  });
  const exactLast = leaves.sort((one, other) => Number(one.isExact) - Number(other.isExact));
  return Object.fromEntries([...lists, ...exactLast.map(({ key, path }) => [key, path])]);
}

/** The name of a timer in compiled charts, given the event that XState sends when it fires. */
function timerNamed(machine: AnyStateMachine, event: string): string | undefined {
  for (const node of nodesOf(machine.root))
    for (const timer of Object.keys(node.config.after ?? {}))
      if (event === `xstate.after.${timer}.${node.id}`) return timerIn(node, timer);
  return undefined;
}

/** Serializes a value. Actor references differ between XState and compiled code, so they become `{}`. */
const textOf = (value: unknown) =>
  JSON.stringify(value, (_, part) => {
    if (typeof part === 'bigint') return `${part}n`;
    if (part instanceof Map || part instanceof Set) return [...part];
    return typeof part?.xstate$$type === 'number' ? {} : part;
  });

interface Recorded {
  readonly state: {
    readonly value: unknown;
    readonly active?: unknown;
    readonly context: unknown;
    readonly output?: unknown;
  };
  readonly orders: RecordedEffects;
  readonly took: readonly number[];
}

function record(
  { delays }: AnyCompiledChart,
  run: (effects: Parameters<AnyCompiledChart['start']>[1]) => Recorded['state'],
): Recorded {
  const orders: string[] = [];
  const took: number[] = [];
  const state = run({
    emit: (event) => void orders.push(`emit ${textOf(event)}`),
    startTimer: (timer, delayMs = delays[timer]) => void orders.push(`startTimer ${timer} ${delayMs}`),
    cancelTimer: (timer) => void orders.push(`cancelTimer ${timer}`),
    invoke: (id, _source, input) => void orders.push(`invoke ${id} ${textOf(input)}`),
    stop: () => void orders.push('stop'),
    send: (to, event, delayMs, id) =>
      void orders.push(
        sendingOf({ targetId: typeof to === 'string' ? to : undefined, event, delay: delayMs, id }),
      ),
    self: { send: () => {} },
    system: { get: () => undefined },
    took: (transition) => void took.push(transition),
  });
  return { state, orders, took };
}

interface Compared {
  readonly snapshot: AnyMachineSnapshot;
  readonly actions: readonly ExecutableActionObject[];
  readonly recorded: Recorded;
  readonly compiled: AnyCompiledChart;
  readonly title: string;
}

function compared({ snapshot, actions, recorded, compiled, title }: Compared): ComparedStep {
  const { machine } = snapshot;
  const expected = {
    value: valueIn(snapshot, compiled),
    ...(compiled.isParallel ? { active: activeIn(snapshot) } : {}),
    context: snapshot.context,
    output: snapshot.output,
    orders: actions.flatMap(({ type, params }) =>
      effectsOf(machine, type, params as Parameters<typeof effectsOf>[2]),
    ),
  };
  const { value, active, context, output } = recorded.state;
  const list = compiled.isParallel ? { active } : {};
  const found = { value, ...list, context, output, orders: recorded.orders };
  if (!isDeepStrictEqual(found, expected)) {
    const text = [title, `XState:   ${textOf(expected)}`, `compiled: ${textOf(found)}`];
    throw new CompiledChartDiffers(`The compiled chart behaves differently from XState: ${text.join('\n')}`);
  }
  let started: readonly EventObject[] = [];
  const cancelled: string[] = [];
  for (const { type, params } of actions) {
    const given = (params ?? {}) as Readonly<{ delay?: number; event?: EventObject; sendId?: string }>;
    if (type === 'xstate.raise' && given.delay !== undefined && given.event !== undefined)
      started = [...started, given.event];
    if (type !== 'xstate.cancel' || given.sendId === undefined) continue;
    cancelled.push(given.sendId);
    started = started.filter((event) => event.type !== given.sendId);
  }
  return { snapshot, state: recorded.state, started, cancelled, took: recorded.took };
}

/**
 * Formats an action of XState like the effects of the compiled chart. Plain function actions are not
 * compared.
 */
function effectsOf(
  machine: AnyStateMachine,
  type: string,
  params: {
    readonly event?: EventObject;
    readonly delay?: number;
    readonly sendId?: string;
    readonly targetId?: string;
    readonly id?: string;
    readonly input?: unknown;
  },
): RecordedEffects {
  if (type === 'xstate.emit') return [`emit ${textOf(params.event)}`];
  if (type === 'xstate.sendTo') return [sendingOf(params)];
  if (type === 'xstate.cancel')
    return [`cancelTimer ${timerNamed(machine, params.sendId ?? '') ?? params.sendId}`];
  if (type === 'xstate.spawnChild') return [`invoke ${params.id ?? ''} ${textOf(params.input)}`];
  // Compare without the actor's id, because XState reports it only for actors that it runs itself.
  if (type === 'xstate.stopChild') return ['stop'];
  if (type !== 'xstate.raise' || params.delay === undefined) return [];
  const timer = timerNamed(machine, params.event?.type ?? '');
  return [timer === undefined ? sendingOf(params) : `startTimer ${timer} ${params.delay}`];
}

interface Sending {
  readonly targetId?: string | undefined;
  readonly event?: object | undefined;
  readonly delay?: number | undefined;
  readonly id?: string | undefined;
}

const sendingOf = ({ targetId = '', event, delay = 0, id = '' }: Sending) =>
  `send ${targetId} ${textOf(event)} ${delay} ${id}`;
