/** Calls the JSON gateway of one server, and determines the outcome of a put from the response. */

import { REFUSALS, type StoredKey } from '../../tools/processes/torture/gateway.ts';
import { HUNG_MS, pollPause, whenAvailable } from './eventually.ts';

export type PutOutcome =
  | { readonly kind: 'acknowledged'; readonly revision: number }
  /** The command will never take effect. */
  | { readonly kind: 'refused'; readonly reason: string }
  /** The command may have taken effect, or may do so later. */
  | { readonly kind: 'unknown'; readonly reason: string };

export async function putKey(
  endpoint: string,
  key: string,
  value: string,
  giveUp = AbortSignal.timeout(HUNG_MS),
): Promise<PutOutcome> {
  try {
    const body = { key: base64(key), value: base64(value) };
    const { status, answer } = await post(`${endpoint}/v3/kv/put`, body, giveUp);
    if (status === 200) return { kind: 'acknowledged', revision: Number(answer.header.revision) };
    const reason: string = answer.message;
    return { kind: REFUSALS.includes(reason) ? 'refused' : 'unknown', reason };
  } catch (thrown) {
    const reason = codeOf(thrown);
    return { kind: reason === 'ECONNREFUSED' ? 'refused' : 'unknown', reason };
  }
}

/**
 * Retries a put until it is acknowledged, because an election, which can happen at any time on a busy
 * machine, leaves its outcome unknown.
 */
export async function putForSure(
  endpoint: string,
  key: string,
  value: string,
  giveUpMs = HUNG_MS,
): Promise<void> {
  const put = () => putKey(endpoint, key, value, AbortSignal.timeout(giveUpMs));
  while ((await put()).kind !== 'acknowledged') await pollPause();
}

/** A linearizable read of all keys with this prefix. */
export async function keysBelow(endpoint: string, prefix: string): Promise<StoredKey[]> {
  const body = { key: base64(prefix), range_end: base64(`${prefix}\u{7f}`) };
  const answer = await whenAvailable(() => range(endpoint, body));
  return (answer.kvs ?? []).map((stored) => ({
    key: plain(stored.key),
    value: plain(stored.value ?? ''),
    version: Number(stored.version),
    modRevision: Number(stored.mod_revision),
  }));
}

/** The value of a key; null if it does not exist. */
export function valueAt(endpoint: string, key: string): Promise<string | null> {
  return whenAvailable(() => storedValue(endpoint, key, false));
}

/** The value of a key in this server's applied state, which may be stale. */
export function valueHere(endpoint: string, key: string): Promise<string | null> {
  return storedValue(endpoint, key, true);
}

async function storedValue(endpoint: string, key: string, serializable: boolean): Promise<string | null> {
  const answer = await range(endpoint, { key: base64(key), serializable });
  const [stored] = answer.kvs ?? [];
  return stored === undefined ? null : plain(stored.value ?? '');
}

async function range<Body extends { readonly key: string }>(
  endpoint: string,
  body: Body,
): Promise<GatewayAnswer> {
  const { status, answer } = await post(`${endpoint}/v3/kv/range`, body);
  if (status !== 200) throw new Error(`Cannot read ${plain(body.key)} at ${endpoint}: ${answer.message}.`);
  return answer;
}

/** The fields that the tests use. grpc-gateway omits empty ones. */
interface GatewayAnswer {
  readonly header: { readonly revision: string };
  readonly kvs?: readonly {
    readonly key: string;
    readonly value?: string;
    readonly version: string;
    readonly mod_revision: string;
  }[];
  readonly message: string;
}

async function post(url: string, body: unknown, signal = AbortSignal.timeout(HUNG_MS)) {
  const response = await fetch(url, {
    method: 'POST',
    body: JSON.stringify(body),
    signal,
  });
  return { status: response.status, answer: (await response.json()) as GatewayAnswer };
}

/** fetch wraps connection errors. */
function codeOf(thrown: unknown): string {
  const cause = thrown instanceof Error && thrown.cause !== undefined ? thrown.cause : thrown;
  if (!(cause instanceof Error)) return String(cause);
  return 'code' in cause && typeof cause.code === 'string' ? cause.code : cause.message;
}

const base64 = (text: string) => Buffer.from(text).toString('base64');
const plain = (encoded: string) => Buffer.from(encoded, 'base64').toString();
