/** Requests to one server: faults, triggers, puts and reads. A rejected request throws the server's error. */

import type { FaultRequest } from '../../../runtime/node/base/faults.ts';
import {
  ClusterClient,
  reasonOf,
  ServerRefusalError,
} from '../../../runtime/server/command-line/client/cluster-client.ts';
import { textOfBytes } from '../run/command-contents.ts';

/** Longer than a server takes to report an unknown outcome. */
const REQUEST_TIMEOUT_MS = 10_000;

/** The server is down or paused. */
export class UnreachableServerError extends Error {
  override readonly name = 'UnreachableServerError';
}

const base64 = (text: string) => Buffer.from(text).toString('base64');

export interface ControlledServer {
  readonly name: string;
  readonly endpoint: string;
  /** Default: a client without credentials or certificates. */
  readonly client?: ClusterClient | undefined;
  /** The Raft IDs of members that were added at runtime, by member name. */
  readonly ids?: ReadonlyMap<string, string>;
}

export async function requestFault(server: ControlledServer, fault: FaultRequest): Promise<void> {
  await post(server, '/faults', withIds(fault, server.ids));
}

/** The links that the server cuts: 'n1->n2'. Null if it does not respond within a second, or was never told. */
export async function linksCutBy(server: ControlledServer): Promise<readonly string[] | null> {
  const { name, endpoint, client = new ClusterClient(), ids = [] } = server;
  const nameOf = (id: string) => [...ids].find(([, known]) => known === id)?.[0] ?? id;
  try {
    const cuts = await client.json(endpoint, '/faults', { signal: AbortSignal.timeout(1000) });
    if (cuts === null) return null;
    const { to, from } = cuts as Extract<FaultRequest, { order: 'cut' }>;
    return [...to.map((id) => `${name}->${nameOf(id)}`), ...from.map((id) => `${nameOf(id)}->${name}`)];
  } catch {
    return null;
  }
}

function withIds(fault: FaultRequest, ids: ReadonlyMap<string, string> = new Map()): FaultRequest {
  const idOf = (name: string) => ids.get(name) ?? name;
  if (fault.order === 'cut') return { ...fault, to: fault.to.map(idOf), from: fault.from.map(idOf) };
  return fault.order === 'transfer' && fault.to !== null ? { ...fault, to: idOf(fault.to) } : fault;
}

export async function put(server: ControlledServer, key: string, value: string): Promise<void> {
  await post(server, '/v3/kv/put', { key: base64(key), value: base64(value) });
}

/** Null: the key does not exist. */
export async function read(server: ControlledServer, key: string): Promise<string | null> {
  const response = await post(server, '/v3/kv/range', { key: base64(key) });
  const [found] = (response as { kvs?: readonly { value?: string }[] }).kvs ?? [];
  return found === undefined ? null : textOfBytes(Buffer.from(found.value ?? '', 'base64'));
}

async function post(
  { endpoint, client = new ClusterClient() }: ControlledServer,
  path: string,
  body: unknown,
): Promise<unknown> {
  try {
    return await client.json(endpoint, path, { body, signal: AbortSignal.timeout(REQUEST_TIMEOUT_MS) });
  } catch (thrown) {
    if (thrown instanceof ServerRefusalError) throw thrown;
    throw new UnreachableServerError(`the server does not respond: ${reasonOf(thrown, REQUEST_TIMEOUT_MS)}.`);
  }
}
