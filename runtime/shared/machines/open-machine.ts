/** The caller's side of a typed machine. It needs only the machine's type, and a node or a client. */

import { CommandRefusedError, type RefusalDetails } from '../../raft/errors.ts';
import { formatValue } from '../../raft/format-value.ts';
import { invalidArgument } from '../../raft/option-checks.ts';
import { kindOf, messageOf } from '../../raft/value-kinds.ts';
import { call } from '../../store/build-requests.ts';
import type { CallResult } from '../../store/results.ts';
import { type MapStore, type NodeWithStore, SharedMap } from '../maps/shared-map.ts';
import { throwIfRejected } from '../shared-store.ts';
import { isName, keyOfText, statePrefix } from '../store-keys.ts';
import type { MachineDefinition, RemoteCalls, ValueIn } from './machine-signatures.ts';
import { decodePlain, encodePlain } from './plain-json.ts';

export interface OpenedMachine<Definition extends MachineDefinition> {
  /**
   * Each applies a command exactly once, and resolves with its result. Rejects with CommandRefusedError if
   * the command throws or its argument is invalid, with StoreFullError, with UnsupportedVersionError if a
   * member lacks the command, and with the errors of `propose`, whose `outcome` says whether a retry is safe.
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
    byName((member) => (argument: unknown) => callMachine(store, send, `${name}.${member}`, argument));
  const state = byName((member): Pick<SharedMap<unknown>, 'get' | 'entries' | 'watch'> => {
    const map = new SharedMap(store, member, statePrefix(name, member));
    return { get: map.get.bind(map), entries: map.entries.bind(map), watch: map.watch.bind(map) };
  });
  return { commands: callsOf('change'), queries: callsOf('read'), state } as OpenedMachine<Definition>;
}

/** An object with a property for every name. It has no `then`, so that an async function can return it. */
function byName(create: (name: string) => unknown): object {
  return new Proxy(
    {},
    { get: (_, name) => (typeof name === 'symbol' || name === 'then' ? undefined : create(name)) },
  );
}

async function callMachine(store: MapStore, send: 'change' | 'read', fullName: string, argument: unknown) {
  const response = await store[send](call(keyOfText(fullName), encodeArgument(fullName, argument)));
  throwIfRejected(response);
  const { isRefused, value } = response as CallResult;
  if (isRefused) throw new CommandRefusedError(fullName, decodePlain(value) as RefusalDetails);
  return decodePlain(value);
}

function encodeArgument(fullName: string, argument: unknown): Uint8Array {
  try {
    return encodePlain(argument, 'the argument');
  } catch (cause) {
    throw invalidArgument(`Cannot call ${fullName}: ${messageOf(cause)}`);
  }
}
