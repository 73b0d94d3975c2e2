/** Tells callers which maps a typed machine has on this member. */

import { encodePlain } from '../../calls/machines/plain-json.ts';
import { textOfBytes } from '../../calls/store-keys.ts';
import type { CallRequest } from '../../store/requests.ts';
import { encodeResult } from '../../store/result-encoding.ts';
import type { Handler } from './machine-handler.ts';

/** None if this member does not run the machine. */
export const mapsIn = (handlers: ReadonlyMap<string, Handler>, name: string): readonly string[] =>
  [...handlers.values()].find(({ machine }) => machine === name)?.maps.map((map) => map.name) ?? [];

export function mapsResponse(handlers: ReadonlyMap<string, Handler>, { argument }: CallRequest): Uint8Array {
  const value = encodePlain(mapsIn(handlers, textOfBytes(argument)), 'The maps');
  return encodeResult({ kind: 'call', revision: 0, isRefused: false, value });
}
