/** Servers with damaged logs. */

import { beforeEach, expect, test } from 'vitest';
import { CheckedLoad } from './checked-load.ts';
import { putKey } from './gateway-client.ts';
import { ProcessCluster } from './process-cluster.ts';
import { type Choose, oneOf, printedSeed, seededRandom } from './seeded-random.ts';
import { flipBit, logIncludes, tearTail } from './written-log.ts';

let cluster: ProcessCluster;
let choose: Choose;

beforeEach(async ({ task }) => {
  choose = seededRandom(printedSeed(task.name));
  cluster = await ProcessCluster.prepare();
});

/** Starts the cluster, and writes until there is enough log to corrupt. */
async function loadedCluster(): Promise<CheckedLoad> {
  await cluster.start();
  const load = new CheckedLoad(cluster, cluster.names, { maxThinkMs: 50 });
  await load.awaitPuts(100);
  return load;
}

test('a server refuses to start with a flipped bit in its log, and the other two keep serving', async () => {
  const load = await loadedCluster();
  const name = oneOf(cluster.names, choose);
  await cluster.server(name).end('SIGTERM');
  console.info(await flipBit(cluster.dataDirOf(name), choose));

  const server = cluster.launch(name);
  const ending = await server.failedStart();
  await load.awaitPuts(50);
  await load.stop();

  expect(ending).toMatchObject({ code: 1, signal: null });
  expect(server.output).toMatch(/Cannot open .*\.segment: at byte \d+ it should hold .*, but it holds /);
  expect(server.output).toContain('Its vote and log can no longer be trusted');
  await load.expectIntactAt(cluster.othersThan(name));
});

test('a leader starts with a torn tail from a write that it never replicated', async () => {
  const load = await loadedCluster();
  await load.stop();
  const name = await leaderWithOwnWrite();
  await cluster.kill(name);
  for (const other of cluster.othersThan(name)) cluster.server(other).resume();
  console.info(await tearTail(cluster.dataDirOf(name), choose));

  await cluster.start([name]);
  await cluster.leader();

  await load.expectIntactAt(cluster.names);
});

/**
 * Pauses the followers, and writes more to the leader than `tearTail` removes. On a busy machine, the
 * leader may be deposed first, in which case the next leader is tried.
 */
async function leaderWithOwnWrite(): Promise<string> {
  for (let attempt = 1; ; attempt += 1) {
    const name = await cluster.leader();
    const followers = cluster.othersThan(name).map((other) => cluster.server(other));
    for (const follower of followers) follower.pause();
    const marker = `attempt ${attempt};`;
    // Without a majority, the put fails when the leader steps down.
    await putKey(cluster.endpointOf(name), 'own', marker.repeat(1000));
    if (await logIncludes(cluster.dataDirOf(name), marker)) return name;
    for (const follower of followers) follower.resume();
  }
}
