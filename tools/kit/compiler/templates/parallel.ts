import type { Chart, Effects } from './actor.ts';
import { connect, Step } from './parallel-step.ts';

/** The types of a chart. */
export interface Types {
  readonly context: object;
  readonly event: { readonly type: string };
  readonly emitted: unknown;
  /** The events, and the results that XState reports as events. */
  readonly received: { readonly type: string };
}

/** The argument of a chart's guards and actions. */
export interface Given<Of extends Types, Event = Of['event']> {
  readonly context: Of['context'];
  readonly event: Event;
  readonly effects: Effects<Of['emitted']>;
  /** The events that the chart sends to itself. */
  readonly raised: Of['received'][];
  /** True if the state with this path is active. */
  readonly isActive: (path: string) => boolean;
}

/** Returns the new context, or nothing if it is unchanged. */
type Action<Of extends Types, Event = Of['event']> = (given: Given<Of, Event>) => Of['context'] | void;

export interface Transition<Of extends Types, Event = Of['event']> {
  /** The number of the transition. */
  readonly took: number;
  readonly guard?: (given: Given<Of, Event>) => boolean;
  /** The paths of the next states. */
  readonly target?: readonly string[];
  readonly reenter?: boolean;
  readonly actions?: Action<Of, Event>;
}

export type Lists<Of extends Types> = Readonly<Record<string, readonly Transition<Of>[]>>;

/** The members of a union of events that have a certain name. */
type Named<Event, Name> = Event extends { type: infer Names }
  ? Name extends `${Names & string}`
    ? Event
    : never
  : never;

export interface State<Of extends Types> {
  /** 'file.changed'; '' for the root. */
  readonly path: string;
  readonly id: string;
  readonly type?: 'parallel' | 'final' | 'shallow' | 'deep';
  /** The path of the initial substate. */
  readonly initial?: string;
  readonly entry?: Action<Of>;
  readonly exit?: Action<Of>;
  /** The ids of the actors that run while the state is active. */
  readonly invoke?: readonly string[];
  readonly on?: {
    readonly [Name in `${Of['received']['type']}`]?: readonly Transition<Of, Named<Of['received'], Name>>[];
  };
  /** '*' and 'mouse.*'. */
  readonly wildcards?: Lists<Of>;
  /** By the name of the timer. */
  readonly after?: Readonly<
    Record<string, { readonly event: string; readonly list: readonly Transition<Of>[] }>
  >;
  readonly always?: readonly Transition<Of>[];
  /** The output of a final state. */
  readonly output?: (given: Given<Of>) => unknown;
}

export interface AnyState {
  /** As in XState: `{ font: 'bold', file: { changed: 'saving' } }`. */
  readonly value: string | object;
  /** The paths of all active states, in the order in which they became active. */
  readonly active: readonly string[];
  readonly context: object;
  /** The recorded history, by the path of the history state. */
  readonly last: Readonly<Record<string, readonly string[]>>;
  readonly output?: unknown;
}

interface Options<Of extends Types, Input> {
  readonly delays: Readonly<Record<string, number>>;
  readonly context: (input: Input) => Of['context'];
  readonly output?: (context: Of['context']) => unknown;
  /** In the order of the chart, parents first. */
  readonly states: readonly State<Of>[];
}

/** A chart in which several states can be active at the same time. */
export function parallelChart<Whole extends AnyState, Of extends Types, Input>({
  delays,
  context,
  output,
  states,
}: Options<Of, Input>): Chart<Whole, Of['received'], Of['emitted'], Input> {
  const chart = { nodes: connect(states as unknown as readonly State<Types>[]), output };
  return {
    delays,
    isParallel: true,
    isDone: (state) => 'output' in state,
    start(input, effects) {
      const first = { value: '', active: [], context: context(input), last: {} };
      const event = { type: 'xstate.init', input } as { readonly type: string };
      return new Step(chart, first, event, effects).start() as Whole;
    },
    step: (state, event, effects) => new Step(chart, state, event, effects).take() as Whole,
  };
}
