/** The definition of a system of ordinary XState machines: its actors, faults, bounds and properties. */

import type { AnyStateMachine, ContextFrom, EventFromLogic, InputFrom, SnapshotFrom } from 'xstate';

export type Actors = Readonly<Record<string, AnyStateMachine>>;

/** The XState snapshot of each actor. */
export type Now<All extends Actors> = { readonly [Name in keyof All]: SnapshotFrom<All[Name]> };

/** Declared as methods, whose parameters are bivariant, so that `System<All>` is assignable to `System`. */
interface Conditions<All extends Actors> {
  holds(now: Now<All>): boolean;
  happens(now: Now<All>, before: Now<All>): boolean;
  values(now: Now<All>): readonly unknown[];
}

type Holds<All extends Actors> = Conditions<All>['holds'];

export interface Network {
  /** The range of message delays in simulations. The model checker tries every delivery order regardless. */
  readonly delayMs?: readonly [least: number, most: number];
  /**
   * 0 makes the links reliable. Otherwise, and by default, the model checker may lose any message, and
   * simulations lose messages with this probability.
   */
  readonly loss?: number;
  /** With 'fifo', the messages from one actor to another arrive in the order sent. The default is 'any'. */
  readonly order?: 'any' | 'fifo';
  /** Bounds FIFO links: states with more messages in flight on one link are not explored. */
  readonly capacity?: number;
  /** The maximum number of extra deliveries of messages. May be `Infinity`. */
  readonly duplicates?: number;
}

export interface System<All extends Actors = Actors> {
  /** The machines, by actor name. Several actors may share a machine. */
  readonly actors: All;
  /** The input of each actor. The default is `{}`. */
  readonly input?: { readonly [Name in keyof All]?: InputFrom<All[Name]> };
  readonly network?: Network;
  /** The maximum number of crashes, over all actors. A crashed actor restarts with its `disk` fields. */
  readonly crashes?: number;
  /** The actors that may also stay down after a crash. Their snapshot then has the status 'stopped'. */
  readonly staysDown?: readonly (keyof All & string)[];
  /** The fields of the context that survive a crash. They are added to the input of the next start. */
  readonly disk?: { readonly [Name in keyof All]?: readonly (keyof ContextFrom<All[Name]>)[] };
  /** The maximum clock drift, as a fraction. Without `clocks`, the actors' clocks are unrelated. */
  readonly clocks?: { readonly drift: number };
  /**
   * By default, `leadsTo` assumes that messages and promises eventually are faster than timers. With 'none',
   * a timeout may expire just before the response arrives, forever.
   */
  readonly synchrony?: 'eventual' | 'none';
  /** External events, replacing those that are derived from the actor's event types. */
  readonly outside?: { readonly [Name in keyof All]?: readonly EventFromLogic<All[Name]>[] };
  /**
   * The types of the external events that are assumed never to occur, at an actor or at its children.
   * 'charge.error' states that the promise `charge` never rejects where it has no `onError`.
   */
  readonly excluded?: {
    readonly [Name in keyof All]?: readonly (EventFromLogic<All[Name]>['type'] | (string & {}))[];
  };
  /**
   * The values to try for fields of external events and results of promises, instead of invented ones:
   * `{ account: { 'Withdraw.amount': [0, 500], 'charge.output': ['declined'] } }`.
   */
  readonly values?: { readonly [Name in keyof All]?: Readonly<Record<string, readonly unknown[]>> };
  /** Safety properties: conditions that must never hold. `before` is the state before the last step. */
  readonly never?: Readonly<Record<string, Conditions<All>['happens']>>;
  /** Liveness properties: in every fair run, if the first condition holds, the second holds then or later. */
  readonly leadsTo?: Readonly<Record<string, readonly [Holds<All>, Holds<All>]>>;
  /**
   * Agreement properties: the values that a function returns, other than undefined, must all be equal, and
   * must stay the same for the rest of the run. An actor may lose its value again, as in a crash.
   */
  readonly agree?: Readonly<Record<string, Conditions<All>['values']>>;
  /** Bounds the search: states in which this holds are not explored further. */
  readonly until?: Holds<All>;
}

/** A global symbol, because this module may be loaded twice: by the project's files and by the commands. */
export const fileKey = Symbol.for('raftchart.file');

/** The file that defines the system, from which the charts' sources are found. Null if unknown. */
export const fileOf = (given: System): string | null => Reflect.get(given, fileKey) ?? null;

export const hasProperties = ({ never, agree, leadsTo }: System): boolean =>
  Object.keys({ ...never, ...agree, ...leadsTo }).length > 0;

/** True if a `never` condition takes the snapshots from before the step. */
export const comparesSteps = ({ never = {} }: System): boolean =>
  Object.values(never).some(({ length }) => length > 1);

/** The input with which an actor starts. */
export const inputOf = ({ input }: System, name: string): object => partFor(input, name) ?? {};

/** The input for a restart: the original input, plus the context fields that are listed in `disk`. */
export function inputAfterCrash(given: System, name: string, context: Context): object {
  const fields = partFor<readonly string[]>(given.disk, name) ?? [];
  return { ...inputOf(given, name), ...Object.fromEntries(fields.map((field) => [field, context[field]])) };
}

type Context = Readonly<Record<string, unknown>>;

const partFor = <Part = object>(parts: object | undefined, name: string) =>
  (parts as Readonly<Record<string, Part>> | undefined)?.[name];
