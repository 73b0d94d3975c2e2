/** The static types of typed machines: what a definition may contain, and what its callers get. */

import type { CallOptions } from '../abort.ts';
import type { CallContext, StandardSchema } from './machine-handler.ts';
import type { Json } from './plain-json.ts';
import type { ReadonlyStateMap, StateMap } from './state-draft.ts';

/** The maps of a machine by name, each declared with `map`. */
export type StateDeclaration = Readonly<Record<string, Map<string, unknown>>>;

export type ValueIn<Declared> = Declared extends Map<string, infer Value> ? Value : never;

export type CommandState<State> = { readonly [Name in keyof State]: StateMap<ValueIn<State[Name]>> };
export type QueryState<State> = { readonly [Name in keyof State]: ReadonlyStateMap<ValueIn<State[Name]>> };

export type Schemas = Readonly<Record<string, StandardSchema>>;

type TypesIn<Schema> = Schema extends StandardSchema ? NonNullable<Schema['~standard']['types']> : never;

/** Unlike `keyof` in a mapped type, this does not make the compiler infer `All` from the mapped object. */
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

/** With an optional parameter instead of the overload, `ids.map(commands.finish)` would not compile. */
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
