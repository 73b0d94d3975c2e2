/** Checks the names of a machine and its maps, because a misspelled one would look like an empty map. */

import { invalidArgument } from '../../base/option-checks.ts';
import { call } from '../../store/build-requests.ts';
import type { CallRequest } from '../../store/requests.ts';
import type { KvResult } from '../../store/results.ts';
import { bytesOfText, keyOfText } from '../store-keys.ts';
import { decodePlain } from './plain-json.ts';

/** The query for the names of a machine's maps. It cannot clash, because full names contain a dot. */
export const MAPS_QUERY = keyOfText('raftchart/maps');

/** Asks for a machine's map names. Undefined in an outage. */
export async function askForMaps(
  store: { read(query: CallRequest): Promise<KvResult> },
  machine: string,
): Promise<readonly string[] | undefined> {
  const response = await store.read(call(MAPS_QUERY, bytesOfText(machine))).catch(() => undefined);
  return response?.kind === 'call' ? (decodePlain(response.value) as string[]) : undefined;
}

/** Throws InvalidOptionsError if the machine's maps are known, and `name` is not among them. */
export function checkMapName(machine: string, name: string, known: readonly string[] | undefined): void {
  if (known === undefined || known.includes(name)) return;
  const advice =
    known.length > 0
      ? `Its maps are ${known.join(', ')}.`
      : "Check the machine's name, and the option machines.";
  throw invalidArgument(
    `Cannot read state.${name}: the machine "${machine}" has no such map here. ${advice}`,
  );
}

const PROBED = new Set(['then', 'toJSON', 'asymmetricMatch', 'hasAttribute', 'nodeType', 'tagName']);
/** Markers such as `$$typeof`, `@@__IMMUTABLE_MAP__@@` and `__esModule`. */
const MARKER = /^(\$\$|@@|__)/;

/**
 * Property names that the language, serializers and test frameworks look up on any object. A command with
 * such a name would be sent by `await`, `JSON.stringify` or a failing assertion.
 */
export function isReservedName(name: string): boolean {
  return name in Object.prototype || PROBED.has(name) || MARKER.test(name);
}
