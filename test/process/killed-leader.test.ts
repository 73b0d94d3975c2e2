/**
 * Three real server processes, whose leader is killed under load. On a busy machine an election can happen at
 * any time, so any call may fail: only acknowledged calls are counted, and the history decides.
 */

import { expect, onTestFinished, test } from 'vitest';
import { Clients } from '../../tools/processes/torture/clients.ts';
import { differences } from '../../tools/processes/torture/final-check.ts';
import { eventually, HUNG_MS } from './eventually.ts';
import { ProcessCluster } from './process-cluster.ts';

const PUTS_PER_PHASE = 50;

/** Clients that put, get and delete keys at random servers, almost without pauses. */
function startClients(endpoints: readonly string[]): Clients {
  const clients = new Clients({
    seed: 1,
    count: 6,
    endpoints,
    timeoutMs: HUNG_MS,
    maxThinkMs: 1,
    staleShare: 0,
  });
  onTestFinished(async () => {
    await Promise.all([clients.stop(), clients.gateway.close()]);
  });
  clients.start();
  return clients;
}

/** Waits until enough puts that are sent from now on have been acknowledged. */
async function acknowledgedPuts({ history }: Clients): Promise<void> {
  const sinceMs = performance.now();
  const puts = () =>
    history.calls.filter((each) => each.input.op === 'put' && each.call > sinceMs && each.return !== null);
  await eventually(`${PUTS_PER_PHASE} more puts are acknowledged`, () => puts().length >= PUTS_PER_PHASE);
}

test('a cluster survives `kill -9` of its leader, which restarts and catches up (§5.2, §5.3)', async () => {
  const cluster = await ProcessCluster.prepare();
  onTestFinished(() => cluster.destroy());
  await cluster.start();
  const clients = startClients(cluster.endpoints);
  await acknowledgedPuts(clients);

  const leader = await cluster.leader();
  const [exit] = await cluster.kill([leader]);
  await acknowledgedPuts(clients);
  await clients.stop();
  await cluster.start([leader]);

  expect(exit?.signal).toBe('SIGKILL');
  // This includes serializable reads, which the restarted server serves from its own store.
  const servers = cluster.names.map((name) => ({ name, endpoint: cluster.endpointOf(name) }));
  expect(await differences({ servers }, clients, HUNG_MS)).toEqual([]);
  expect(clients.history.judge(HUNG_MS).verdict).toBe('ok');
});
