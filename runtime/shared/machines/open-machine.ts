/** The caller's side of a typed machine. It needs only the machine's type, and a node or a client. */

import { CommandRefusedError, type RaftError, RequestTimeoutError } from '../../raft/errors.ts';
import { formatValue } from '../../raft/format-value.ts';
import { invalidArgument } from '../../raft/option-checks.ts';
import { kindOf, messageOf } from '../../raft/value-kinds.ts';
import { call } from '../../store/build-requests.ts';
import type { CallResult } from '../../store/results.ts';
import { abortable, type CallOptions } from '../abort.ts';
import { type MapStore, type NodeWithStore, SharedMap } from '../maps/shared-map.ts';
import { throwIfRejected } from '../shared-store.ts';
import { isName, keyOfText, statePrefix } from '../store-keys.ts';
import { isReservedName } from './machine-handler.ts';
import type { MachineDefinition, RemoteCalls, ValueIn } from './machine-signatures.ts';
import type { Refusal } from './machine-store.ts';
import { missingCommand } from './machine-support.ts';
import { decodePlain, encodePlain } from './plain-json.ts';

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
): OpenedMachine<Definition> {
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
  const callsOf = (send: 'change' | 'read') =>
    byName(
      (member) => (argument: unknown, options?: unknown) =>
        callMachine(store, send, `${name}.${member}`, { argument, options }),
    );
  const openStateMap = (member: string) => {
    checkMapName(
      name,
      member,
      typeof machine === 'string' ? store.mapsOf?.(name) : Object.keys(machine.state),
    );
    return new SharedMap(store, member, statePrefix(name, member));
  };
  const state = byName(
    (member): Pick<SharedMap<unknown>, 'get' | 'entries' | 'watch'> => ({
      get: async (key, options) => await openStateMap(member).get(key, options),
      entries: async (page) => await openStateMap(member).entries(page),
      watch: (options) => openStateMap(member).watch(options),
    }),
  );
  return { commands: callsOf('change'), queries: callsOf('read'), state } as OpenedMachine<Definition>;
}

/** An object with a property for every name, except that it is an ordinary object for reserved names. */
function byName(create: (name: string) => unknown): object {
  const get = (target: object, name: string | symbol) =>
    typeof name === 'symbol' || isReservedName(name) ? Reflect.get(target, name) : create(name);
  return new Proxy({}, { get });
}

/** A misspelled map would look empty. `known` is undefined if this process does not have the definition. */
function checkMapName(machine: string, name: string, known: readonly string[] | undefined): void {
  if (known === undefined || known.includes(name)) return;
  const advice =
    known.length > 0
      ? `Its maps are ${known.join(', ')}.`
      : "Check the machine's name, and the option machines.";
  throw invalidArgument(
    `Cannot read state.${name}: the machine "${machine}" has no such map here. ${advice}`,
  );
}

async function callMachine(
  store: MapStore,
  send: 'change' | 'read',
  fullName: string,
  { argument, options }: Record<'argument' | 'options', unknown>,
) {
  const request = call(keyOfText(fullName), encodeArgument(fullName, argument));
  // A function that is used as a callback, as in `ids.map(commands.finish)`, gets other arguments too.
  const hasSignal = 'signal' in Object(options) || 'aborted' in Object(options);
  const response = await abortable(fullName, hasSignal ? (options as CallOptions) : undefined, (abort) =>
    store[send](request, abort),
  );
  throwIfRejected(response);
  const { isRefused, value } = response as CallResult;
  if (isRefused) throw errorFor(fullName, decodePlain(value) as Refusal);
  return decodePlain(value);
}

function errorFor(fullName: string, refusal: Refusal): RaftError {
  if (refusal.lacking !== undefined) return missingCommand(fullName, [refusal.lacking]);
  if (refusal.isAbandoned !== true) return new CommandRefusedError(fullName, refusal);
  return new RequestTimeoutError(`${fullName} was given up. ${refusal.reason}`, 'refused');
}

function encodeArgument(fullName: string, argument: unknown): Uint8Array {
  try {
    return encodePlain(argument, 'the argument');
  } catch (cause) {
    throw invalidArgument(`Cannot call ${fullName}: ${messageOf(cause)}`);
  }
}
