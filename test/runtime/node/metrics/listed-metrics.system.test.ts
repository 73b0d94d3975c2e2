/** docs/operations/metrics.md lists what each kind of member serves, with types and labels, and no more. */

import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { expect, it } from 'vitest';
import {
  hostMetrics,
  nodeMetrics,
  onDisk,
  openHost,
  openMap,
  openNode,
  openTable,
} from '../../../../runtime/entry-points/node.ts';
import { openNodeWith } from '../../../../runtime/node/thread/open-node-in-thread.ts';
import type { OpenedNode } from '../../../../runtime/node/thread/opened-node.ts';
import { freePortRun } from '../../../../runtime/server/command-line/start/cluster-ports.ts';
import { repository } from '../../../../tools/build/repository.ts';
import { newDirectory } from '../../../setup/new-directory.ts';
import { whenPossible } from '../../groups/opened-hosts.ts';
import { counter } from '../clients/client-cluster.ts';
import { SavedCounter } from '../on-disk/saved-counter.ts';
import { NODE_THREAD } from '../thread/thread-nodes.ts';

const sections = readFileSync(join(repository, 'docs/operations/metrics.md'), 'utf8').split(/^## /m);
const PER_GROUP = ['Raft', 'Store', 'Typed machines'];

const entry = (name = '', type = '', labels: readonly string[] = []) =>
  `${name}{${labels.toSorted()}} ${type}`;

function listedFor(kind: 'node' | 'host'): readonly string[] {
  const entries = sections.flatMap((section) => {
    const [title = ''] = section.split('\n');
    if (title === (kind === 'node' ? 'Hosts' : 'Machine on disk')) return [];
    const added = kind === 'host' && PER_GROUP.includes(title) ? ['group'] : [];
    const rows = [...section.matchAll(/^\| `(\w+)(?:\{(.*?)\})?` \| (\w+) \|/gm)];
    return rows.map(([, name, labels, type]) => entry(name, type, [...added, ...(labels?.split(',') ?? [])]));
  });
  return entries.toSorted();
}

function servedIn(text: string): readonly string[] {
  const entries = [...text.matchAll(/^# TYPE (\w+) (\w+)\n(.*)/gm)].map(([, name, type, sample]) =>
    entry(name, type, sample?.match(/(?<=[{,])(?!le=)\w+(?==")/g) ?? []),
  );
  return entries.toSorted();
}

/** With the port 0, the only founder does not wait for former peers. Nothing listens for the learner. */
async function prepare() {
  const port = await freePortRun(2);
  const cluster = { id: 'n1', clusterToken: 'shop', peers: { n1: '127.0.0.1:0' } };
  const options = { ...cluster, dataDir: newDirectory(), clients: { listen: `127.0.0.1:${port}` } };
  const addLearner = (node: Pick<OpenedNode, 'reconfigure'>) =>
    whenPossible(() =>
      node.reconfigure([{ kind: 'addLearner', id: 'n2', address: `127.0.0.1:${port + 1}` }]),
    );
  return { options, addLearner };
}

function moduleWith(text: string): URL {
  const path = join(newDirectory(), 'module.mjs');
  writeFileSync(path, text.replaceAll('DIST', pathToFileURL(join(repository, 'dist')).href));
  return pathToFileURL(path);
}

it('a node serves the listed metrics', async () => {
  const { options, addLearner } = await prepare();
  await using node = await openNode({
    ...options,
    machines: [counter],
    stateMachine: onDisk(new SavedCounter()),
  });

  await addLearner(node);

  expect(servedIn(await nodeMetrics(node))).toEqual(listedFor('node'));
});

it('a node in a thread serves the listed metrics', async () => {
  const { options, addLearner } = await prepare();
  const machine = moduleWith(`import { defineMachine } from 'DIST/runtime/member/machines/define-machine.js';
    export const clock = defineMachine({ name: 'clock', state: {}, commands: { time: () => 7 } });`);
  const stateMachine = moduleWith(`import { onDisk } from 'DIST/runtime/raft/disk-machine.js';
    import { SavedCounter } from 'DIST/test/runtime/node/on-disk/saved-counter.js';
    export default onDisk(new SavedCounter());`);
  await using node = await openNodeWith(pathToFileURL(NODE_THREAD), {
    ...options,
    machines: [machine],
    stateMachine,
  });

  await addLearner(node);

  expect(servedIn(await nodeMetrics(node))).toEqual(listedFor('node'));
});

it('a host serves the listed metrics', async () => {
  const { options, addLearner } = await prepare();
  await using host = await openHost({ ...options, machines: [counter] });

  await openTable(host, 'carts', { splitBy: 'range', copies: 1 });
  await openMap(host, 'flags').set('checkout', true);
  await addLearner(await host.openGroup('orders'));

  expect(servedIn(await hostMetrics(host))).toEqual(listedFor('host'));
});
