/**
 * Checks that, after all faults, every server accepts writes, all agree, and no acknowledged write is lost.
 */

import { setTimeout as pause } from 'node:timers/promises';
import { type Clients, KEY_PREFIX } from './clients.ts';
import type { StoredKey } from './gateway.ts';

/**
 * The time in which servers must accept writes after the last fault. A server notices a dead connection after
 * 5 s, connects again within 3 s, and needs up to 3 s for the handshake.
 */
export const PROGRESS_MS = 20_000;
const POLL_MS = 20;

interface CheckedCluster {
  readonly servers: readonly { readonly name: string; readonly endpoint: string }[];
}

/** All keys, as one server returned them to one kind of read. */
interface View {
  /** The server and the kind of read, for messages. */
  readonly title: string;
  readonly revision: number;
  readonly stored: readonly StoredKey[];
  /** It also covers earlier versions, and keys that are not from the clients. */
  readonly hash: number | null;
}

/**
 * Puts a key through each server until it succeeds. Returns the milliseconds that this took, or a sentence if
 * a server did not acknowledge a put in time.
 */
export async function awaitProgress(
  cluster: CheckedCluster,
  clients: Clients,
  maxMs = PROGRESS_MS,
): Promise<number | string> {
  const beganMs = performance.now();
  for (const { name, endpoint } of cluster.servers) {
    while ((await clients.putAt(endpoint, `after/${name}/${performance.now()}`)) !== 'ok') {
      if (performance.now() - beganMs > maxMs) return `No put through ${name} succeeded within ${maxMs} ms.`;
      await pause(POLL_MS);
    }
  }
  return performance.now() - beganMs;
}

/**
 * Compares the data of all servers with each other, and with the histories of the clients. Returns a sentence
 * per difference. No client may write at the same time. Each server has `maxMs` to catch up and respond.
 */
export async function differences(
  cluster: CheckedCluster,
  clients: Clients,
  maxMs = PROGRESS_MS,
  minRevision = 0,
): Promise<readonly string[]> {
  const views: View[] = [];
  const found: string[] = [];
  let revision = minRevision;
  for (const serializable of [false, true]) {
    for (const { name, endpoint } of cluster.servers) {
      const title = `${name} (${serializable ? 'serializable' : 'linearizable'} read)`;
      const view = await viewOf({ clients, endpoint, title, serializable, minRevision: revision, maxMs });
      if (typeof view === 'string') found.push(view);
      else {
        views.push(view);
        revision = Math.max(revision, view.revision);
      }
    }
  }
  const [first] = views;
  if (first === undefined) return found;
  // A write whose client gave up may have taken effect between two reads.
  if (first.revision < revision) return differences(cluster, clients, maxMs, revision);
  found.push(...views.flatMap((view) => disagreement(first, view) ?? []));
  const byKey = new Map(first.stored.map((stored) => [stored.key, stored]));
  found.push(
    ...clients.keyHistories.flatMap((keyHistory) => keyHistory.difference(byKey.get(keyHistory.key)) ?? []),
  );
  const known = new Set(clients.keyHistories.map(({ key }) => key));
  found.push(...[...byKey.keys()].filter((key) => !known.has(key)).map((key) => `${key} was never written.`));
  return found;
}

interface ReadOptions {
  readonly clients: Clients;
  readonly endpoint: string;
  readonly title: string;
  readonly serializable: boolean;
  /** The read is repeated until the server has applied this revision. */
  readonly minRevision: number;
  readonly maxMs: number;
}

async function viewOf({ clients, endpoint, title, maxMs, ...options }: ReadOptions): Promise<View | string> {
  const endMs = performance.now() + maxMs;
  for (;;) {
    const outcome = await clients.gateway.getPrefix(endpoint, KEY_PREFIX, options.serializable);
    if (outcome.kind === 'ok' && outcome.answer.revision >= options.minRevision) {
      const hash = await clients.gateway.hashOf(endpoint, outcome.answer.revision);
      if (hash.kind === 'ok') return { title, ...outcome.answer, hash: hash.answer };
    }
    if (performance.now() > endMs) {
      const reason = outcome.kind === 'ok' ? `it is at revision ${outcome.answer.revision}` : outcome.reason;
      return `${title} did not reach revision ${options.minRevision} within ${maxMs} ms: ${reason}.`;
    }
    await pause(POLL_MS);
  }
}

function disagreement(first: View, second: View): string | null {
  if (first.revision !== second.revision)
    return `${first.title} is at revision ${first.revision}, ${second.title} at ${second.revision}.`;
  if (JSON.stringify(first.stored) === JSON.stringify(second.stored)) {
    if (first.hash === second.hash) return null;
    return `${first.title} and ${second.title} have different earlier versions: their hashes differ.`;
  }
  const text = (view: View, i: number) => JSON.stringify(view.stored[i] ?? null).slice(0, 200);
  const count = Math.max(first.stored.length, second.stored.length);
  for (let i = 0; i < count; i += 1)
    if (text(first, i) !== text(second, i))
      return `${first.title} returns ${text(first, i)}, ${second.title} ${text(second, i)}.`;
  return `${first.title} and ${second.title} return different values.`;
}
