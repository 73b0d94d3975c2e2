/** Single calls to the JSON gateway of a server. */

import { setTimeout as pause } from 'node:timers/promises';
import { Gateway, type StoredKey } from '../../../tools/verification/torture/gateway.ts';
import type { Outcome } from '../../../tools/verification/workload/store.ts';
import { HUNG_MS, RETRY_MS, whenAvailable } from './eventually.ts';

type Send<Result> = (gateway: Gateway) => Promise<Outcome<Result>>;

/** Uses a new connection, because a pooled one may lead to a server that was killed since. */
function outcomeOf<Result>(send: Send<Result>): Promise<Outcome<Result>> {
  const gateway = new Gateway(HUNG_MS);
  return send(gateway).finally(() => gateway.close());
}

/** Rejects with the server's error message, or with the code of a connection error. */
export async function responseTo<Result>(send: Send<Result>): Promise<Result> {
  const outcome = await outcomeOf(send);
  if (outcome.kind !== 'ok') throw new Error(`The call failed (${outcome.kind}): ${outcome.reason}.`);
  return outcome.answer;
}

export const putKey = (endpoint: string, key: string, value: string) =>
  outcomeOf((gateway) => gateway.put(endpoint, key, value));

/**
 * Retries a put until it is acknowledged, because an election, which can happen at any time on a busy
 * machine, leaves its outcome unknown.
 */
export async function putForSure(endpoint: string, key: string, value: string): Promise<void> {
  while ((await putKey(endpoint, key, value)).kind !== 'ok') await pause(RETRY_MS);
}

/** A linearizable read of all keys with this prefix. */
export async function keysBelow(endpoint: string, prefix: string): Promise<readonly StoredKey[]> {
  const read = () => responseTo((gateway) => gateway.getPrefix(endpoint, prefix, false));
  return (await whenAvailable(read)).stored;
}

/** The value of a key; null if it does not exist. */
export async function valueAt(endpoint: string, key: string): Promise<string | null> {
  const stored = await whenAvailable(() => responseTo((gateway) => gateway.get(endpoint, key)));
  return stored?.value ?? null;
}

/** The value of a key in this server's applied state, which may be stale. */
export async function valueHere(endpoint: string, key: string): Promise<string | null> {
  const { stored } = await responseTo((gateway) => gateway.getRange(endpoint, key, '', true));
  return stored[0]?.value ?? null;
}
