/** Kubernetes works with raftchart instead of etcd, even while servers are killed. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeEach, expect, test } from 'vitest';
import { parseAllDocuments } from 'yaml';
import { serverNames } from '../../runtime/server/command-line/start/members.ts';
import { repository } from '../../tools/build/repository.ts';
import { requireProgram } from '../programs.ts';
import { type KubernetesObject, KubernetesServer } from './kubernetes-server.ts';
import { ProcessCluster } from './process-cluster.ts';

const OBJECTS = 60;
const CONFIG_MAPS = '/api/v1/namespaces/default/configmaps';

const cluster = await ProcessCluster.prepare(serverNames(3), afterAll);
const kubernetes = new KubernetesServer();
let started: Promise<void> | undefined;
beforeEach(async (context) => {
  requireProgram(context, 'kube-apiserver');
  started ??= cluster.start().then(() => kubernetes.start(cluster.endpoints));
  await started;
});
afterAll(() => kubernetes.end());

const configMap = (name: string, data = '0', resourceVersion = '') => ({
  ...{ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name, resourceVersion }, data: { data } },
});

/** The first changes that a Kubernetes client sees, as `name @revision`. */
async function firstNames(changes: AsyncIterable<KubernetesObject>, count: number): Promise<string[]> {
  const names: string[] = [];
  for await (const { metadata } of changes) {
    names.push(metadata.name);
    if (names.length === count) break;
  }
  return names;
}

test('Kubernetes keeps its objects and watches their changes while leaders are killed', async () => {
  const list = async () => JSON.parse((await kubernetes.insist('GET', CONFIG_MAPS)).body);
  const { metadata, items: before } = await list();
  const names = Array.from({ length: OBJECTS }, (_, at) => `object-${String(at).padStart(3, '0')}`);
  const followed = firstNames(kubernetes.changes(CONFIG_MAPS, metadata.resourceVersion), OBJECTS);

  for (const [at, name] of names.entries()) {
    if (at % 20 === 10) {
      const leader = await cluster.leader();
      await cluster.kill(leader);
      await create(CONFIG_MAPS, configMap(name));
      await cluster.start([leader]);
    } else {
      await create(CONFIG_MAPS, configMap(name));
    }
  }

  expect(await followed).toEqual(names);
  const { items } = await list();
  expect(items.map((item: KubernetesObject) => item.metadata.name).toSorted()).toEqual(
    [...before.map((item: KubernetesObject) => item.metadata.name), ...names].toSorted(),
  );
  const [first = ''] = names;
  const path = `${CONFIG_MAPS}/${first}`;
  const { resourceVersion } = JSON.parse((await kubernetes.insist('GET', path)).body).metadata;
  const changes = ['1', '2'].map((data) => configMap(first, data, resourceVersion));
  const replies = await Promise.all(changes.map((change) => kubernetes.insist('PUT', path, change)));
  const { data } = JSON.parse((await kubernetes.insist('GET', path)).body);
  const [winner, loser] = data.data === '1' ? replies : replies.toReversed();
  expect(['1', '2']).toContain(data.data);
  // A retried request conflicts with its own first attempt.
  expect(winner?.isRepeated ? [200, 409] : [200]).toContain(winner?.code);
  expect(loser?.code).toBe(409);
});

/** After an error whose outcome is unknown, the object may exist already. */
async function create(path: string, object: object): Promise<void> {
  const { code, body, isRepeated } = await kubernetes.insist('POST', path, object);
  expect(isRepeated ? [201, 409] : [201], body).toContain(code);
}

test('Kubernetes accepts the manifests, and reads lists from its cache', async () => {
  const manifests = readFileSync(join(repository, 'runtime/server/deploy/kubernetes.yaml'), 'utf8');
  const paths: Readonly<Record<string, string>> = {
    Service: '/api/v1/namespaces/default/services',
    ConfigMap: CONFIG_MAPS,
    StatefulSet: '/apis/apps/v1/namespaces/default/statefulsets',
    PodDisruptionBudget: '/apis/policy/v1/namespaces/default/poddisruptionbudgets',
  };

  for (const document of parseAllDocuments(manifests)) {
    const object = document.toJS();
    await create(`${paths[object.kind]}?fieldValidation=Strict`, object);
  }

  // Kubernetes falls back to the store if its cache does not catch up within three seconds.
  const metricsAfterList = async () => {
    await kubernetes.send('GET', CONFIG_MAPS);
    return (await kubernetes.send('GET', '/metrics')).body;
  };
  await expect
    .poll(metricsAfterList)
    .toMatch(/apiserver_watch_cache_consistent_read_total\{.*resource="configmaps".*success="true"/);
});
