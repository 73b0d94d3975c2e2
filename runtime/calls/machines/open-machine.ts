/** The caller's side of a typed machine. It needs only the machine's type, and a node or a client. */

import { formatValue } from '../../base/format-value.ts';
import { strictJson } from '../../base/json-values.ts';
import { invalidArgument, refuseExtraArguments } from '../../base/option-checks.ts';
import { kindOf, messageOf } from '../../base/value-kinds.ts';
import type { PendingWrites } from '../../raft/requests/pending-writes.ts';
import { abortable, type CallOptions, signalIn } from '../abort.ts';
import type { CallWindow } from '../call-window.ts';
import {
  type MapStore,
  type MapWatchOptions,
  type NodeWithStore,
  SharedMap,
  windowsOf,
} from '../maps/shared-map.ts';
import { isName, statePrefix } from '../store-keys.ts';
import { type TypedCall, TypedSender } from './call-sender.ts';
import type { MachineDefinition, RemoteCalls, ValueIn } from './machine-signatures.ts';
import { askForMaps, checkMapName, isReservedName } from './map-names.ts';

export interface OpenedMachine<Definition extends MachineDefinition> {
  /**
   * Each applies a command exactly once, and resolves with its result. Rejects with CommandRefusedError if
   * the command throws or its argument is invalid, with StoreFullError, with UnsupportedVersionError if the
   * leader lacks the command, and with the errors of `propose`, whose `outcome` says whether a retry is safe.
   * `{ signal }` follows the argument, which is `undefined` for a command that has none.
   */
  readonly commands: RemoteCalls<Definition['commands']>;
  /** Each runs a linearizable query. Rejects like a command. */
  readonly queries: RemoteCalls<Definition['queries']>;
  /** The maps of the state, to read and to watch. */
  readonly state: {
    readonly [Name in keyof Definition['state']]: Pick<
      SharedMap<ValueIn<Definition['state'][Name]>>,
      'get' | 'entries' | 'watch'
    >;
  };
}

/**
 * Returns the commands, queries and state of a machine that the members run. Pass its definition, or its type
 * and name: `openMachine<typeof inventory>(client, 'inventory')`. Throws InvalidOptionsError.
 */
export function openMachine<Definition extends MachineDefinition>(
  node: NodeWithStore,
  machine: Definition | Definition['name'],
  ...extra: never[]
): OpenedMachine<Definition> {
  refuseExtraArguments('openMachine', extra);
  const name = typeof machine === 'string' ? machine : machine?.name;
  if (!isName(name))
    throw invalidArgument(
      `Cannot open the machine ${formatValue(machine)}. Pass its definition or its name.`,
    );
  const store = node?.sharedStore;
  if (store === undefined)
    throw invalidArgument(
      `Cannot open the machine "${name}" on ${kindOf(node)}. Pass the result of await openNode() or connect().`,
    );
  const callsOf = (kind: 'command' | 'query') => {
    const window = windowsOf(store).open(`${kind} ${name}`, () => new TypedSender(store, kind));
    const writes = kind === 'command' ? windowsOf(store).writes : undefined;
    return byName((member) => callerOf(window, `${name}.${member}`, writes));
  };
  const state = stateOf(store, name, typeof machine === 'string' ? undefined : Object.keys(machine.state));
  return { commands: callsOf('command'), queries: callsOf('query'), state } as OpenedMachine<Definition>;
}

/**
 * Builds the `state` of an opened machine. A client or thread that has only the machine's name asks a member
 * for its maps: before a watch, and after a read that has found nothing.
 */
function stateOf(store: MapStore, machine: string, declared: readonly string[] | undefined): object {
  let asking: ReturnType<typeof askForMaps> | undefined;
  const knownMaps = () => declared ?? store.mapsOf?.(machine);
  return byName((name): Pick<SharedMap<unknown>, 'get' | 'entries' | 'watch'> => {
    const open = () => {
      checkMapName(machine, name, knownMaps());
      return new SharedMap(store, name, statePrefix(machine, name));
    };
    const confirm = async (signal: AbortSignal | undefined) => {
      if (knownMaps() !== undefined) return;
      const known = await abortable(name, { signal }, () => (asking ??= askForMaps(store, machine)));
      // Ask again next time: a deploy may add the map, or the member has not said.
      if (!known?.includes(name)) asking = undefined;
      checkMapName(machine, name, known);
    };
    async function* watchConfirmed(options: MapWatchOptions | undefined) {
      const signal = signalIn('watch', { signal: options?.signal });
      // An abort ends a watch without an error.
      await confirm(signal).catch((error) => signal?.aborted || Promise.reject(error));
      yield* open().watch(options);
    }
    return {
      async get(key, options) {
        const value = await open().get(key, options);
        if (value === undefined) await confirm(options?.signal);
        return value;
      },
      async entries(options) {
        const entries = await open().entries(options);
        if (entries.size === 0) await confirm(options?.signal);
        return entries;
      },
      watch: (options) => (knownMaps() === undefined ? watchConfirmed(options) : open().watch(options)),
    };
  });
}

/** @internal Sends a command at once, however many calls wait or are in flight. Nothing waits for it. */
export async function sendPastQueues(
  node: NodeWithStore,
  fullName: string,
  argument: unknown,
): Promise<unknown> {
  const call = { fullName, argument: encodeArgument(fullName, argument), wasLost: false };
  const outcome = await new TypedSender(node.sharedStore, 'command').send(call);
  return 'error' in outcome ? await Promise.reject(outcome.error) : outcome.result;
}

/** An object with a property for every name, except that it is an ordinary object for reserved names. */
function byName(create: (name: string) => unknown): object {
  // Cache the latest property. A loop reads the same one for each call, and would otherwise create a function
  // each time, which stays in memory while its call waits.
  let latest: { readonly name: string; readonly value: unknown } | undefined;
  const get = (target: object, name: string | symbol) => {
    if (name === latest?.name) return latest.value;
    if (typeof name === 'symbol' || isReservedName(name)) return Reflect.get(target, name);
    latest = { name, value: create(name) };
    return latest.value;
  };
  return new Proxy({}, { get });
}

/** Returns the function for a command or query. It is not `async`, to save a promise per call in a burst. */
function callerOf(window: CallWindow<TypedCall, unknown>, fullName: string, writes?: PendingWrites) {
  return (argument: unknown, options?: unknown, third?: unknown): Promise<unknown> => {
    try {
      const call = { fullName, argument: encodeArgument(fullName, argument), wasLost: false };
      const { length } = call.argument;
      const result =
        (options == null && third === undefined) || isCallback(argument, options, third)
          ? window.run(call, length)
          : abortable(fullName, optionsOf(fullName, options, third), (abort) =>
              window.run(call, length, abort),
            );
      return writes?.track(result) ?? result;
    } catch (error) {
      return Promise.reject(error);
    }
  };
}

/** Whether these are the arguments that an array, a Set or a Map passes, as in `ids.map(commands.finish)`. */
function isCallback(value: unknown, key: unknown, collection: unknown): boolean {
  if (Array.isArray(collection)) return typeof key === 'number' && collection[key] === value;
  return ['Set', 'Map'].includes(kindOf(collection));
}

function optionsOf(fullName: string, options: unknown, third: unknown): CallOptions {
  if (third === undefined && ['Object', 'AbortSignal'].includes(kindOf(options)))
    return options as CallOptions;
  throw invalidArgument(
    `Cannot call ${fullName} with several arguments: only { signal } may follow the first. Pass them in one object.`,
  );
}

function encodeArgument(fullName: string, argument: unknown): string {
  try {
    return strictJson(argument, 'the argument');
  } catch (cause) {
    throw invalidArgument(`Cannot call ${fullName}: ${messageOf(cause)}`);
  }
}
