/** Two of three servers are lost permanently. The last one has all data, and has been restarted. */

import { beforeEach, expect, it } from 'vitest';
import { readHistoryRecord, writeHistoryRecord } from '../../../runtime/node/cluster/history-file.ts';
import { systemEnvironment } from '../../../runtime/node/system/system-environment.ts';
import { saveDirectory } from '../../../runtime/server/snapshot-files/saved-directory.ts';
import { snapshotStatus } from '../../../runtime/server/snapshot-files/snapshot-status.ts';
import { eventually, HUNG_MS, whenAvailable } from './eventually.ts';
import { putForSure, valueAt, valueHere } from './gateway-client.ts';
import { ProcessCluster } from './process-cluster.ts';

const voters = ['a', 'b', 'c'];
let cluster: ProcessCluster;
beforeEach(async () => {
  cluster = await ProcessCluster.prepare([...voters, 'd']);
  await Promise.all(voters.map((name) => cluster.launch(name, 'new', voters).listening()));
  for (const key of ['k', 'l', 'm']) await putForSure(cluster.endpointOf('a'), key, `value of ${key}`);
});

const killAll = () => cluster.kill(...voters);
const recordOf = (name: string) => readHistoryRecord(systemEnvironment.files, cluster.dataDirOf(name));

/** Kills all servers, and lets `a` go on alone. */
async function forceNewCluster(): Promise<void> {
  // Without the id of its history, a cannot prove to the others that it has been one of them.
  await eventually('a knows its history', () => recordOf('a').history !== null);
  await killAll();
  await cluster.launch('a', 'new', voters, ['--force-new-cluster']).listening();
  await cluster.until('a leads', async () => (await valueAt(cluster.endpointOf('a'), 'm')) === 'value of m');
}

async function expectRemoval(name: string): Promise<void> {
  const lost = cluster.launch(name, 'new', voters);
  await eventually(`${name} stops`, () => !lost.isRunning);
  expect(await lost.ended, lost.output).toMatchObject({ code: 3 });
  expect(lost.output).toContain(`${name} has been removed from the cluster`);
}

/** The gateway streams one JSON object per message. */
async function snapshotOf(name: string): Promise<string> {
  const url = `${cluster.endpointOf(name)}/v3/maintenance/snapshot`;
  const response = await fetch(url, { method: 'POST', body: '{}', signal: AbortSignal.timeout(HUNG_MS) });
  return await response.text();
}

it('saves everything when stopped, and then serves no snapshot or read that lacks a write', async () => {
  await cluster.until('a sends a snapshot', async () => (await snapshotOf('a')).includes('"blob"'));
  await killAll();
  const file = `${cluster.dataDirOf('a')}.db`;

  const { server, revision } = await saveDirectory(cluster.dataDirOf('a'), file);
  await cluster.launch('a', 'new', voters).listening();

  expect([server, revision]).toEqual(['a', snapshotStatus(file).revision]);
  expect(snapshotStatus(file).totalKey).toBe(3);
  expect(await snapshotOf('a')).toContain('only a leader knows whether its data is complete');
  await expect(valueHere(cluster.endpointOf('a'), 'k')).rejects.toThrow('etcdserver: no leader');
  await cluster.launch('b', 'new', voters).listening();
  await cluster.until('a has recovered', async () => (await snapshotOf('a')).includes('"blob"'));
  expect(await valueHere(cluster.endpointOf('a'), 'k')).toBe('value of k');
});

it('becomes a new cluster with --force-new-cluster, rejects the lost ones and grows again', async () => {
  const { header: before } = await whenAvailable(() => cluster.call('a', 'kv/range', { key: 'aw==' }));

  await forceNewCluster();

  expect(await cluster.members('a')).toMatchObject([{ name: 'a' }]);
  const { header: after } = await cluster.call('a', 'kv/range', { key: 'aw==' });
  expect(after).toEqual({ ...before, raft_term: expect.any(String) });

  await expectRemoval('b');
  await cluster.wipe('b');
  const empty = cluster.launch('b', 'new', voters);
  expect(await empty.failedStart()).toMatchObject({ code: 1 });
  expect(empty.output).toContain('b is not a member any more');

  await cluster.kill('a');
  await cluster.launch('a', 'new', voters).listening();
  await cluster.grow('b', 'a', ['a', 'b']);
  await cluster.grow('d', 'a', ['a', 'b', 'd']);
  await cluster.kill('a');
  await cluster.until(
    'b and d serve',
    async () => (await valueAt(cluster.endpointOf('d'), 'k')) === 'value of k',
  );
});

it('stops a lost founder that went down before it had learned the id of its history', async () => {
  await forceNewCluster();
  writeHistoryRecord(systemEnvironment.files, cluster.dataDirOf('b'), { ...recordOf('b'), history: null });

  await expectRemoval('b');
});
