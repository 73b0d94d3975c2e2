/** Runs a command or query on ordinary Maps, for unit tests. It takes the same steps as a cluster. */

import { ignoreRejection } from '../../raft/effects/machine-result.ts';
import { invalidArgument } from '../../raft/option-checks.ts';
import { isMap } from '../../raft/value-kinds.ts';
import type { ByteString } from '../../store/byte-string.ts';
import type { KeyRange } from '../../store/requests.ts';
import { keyOfText, statePrefix, textOfKey } from '../store-keys.ts';
import { type CallContext, type Handler, isPromise, runHandler, validArgument } from './machine-handler.ts';
import type { StateDeclaration } from './machine-signatures.ts';
import { decodePlain, encodePlain } from './plain-json.ts';
import { StateDraft } from './state-draft.ts';

/** Changes the Maps only if the command returns. Throws CommandRefusedError or InvalidOptionsError. */
export function callDirectly(
  handler: Handler,
  state: StateDeclaration,
  argument: unknown,
  { nowMs = 0, version = handler.since }: Partial<CallContext> = {},
): unknown {
  const maps = handler.maps.map((name) => {
    const entries = state?.[name];
    if (isMap(entries)) return { name, entries, prefix: statePrefix(handler.machine, name) };
    throw invalidArgument(`Cannot call ${handler.fullName}: its first argument needs a Map named ${name}.`);
  });
  const valid = validArgument(handler, encodePlain(argument, 'The argument'));
  if (isPromise(valid)) {
    ignoreRejection(valid);
    throw invalidArgument(
      `Cannot call ${handler.fullName} directly: its schema is asynchronous. Use testCluster.`,
    );
  }

  const stored = new Map<ByteString, Uint8Array>();
  for (const { name, entries, prefix } of maps)
    for (const [key, value] of entries)
      stored.set((prefix + keyOfText(key)) as ByteString, encodePlain(value, `A value of ${name}`));
  const keysIn = ({ key: start, rangeEnd }: KeyRange) =>
    [...stored.keys()].filter((key) => key >= start && key < rangeEnd).sort();
  const draft = new StateDraft(
    {
      get: (key) => stored.get(key),
      keys: (range, limit) => keysIn(range).slice(0, limit),
      count: (range) => keysIn(range).length,
    },
    handler.kind === 'command' ? 'write' : 'read',
  );
  const result = runHandler(handler, draft, valid, { nowMs, version });

  for (const { entries, prefix } of maps)
    for (const [key, value] of draft.changes) {
      if (!key.startsWith(prefix)) continue;
      const text = textOfKey(key.slice(prefix.length) as ByteString);
      if (value === undefined) entries.delete(text);
      else entries.set(text, decodePlain(value));
    }
  return decodePlain(result);
}
