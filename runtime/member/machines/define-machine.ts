/** Defines a state machine by typed commands and queries. See docs/library/machines.md. */

import { formatValue } from '../../base/format-value.ts';
import {
  invalidArgument,
  refuseExtraArguments,
  validateNumber,
  validateOptions,
} from '../../base/option-checks.ts';
import { isMap, kindOf } from '../../base/value-kinds.ts';
import type {
  CallContext,
  CommandState,
  DirectCalls,
  Functions,
  MachineDefinition,
  NamesIn,
  QueryState,
  Schemas,
  StateDeclaration,
  Validated,
  WithJsonResults,
} from '../../calls/machines/machine-signatures.ts';
import { isReservedName } from '../../calls/machines/map-names.ts';
import { decodePlain, encodePlain, type Json, parsePlain } from '../../calls/machines/plain-json.ts';
import { keyUnder, statePrefix, textOfBytes, textUnder } from '../../calls/store-keys.ts';
import { ignoreRejection } from '../../raft/effects/machine-result.ts';
import { versionRange } from '../../raft/option-ranges.ts';
import { ChangedState, EMPTY_STATE } from './changed-state.ts';
import { type Handler, isPromise, runHandler, validArgument } from './machine-handler.ts';
import { StateDraft } from './state-draft.ts';

export interface MachineOptions<Name, State, AllSchemas, Commands, Queries> {
  /** Identifies the machine's data in the cluster: 1 to 64 letters, digits, '_' or '-'. */
  readonly name: Name;
  /** The maps that hold the state, each declared with `map`. */
  readonly state: State;
  /**
   * Schemas for arguments, by the name of a command or query. The member that receives a call validates its
   * argument before it enters the log, and the function gets the schema's output.
   */
  readonly schemas?: AllSchemas;
  /**
   * Synchronous functions of the state, one argument and a context, without I/O. The leader runs them. If one
   * throws, its changes are discarded, and the caller gets CommandRefusedError.
   */
  readonly commands: Commands & Validated<CommandState<State>, AllSchemas> & WithJsonResults<Commands>;
  /** Like `commands`, but they only read. */
  readonly queries?: Queries & Validated<QueryState<State>, AllSchemas> & WithJsonResults<Queries>;
  /** The `machineVersion` from which a command or query may be called, by its name. Default: 1. */
  readonly since?: { readonly [Each in NamesIn<Commands> | NamesIn<Queries>]?: number };
}

export interface Machine<Name extends string, State extends StateDeclaration, AllSchemas, Commands, Queries> {
  readonly name: Name;
  readonly state: State;
  /** For unit tests: each runs a command on ordinary Maps, with the checks of a cluster. */
  readonly commands: DirectCalls<State, Commands, AllSchemas>;
  readonly queries: DirectCalls<State, Queries, AllSchemas>;
}

/** A global symbol, because a thread or a bundle may load the machine from another copy of raftchart. */
const HANDLERS = Symbol.for('raftchart.handlers');

type Nothing = Record<never, never>;
type UncheckedOptions = MachineOptions<string, StateDeclaration, Schemas, Functions<never>, Functions<never>>;

/** Declares a map of a machine's state, with strings as keys and JSON as values. */
export function map<Value>(...extra: never[]): Map<string, Json<Value>> {
  refuseExtraArguments('map', extra);
  return new Map();
}

/** Pass the result to every member in the option `machines`. Throws InvalidOptionsError. */
export function defineMachine<
  const Name extends string,
  State extends StateDeclaration,
  Commands extends Functions<CommandState<State>>,
  Queries extends Functions<QueryState<State>> = Nothing,
  AllSchemas extends Schemas = Nothing,
>(
  options: MachineOptions<Name, State, AllSchemas, Commands, Queries>,
): Machine<Name, State, AllSchemas, Commands, Queries>;
export function defineMachine(options: UncheckedOptions): MachineDefinition {
  const handlers = handlersFrom(options);
  const directCalls = (kind: Handler['kind']) =>
    Object.fromEntries(
      handlers
        .filter((handler) => handler.kind === kind)
        .map((handler) => [
          handler.fullName.slice(options.name.length + 1),
          callDirectly.bind(null, handler),
        ]),
    );
  const { name, state } = options;
  const machine = { name, state, commands: directCalls('command'), queries: directCalls('query') };
  return Object.defineProperty(machine, HANDLERS, { value: handlers });
}

export function isMachine(value: unknown): value is MachineDefinition {
  return HANDLERS in Object(value);
}

/** Indexes the commands and queries of the option `machines` by full name. Throws InvalidOptionsError. */
export function handlersOf(
  machines: Iterable<unknown>,
  machineVersion: number,
): ReadonlyMap<string, Handler> {
  const names = new Set<string>();
  const all = new Map<string, Handler>();
  for (const machine of machines) {
    const { name, [HANDLERS]: handlers }: { name: string; [HANDLERS]?: readonly Handler[] } = Object(machine);
    if (handlers === undefined)
      throw invalidArgument(
        `Cannot use ${kindOf(machine)} in machines. Pass the results of defineMachine().`,
      );
    if (names.has(name)) throw invalidArgument(`Cannot run two machines named "${name}". Rename one.`);
    names.add(name);
    for (const handler of handlers) all.set(handler.fullName, handler);
  }
  const early = [...all.values()].find(({ since }) => since > machineVersion);
  if (early === undefined) return all;
  throw invalidArgument(
    `Cannot run ${early.fullName}: it exists since version ${early.since}, but machineVersion is ${machineVersion}. Raise that option.`,
  );
}

function handlersFrom(options: UncheckedOptions): readonly Handler[] {
  const groups = { state: 'object', schemas: 'object', commands: 'object', queries: 'object' } as const;
  validateOptions<UncheckedOptions>('defineMachine', options, { ...groups, name: 'any', since: 'object' });
  const { name: machine, state, commands } = options;
  const refuse = (why: string) =>
    invalidArgument(`Cannot define the machine ${formatValue(machine)}: ${why}`);
  if (typeof machine !== 'string' || !/^[\w-]{1,64}$/.test(machine))
    throw refuse("its name must have 1 to 64 letters, digits, '_' or '-'.");
  if (!state || !commands) throw refuse('it needs `state` and `commands`.');
  for (const [name, declared] of Object.entries(state))
    if (!isMap(declared) || declared.size > 0)
      throw refuse(`state.${name} is not the result of map(). A map starts empty; fill it with a command.`);

  const schemas = new Map(Object.entries(options.schemas ?? {}));
  const since = new Map(Object.entries(options.since ?? {}));
  const functions = [
    ...Object.entries(commands).map((entry) => ['command', ...entry] as const),
    ...Object.entries(options.queries ?? {}).map((entry) => ['query', ...entry] as const),
  ];
  const names = functions.map(([, name]) => name);
  const reserved = [...names, ...Object.keys(state)].find(isReservedName);
  if (reserved !== undefined)
    throw refuse(`JavaScript or test frameworks look up the name ${reserved} on any object. Rename it.`);
  const stray = [...schemas.keys(), ...since.keys()].find((name) => !names.includes(name));
  if (stray !== undefined)
    throw refuse(`\`schemas\` or \`since\` names ${stray}, which is no command or query.`);

  return functions.map(([kind, name, run], position) => {
    const schema = schemas.get(name);
    if (names.indexOf(name) !== position) throw refuse(`${name} is both a command and a query. Rename one.`);
    if (kindOf(run) !== 'Function')
      throw refuse(`the ${kind} ${name} is ${kindOf(run)}. It must be a synchronous function.`);
    if (schemas.has(name) && typeof schema?.['~standard']?.validate !== 'function')
      throw refuse(
        `schemas.${name} is not a Standard Schema. Use a library such as zod, valibot or arktype.`,
      );
    validateNumber(`since.${name}`, since.get(name) ?? 1, versionRange);
    return {
      machine,
      fullName: `${machine}.${name}`,
      kind,
      maps: Object.keys(state).map((map) => ({ name: map, prefix: statePrefix(machine, map) })),
      since: since.get(name) ?? 1,
      schema,
      run: run as Handler['run'],
    };
  });
}

/**
 * Runs a command or query on ordinary Maps, for unit tests. It takes the same steps as a cluster. Changes the
 * Maps only if the command returns. Throws CommandRefusedError or InvalidOptionsError.
 */
function callDirectly(
  handler: Handler,
  state: StateDeclaration,
  argument: unknown,
  context: Partial<CallContext> = {},
): unknown {
  validateOptions<CallContext>(handler.fullName, context, { nowMs: 'any', version: 'any' });
  const { nowMs = 0, version = handler.since } = context;
  const maps = handler.maps.map(({ name, prefix }) => {
    const entries = state?.[name];
    if (isMap(entries)) return { name, entries, prefix };
    throw invalidArgument(`Cannot call ${handler.fullName}: its first argument needs a Map named ${name}.`);
  });
  const valid = validArgument(handler, encodePlain(argument, 'The argument'));
  if (isPromise(valid)) {
    ignoreRejection(valid);
    throw invalidArgument(
      `Cannot call ${handler.fullName} directly: its schema is asynchronous. Use testCluster.`,
    );
  }

  const stored = new ChangedState(EMPTY_STATE);
  for (const { name, entries, prefix } of maps)
    for (const [key, value] of entries)
      stored.set(keyUnder(prefix, key), encodePlain(value, `A value of ${name}`));
  const draft = new StateDraft(stored, handler.kind === 'command' ? 'write' : 'read');
  const result = runHandler(handler, draft, textOfBytes(valid), { nowMs, version });

  for (const { entries, prefix } of maps)
    for (const [key, value] of draft.changes) {
      if (!key.startsWith(prefix)) continue;
      const text = textUnder(prefix, key);
      if (value === undefined) entries.delete(text);
      else entries.set(text, decodePlain(value));
    }
  return parsePlain(result);
}
