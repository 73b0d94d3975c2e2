/**
 * Requests to one server: faults, triggers, puts and reads. A refusal is an Error with the server's reason.
 */

import type { FaultOrder } from '../../../runtime/node/faults.ts';
import {
  ClusterClient,
  reasonOf,
  ServerRefusalError,
} from '../../../runtime/server/command-line/client/cluster-client.ts';

/** Longer than a server takes to report an unknown outcome. */
const REQUEST_TIMEOUT_MS = 10_000;
/** A server cuts a link without asking other servers, so it answers quickly. */
const CUT_TIMEOUT_MS = 1000;

/** The server is down or paused. */
export class UnreachableServerError extends Error {
  override readonly name = 'UnreachableServerError';
}

const base64 = (text: string) => Buffer.from(text).toString('base64');

export interface ControlledServer {
  readonly name: string;
  readonly endpoint: string;
  /** Default: one without a user and certificates. */
  readonly client?: ClusterClient | undefined;
  /** What the server calls members that were added later, by their names. */
  readonly ids?: ReadonlyMap<string, string>;
}

export async function requestFault(server: ControlledServer, fault: FaultOrder): Promise<void> {
  const order = withIds(fault, server.ids);
  await ask(server, '/faults', order, fault.order === 'cut' ? CUT_TIMEOUT_MS : REQUEST_TIMEOUT_MS);
}

function withIds(fault: FaultOrder, ids: ReadonlyMap<string, string> = new Map()): FaultOrder {
  const idOf = (name: string) => ids.get(name) ?? name;
  if (fault.order === 'cut') return { ...fault, to: fault.to.map(idOf), from: fault.from.map(idOf) };
  return fault.order === 'transfer' && fault.to !== null ? { ...fault, to: idOf(fault.to) } : fault;
}

export async function put(server: ControlledServer, key: string, value: string): Promise<void> {
  await ask(server, '/v3/kv/put', { key: base64(key), value: base64(value) });
}

/** Null: the key does not exist. */
export async function read(server: ControlledServer, key: string): Promise<string | null> {
  const answer = await ask(server, '/v3/kv/range', { key: base64(key) });
  const [found] = (answer as { kvs?: readonly { value?: string }[] }).kvs ?? [];
  return found === undefined ? null : Buffer.from(found.value ?? '', 'base64').toString();
}

async function ask(
  { endpoint, client = new ClusterClient() }: ControlledServer,
  path: string,
  body: unknown,
  waitMs = REQUEST_TIMEOUT_MS,
): Promise<unknown> {
  try {
    return await client.json(endpoint, path, { body, signal: AbortSignal.timeout(waitMs) });
  } catch (thrown) {
    if (thrown instanceof ServerRefusalError) throw thrown;
    throw new UnreachableServerError(`the server does not answer: ${reasonOf(thrown, waitMs)}.`);
  }
}
