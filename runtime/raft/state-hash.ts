/** A hash of a server's state. Servers with equal hashes behave identically. */

import type { ServerState } from '../../generated/vocabulary.ts';
import { Fingerprint } from '../base/fingerprint.ts';
import { isBytes, isMap, isSet } from '../base/value-kinds.ts';

/**
 * Returns 16 hexadecimal digits, stable across runs and machines. The insertion order of maps and sets does
 * not matter. The hash of a running server includes its role.
 */
export function stateHash(state: Readonly<ServerState>): string {
  const text = canonicalText(state);
  const units = Int32Array.from({ length: text.length }, (_, position) => text.charCodeAt(position));
  const { high, low } = new Fingerprint().take(units, 0, units.length);
  return [high, low].map((lane) => (lane >>> 0).toString(16).padStart(8, '0')).join('');
}

/** Two values have the same canonical string if and only if they are equal. */
function canonicalText(value: unknown): string {
  if (typeof value !== 'object' || value === null) return JSON.stringify(value) ?? 'undefined';
  if (isBytes(value)) return `<${value.join()}>`;
  if (Array.isArray(value)) return `[${value.map(canonicalText).join()}]`;
  if (isSet(value)) return `{${[...value].map(canonicalText).sort().join()}}`;
  const fields = isMap(value) ? [...value] : Object.entries(value);
  return `(${fields.map(canonicalText).sort().join()})`;
}
