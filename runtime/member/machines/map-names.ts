/** Checks the names of a machine and its maps, because a misspelled one would look like an empty map. */

import { invalidArgument } from '../../base/option-checks.ts';
import { call } from '../../store/build-requests.ts';
import type { CallRequest } from '../../store/requests.ts';
import { encodeResult } from '../../store/result-encoding.ts';
import type { KvResult } from '../../store/results.ts';
import { bytesOfText, keyOfText, textOfBytes } from '../store-keys.ts';
import type { Handler } from './machine-handler.ts';
import { decodePlain, encodePlain } from './plain-json.ts';

/** No query can have this name, because the full name of a query contains a dot. */
export const MAPS_QUERY = keyOfText('raftchart/maps');

/** None if this member does not run the machine. */
export const mapsIn = (handlers: ReadonlyMap<string, Handler>, name: string): readonly string[] =>
  [...handlers.values()].find(({ machine }) => machine === name)?.maps.map((map) => map.name) ?? [];

export function mapsResponse(handlers: ReadonlyMap<string, Handler>, { argument }: CallRequest): Uint8Array {
  const value = encodePlain(mapsIn(handlers, textOfBytes(argument)), 'The maps');
  return encodeResult({ kind: 'call', revision: 0, isRefused: false, value });
}

/** Resolves with undefined in an outage, and if the member runs the previous release. */
export async function askForMaps(
  store: { read(query: CallRequest): Promise<KvResult> },
  machine: string,
): Promise<readonly string[] | undefined> {
  const response = await store.read(call(MAPS_QUERY, bytesOfText(machine))).catch(() => undefined);
  return response?.kind === 'call' ? (decodePlain(response.value) as string[]) : undefined;
}

/** Throws InvalidOptionsError, unless `known` is undefined. */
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
