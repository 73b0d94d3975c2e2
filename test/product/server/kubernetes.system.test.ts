/** Kubernetes moves from etcd to raftchart, works there even while servers are killed, and moves back. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeEach, expect, test } from 'vitest';
import { parseAllDocuments } from 'yaml';
import { serverNames } from '../../../runtime/server/command-line/start/members.ts';
import { exportSnapshot } from '../../../runtime/server/snapshot-files/etcd/export-store.ts';
import { repository } from '../../../tools/build/repository.ts';
import { newDirectory } from '../../setup/new-directory.ts';
import { requireProgram } from '../../setup/programs.ts';
import { EtcdProcess, etcdctl } from './etcd-process.ts';
import { whenAvailable } from './eventually.ts';
import { type KubernetesObject, KubernetesServer } from './kubernetes-server.ts';
import { ProcessCluster } from './process-cluster.ts';

const OBJECTS = 60;
const CONFIG_MAPS = '/api/v1/namespaces/default/configmaps';

const cluster = await ProcessCluster.prepare(serverNames(3), afterAll);
const directory = newDirectory(afterAll);
let kubernetes = new KubernetesServer();
let started: Promise<Inventory> | undefined;
let onEtcd: Inventory;
beforeEach(async (context) => {
  requireProgram(context, 'kube-apiserver');
  requireProgram(context, 'etcd');
  started ??= moveFromEtcd();
  onEtcd = await started;
});
afterAll(() => kubernetes.end());

/** The resourceVersion of each object, by its path. */
type Inventory = Readonly<Record<string, string | undefined>>;

/** Kinds that the API server does not update by itself. */
const COLLECTIONS = [
  '/api/v1/namespaces',
  '/api/v1/namespaces/default/services',
  '/api/v1/namespaces/server/services',
  '/apis/apps/v1/namespaces/server/statefulsets',
  '/apis/scheduling.k8s.io/v1/priorityclasses',
  '/apis/rbac.authorization.k8s.io/v1/clusterroles',
  CONFIG_MAPS,
];

async function inventory(): Promise<Inventory> {
  const versions: Record<string, string | undefined> = {};
  for (const path of COLLECTIONS) {
    const items: KubernetesObject[] = JSON.parse((await kubernetes.insist('GET', path)).body).items;
    for (const { metadata } of items) versions[`${path}/${metadata.name}`] = metadata.resourceVersion;
  }
  return versions;
}

async function restartKubernetes(endpoints: readonly string[]): Promise<void> {
  await kubernetes.end();
  kubernetes = new KubernetesServer();
  await kubernetes.start(endpoints);
}

/** Backs up a running Kubernetes on etcd, and continues on raftchart. Returns the objects in the backup. */
async function moveFromEtcd(): Promise<Inventory> {
  const etcd = await EtcdProcess.start();
  await kubernetes.start([etcd.url]);
  for (const name of ['from-etcd-1', 'from-etcd-2']) await create(CONFIG_MAPS, configMap(name));
  const objects = await inventory();
  await etcdctl(etcd.url, 'snapshot', 'save', join(directory, 'etcd.db'));
  await etcd.end('SIGKILL');
  await cluster.restore(join(directory, 'etcd.db'));
  await cluster.start();
  await restartKubernetes(cluster.endpoints);
  return objects;
}

const configMap = (name: string, data = '0', resourceVersion = '') => ({
  apiVersion: 'v1',
  kind: 'ConfigMap',
  metadata: { name, resourceVersion },
  data: { data },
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

test('after a restore from etcd, all objects have their resourceVersion', async () => {
  expect(Object.keys(onEtcd)).toContain(`${CONFIG_MAPS}/from-etcd-1`);
  expect(await inventory()).toMatchObject(onEtcd);
});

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

/** Creates the objects of a manifest, and a pod of each template, under the `restricted` standard. */
async function applyRestricted(file: string, namespace: string): Promise<number> {
  const labels = { 'pod-security.kubernetes.io/enforce': 'restricted' };
  await create('/api/v1/namespaces', { metadata: { name: namespace, labels } });
  // No controller runs that would create the service account, the pods and their volumes.
  await create(`/api/v1/namespaces/${namespace}/serviceaccounts`, { metadata: { name: 'default' } });
  const manifest = readFileSync(join(repository, file), 'utf8');
  let pods = 0;
  for (const object of parseAllDocuments(manifest).map((document) => document.toJS())) {
    const api = object.apiVersion === 'v1' ? '/api/v1' : `/apis/${object.apiVersion}`;
    const collection = `${api}/namespaces/${namespace}/${object.kind.toLowerCase()}s`;
    await create(`${collection}?fieldValidation=Strict`, object);
    const { template, volumeClaimTemplates = [] } = object.spec?.jobTemplate?.spec ?? object.spec ?? {};
    if (template === undefined) continue;
    const claims = volumeClaimTemplates.map(({ metadata: { name } }: KubernetesObject) => ({
      name,
      persistentVolumeClaim: { claimName: name },
    }));
    const spec = { ...template.spec, volumes: [...(template.spec.volumes ?? []), ...claims] };
    await create(`/api/v1/namespaces/${namespace}/pods`, { metadata: { name: `pod-${++pods}` }, spec });
  }
  return pods;
}

test('Kubernetes accepts the manifest for a program that uses the library', async () => {
  expect(await applyRestricted('runtime/server/deploy/kubernetes-library.yaml', 'library')).toBe(3);
});

test('Kubernetes accepts the Job for long searches', async () => {
  expect(await applyRestricted('tools/verification/long-search.yaml', 'search')).toBe(1);
});

test('Kubernetes accepts the manifests, and reads lists from its cache', async () => {
  expect(await applyRestricted('runtime/server/deploy/kubernetes.yaml', 'server')).toBe(1);

  // Kubernetes falls back to the store if its cache does not catch up within three seconds.
  const metricsAfterList = async () => {
    await kubernetes.send('GET', CONFIG_MAPS);
    return (await kubernetes.send('GET', '/metrics')).body;
  };
  await expect
    .poll(metricsAfterList)
    .toMatch(/apiserver_watch_cache_consistent_read_total\{.*resource="configmaps".*success="true"/);
});

test('after an export, Kubernetes continues on etcd, and all objects have their resourceVersion', async () => {
  const objects = await inventory();
  const [from, to] = [join(directory, 'raftchart.db'), join(directory, 'exported.db')];
  // The leader has applied every object that was acknowledged.
  await whenAvailable(async () =>
    etcdctl(cluster.endpointOf(await cluster.leader()), 'snapshot', 'save', from),
  );
  await cluster.kill(...cluster.names);

  await exportSnapshot({ from, to, passwordFile: undefined });
  await restartKubernetes([(await EtcdProcess.start({ path: to })).url]);

  expect(await inventory()).toMatchObject({ ...onEtcd, ...objects });
  const path = `${CONFIG_MAPS}/from-etcd-1`;
  const update = await kubernetes.insist('PUT', path, configMap('from-etcd-1', '1', onEtcd[path]));
  expect(update.code, update.body).toBe(200);
});
