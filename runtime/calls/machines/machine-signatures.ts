/** The static types of typed machines: what a definition may contain, and what its callers get. */

import type { CallOptions } from '../abort.ts';
import type { EntryRange } from '../store-keys.ts';
import type { Json } from './plain-json.ts';

export interface CallContext {
  /** The cluster's time, as Unix time in milliseconds. Never before that of an earlier command. */
  readonly nowMs: number;
  /** The `machineVersion` that is active in the cluster. */
  readonly version: number;
}

/** A schema from any library that implements https://standardschema.dev, such as zod. */
export interface StandardSchema<Input = unknown, Output = Input> {
  readonly '~standard': {
    readonly validate: (value: unknown) => Validation<Output> | Promise<Validation<Output>>;
    readonly types?: { readonly input: Input; readonly output: Output } | undefined;
  };
}

export type Validation<Output> =
  | { readonly value: Output; readonly issues?: undefined }
  | { readonly issues: readonly SchemaIssue[] };

export interface SchemaIssue {
  readonly message: string;
  readonly path?: readonly (PropertyKey | { readonly key: PropertyKey })[] | undefined;
}

/** A map of a machine's state, as a query sees it. It is sorted by the UTF-8 bytes of its keys. */
export interface ReadonlyStateMap<Value> extends Iterable<[string, Value]> {
  readonly size: number;
  /** Returns the key's value. Changing it in place refuses the call, so `set` a changed copy. */
  get(key: string): Value | undefined;
  has(key: string): boolean;
  /** All entries, or one page of them. The server does nothing else meanwhile, so page a large map. */
  entries(range?: EntryRange): [string, Value][];
  keys(range?: EntryRange): string[];
  values(range?: EntryRange): Value[];
}

/** A map of a machine's state, as a command sees it. A key has 1 to 1,024 bytes of UTF-8. */
export interface StateMap<Value> extends ReadonlyStateMap<Value> {
  /** Stores the value. Changing it in place afterwards refuses the call, unless it is set again. */
  set(key: string, value: Value): void;
  /** Returns true if the key existed. */
  delete(key: string): boolean;
}

/** The maps of a machine by name, each declared with `map`. */
export type StateDeclaration = Readonly<Record<string, Map<string, unknown>>>;

export type ValueIn<Declared> = Declared extends Map<string, infer Value> ? Value : never;

export type CommandState<State> = { readonly [Name in keyof State]: StateMap<ValueIn<State[Name]>> };
export type QueryState<State> = { readonly [Name in keyof State]: ReadonlyStateMap<ValueIn<State[Name]>> };

export type Schemas = Readonly<Record<string, StandardSchema>>;

type TypesIn<Schema> = Schema extends StandardSchema ? NonNullable<Schema['~standard']['types']> : never;

/** The keys of `All`. With `keyof` in a mapped type, the compiler would infer `All` from the object. */
export type NamesIn<All> = Extract<keyof All, string>;

/** Commands or queries by name. Each declares the type of its own argument. */
export type Functions<State> = Readonly<
  Record<string, (state: State, argument: never, context: CallContext) => unknown>
>;

/** The functions that have a schema get its output as their argument. */
export type Validated<State, AllSchemas> = {
  readonly [Name in NamesIn<AllSchemas>]?: (
    state: State,
    argument: TypesIn<AllSchemas[Name]>['output'],
    context: CallContext,
  ) => unknown;
};

/** Rejects each function whose result is a promise or is not JSON. */
export type WithJsonResults<All> = {
  readonly [Name in keyof All]: All[Name] extends (...parameters: never[]) => infer Result
    ? [Result] extends [Json<Result>]
      ? unknown
      : 'The result must be JSON, and not a promise.'
    : unknown;
};

/** The argument list of a caller. An argument that may be undefined can be left out. */
type ArgumentList<Argument> = [Argument] extends [never]
  ? [argument?: undefined]
  : undefined extends Argument
    ? [argument?: Json<Argument>]
    : [argument: Json<Argument>];

type DeclaredArgument<Run> = Run extends (...parameters: infer All) => unknown
  ? All['length'] extends 0 | 1
    ? never
    : All[1]
  : never;

/** The functions as a unit test calls them: with ordinary Maps as the state. */
export type DirectCalls<State, All, AllSchemas> = {
  readonly [Name in keyof All]: (
    state: State,
    ...parameters: [
      ...ArgumentList<
        Name extends keyof AllSchemas ? TypesIn<AllSchemas[Name]>['input'] : DeclaredArgument<All[Name]>
      >,
      context?: Partial<CallContext>,
    ]
  ) => All[Name] extends (...parameters: never[]) => infer Result ? Result : never;
};

/** The functions as `openMachine` offers them. */
export type RemoteCalls<Direct> = {
  readonly [Name in keyof Direct]: Direct[Name] extends (...parameters: infer All) => infer Result
    ? RemoteCall<
        All extends [unknown, infer Argument, ...unknown[]] ? [argument: Argument] : [argument?: All[1]],
        Result
      >
    : never;
};

/**
 * A command or query as its caller sees it. It has two overloads, because with an optional parameter
 * `ids.map(commands.finish)` would not compile.
 */
export interface RemoteCall<Arguments extends unknown[], Result> {
  (argument: Arguments[0], options: CallOptions | undefined): Promise<Result>;
  (...argument: Arguments): Promise<Result>;
}

/** Any result of `defineMachine`. */
export interface MachineDefinition {
  readonly name: string;
  readonly state: StateDeclaration;
  readonly commands: object;
  readonly queries: object;
}
