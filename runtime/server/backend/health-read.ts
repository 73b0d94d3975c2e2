/** The linearizable read that `/health` and `/readyz` use to check the cluster. */

import { onlyKey, range } from '../../store/build-requests.ts';
import { byteString } from '../../store/byte-string.ts';
import { encodeRequest } from '../../store/request-encoding.ts';
import type { EtcdBackend } from '../api/etcd/etcd-backend.ts';

/**
 * As in etcd: 5 seconds plus two of etcd's default election timeouts, so that a server stays healthy during
 * an election.
 */
const HEALTH_TIMEOUT_MS = 7000;

/** The cheapest linearizable read. If it succeeds, the server is connected to a leader and up to date. */
export const healthQuery = range(onlyKey(byteString(Buffer.from('health'))), { limit: 1, countOnly: true });

const HEALTH_QUERY = encodeRequest(healthQuery);

/** Resolves when a linearizable read succeeds. Rejects with the reason if it fails or times out. */
export async function healthRead(node: EtcdBackend, timeoutMs = HEALTH_TIMEOUT_MS): Promise<void> {
  let timer: NodeJS.Timeout | undefined;
  const timeout = new Promise<never>((_, reject) => {
    timer = setTimeout(() => reject(new Error('context deadline exceeded')), timeoutMs);
  });
  try {
    await Promise.race([node.read(HEALTH_QUERY), timeout]);
  } finally {
    clearTimeout(timer);
  }
}
