/**
 * Checks that, after all faults, every server accepts writes, all agree, and no acknowledged write is lost.
 */

import { type Clients, KEY_PREFIX } from './clients.ts';
import { poll } from './eventually.ts';
import type { Gateway, StoredKey, StoreHash } from './gateway.ts';

/**
 * The time in which servers must accept writes after the last fault. A server notices a dead connection after
 * 5 s, reconnects within 3 s, and needs up to 3 s for the handshake.
 */
export const PROGRESS_MS = 20_000;

interface CheckedCluster {
  readonly servers: readonly { readonly name: string; readonly endpoint: string }[];
}

/** All keys, as one server returned them to one kind of read. */
interface View extends StoreHash {
  /** The server and the kind of read, for messages. */
  readonly title: string;
  readonly revision: number;
  readonly stored: readonly StoredKey[];
}

/**
 * How far a server has applied the log. The revision alone does not show that, because a compaction does not
 * change it.
 */
type Applied = Pick<View, 'revision' | 'compactRevision'>;

const isBehind = (applied: Applied, goal: Applied) =>
  applied.revision < goal.revision || applied.compactRevision < goal.compactRevision;

/**
 * Puts a key through each server until it succeeds. Returns the milliseconds that this took, or a message if
 * a server did not acknowledge a put in time.
 */
export async function awaitProgress(
  cluster: CheckedCluster,
  clients: Clients,
  maxMs = PROGRESS_MS,
): Promise<number | string> {
  const beganMs = performance.now();
  for (const { name, endpoint } of cluster.servers) {
    const put = async () => (await clients.putAt(endpoint, `after/${name}/${performance.now()}`)) === 'ok';
    if (!(await poll(beganMs + maxMs - performance.now(), put)))
      return `No put through ${name} succeeded within ${maxMs} ms.`;
  }
  return performance.now() - beganMs;
}

/**
 * Compares the data of all servers with each other, and with the histories of the clients. Returns a message
 * per difference. No client may write at the same time. Each server has `maxMs` to catch up and respond.
 */
export async function differences(
  cluster: CheckedCluster,
  clients: Clients,
  maxMs = PROGRESS_MS,
  min: Applied = { revision: 0, compactRevision: 0 },
): Promise<readonly string[]> {
  const views: View[] = [];
  const found: string[] = [];
  let latest = min;
  for (const serializable of [false, true]) {
    for (const { name, endpoint } of cluster.servers) {
      const title = `${name} (${serializable ? 'serializable' : 'linearizable'} read)`;
      const view = await viewOf(clients.gateway, { endpoint, serializable, min: latest, maxMs });
      if (typeof view === 'string') found.push(`${title} ${view}`);
      else {
        views.push({ title, ...view });
        latest = view;
      }
    }
  }
  const [first] = views;
  if (first === undefined) return found;
  // A write or compaction whose client gave up may have taken effect between two of the reads. In that case,
  // read all servers again.
  if (isBehind(first, latest)) return differences(cluster, clients, maxMs, latest);
  found.push(...views.flatMap((view) => disagreement(first, view) ?? []));
  const byKey = new Map(first.stored.map((stored) => [stored.key, stored]));
  for (const keyHistory of clients.keyHistories) {
    const stored = byKey.get(keyHistory.key);
    const difference = keyHistory.difference(stored);
    if (difference !== null) found.push(difference);
    else if (stored !== undefined) keyHistory.observe(stored);
  }
  const known = new Set(clients.keyHistories.map(({ key }) => key));
  found.push(...[...byKey.keys()].filter((key) => !known.has(key)).map((key) => `${key} was never written.`));
  return found;
}

interface ReadOptions {
  readonly endpoint: string;
  readonly serializable: boolean;
  /** The read is repeated until the server has applied this much. */
  readonly min: Applied;
  readonly maxMs: number;
}

/** Returns a string if the server does not get that far. */
async function viewOf(gateway: Gateway, { endpoint, serializable, min, maxMs }: ReadOptions) {
  let reason = '';
  const view = await poll(maxMs, async () => {
    const outcome = await gateway.getPrefix(endpoint, KEY_PREFIX, serializable);
    reason = outcome.kind === 'ok' ? `it is at revision ${outcome.answer.revision}` : outcome.reason;
    if (outcome.kind !== 'ok' || outcome.answer.revision < min.revision) return null;
    const hash = await gateway.hashOf(endpoint, outcome.answer.revision);
    if (hash.kind !== 'ok' || hash.answer.compactRevision < min.compactRevision) return null;
    return { ...outcome.answer, ...hash.answer };
  });
  const goal = `revision ${min.revision}, compacted at ${min.compactRevision},`;
  return view ?? `did not reach ${goal} within ${maxMs} ms: ${reason}.`;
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
