/** Read-your-writes for a client that uses only one follower. */

import { afterAll, beforeAll, expect, test } from 'vitest';
import { keysBelow, putForSure, putKey, valueHere } from './gateway-client.ts';
import { ProcessCluster } from './process-cluster.ts';

const cluster = await ProcessCluster.prepare(['n1', 'n2', 'n3'], afterAll);
beforeAll(() => cluster.start());

async function followerEndpoint(): Promise<string> {
  const [follower] = cluster.othersThan(await cluster.leader());
  return cluster.endpointOf(follower as string);
}

test('a put through a follower is in that follower’s store once acknowledged (thesis §6.2)', async () => {
  const endpoint = await followerEndpoint();
  const stale: string[] = [];

  for (let acknowledged = 0, put = 1; acknowledged < 200; put += 1) {
    // A put during an election has an unknown outcome, so every put has its own key.
    const outcome = await putKey(endpoint, `counter/${put}`, String(put));
    if (outcome.kind !== 'ok') continue;
    acknowledged += 1;
    const value = await valueHere(endpoint, `counter/${put}`);
    if (value !== String(put)) stale.push(`${put} was acknowledged, and then ${value} was read`);
  }

  expect(stale).toEqual([]);
});

test('a follower serves a linearizable range of more than 8 MiB (thesis §6.4)', async () => {
  const endpoint = await followerEndpoint();
  const value = 'x'.repeat(1024 * 1024);
  for (let count = 1; count <= 9; count += 1) await putForSure(endpoint, `large/${count}`, value);

  const stored = await keysBelow(endpoint, 'large/');

  expect(stored.map((each) => each.value.length)).toEqual(Array(9).fill(value.length));
});
