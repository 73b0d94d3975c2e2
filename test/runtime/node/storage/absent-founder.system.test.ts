/**
 * Data that only earlier releases could write. 0.5.0 has written absent-founder.tgz. In `nodes` and `hosts`, n1
 * and n2 have founded a cluster without n3, and have set `first` in the map `stock`, as has the hosts' group
 * `slow`. `logging-hosts` are those of format 6, whose log now has a call of `shop.add`.
 */

import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import {
  defineMachine,
  map,
  openHost,
  openMachine,
  openMap,
  openNode,
  type RaftHost,
  type RaftNode,
} from '../../../../runtime/entry-points/node.ts';
import { newDirectory } from '../../../setup/new-directory.ts';
import { whenPossible } from '../../groups/opened-hosts.ts';
import { openMembers } from './released-data.ts';
import { peersNamed } from './released-peers.ts';

const shop = defineMachine({
  name: 'shop',
  state: { stock: map<number>() },
  commands: { add: ({ stock }, sku: string) => void stock.set(sku, 1) },
});

async function optionsOf(kind: 'nodes' | 'hosts' | 'logging-hosts', ids = ['n1', 'n2', 'n3']) {
  const directory = newDirectory();
  execFileSync('tar', ['-xzf', join(import.meta.dirname, 'absent-founder.tgz'), '-C', directory, kind]);
  const peers = await peersNamed(ids);
  const common = { clusterToken: 'released', peers, machines: [shop] };
  return (id: string) => ({ ...common, id, dataDir: join(directory, kind, id) });
}

const stockOf = async (member: RaftNode | RaftHost) =>
  Object.fromEntries(await whenPossible(() => openMap(member, 'stock').entries()));
const addSecond = (member: RaftNode | RaftHost) =>
  whenPossible(() => openMap(member, 'stock').set('second', 2));

it.each(['nodes', 'hosts'] as const)(
  'two %s go on without their third founder, and admit it',
  async (kind) => {
    const options = await optionsOf(kind);
    const open = (id: string) => (kind === 'nodes' ? openNode : openHost)(options(id));

    const { members } = await openMembers<RaftNode | RaftHost>(['n1', 'n2'], open);

    await addSecond(members[0]);
    const [late] = (await openMembers<RaftNode | RaftHost>(['n3'], open)).members;
    expect(await stockOf(late)).toEqual({ first: 1, second: 2 });
  },
);

it('a group whose election timeout was never recorded goes on with it', async () => {
  const options = await optionsOf('hosts');
  const { members } = await openMembers(['n1', 'n2'], (id) => openHost(options(id)));
  const timers = { electionTimeoutMs: 600 };

  const groups = await Promise.all(members.map((host) => host.openGroup('slow', { timers })));

  await Promise.all(groups.map(addSecond));
  for (const group of groups) expect(await stockOf(group)).toEqual({ first: 1, second: 2 });
});

it('a host that lacks the command of a logged call fails as a whole, and starts again with it', async () => {
  const options = await optionsOf('logging-hosts', ['h1', 'h2', 'h3']);
  await openMembers(['h1', 'h2'], (id) => openHost(options(id)));
  let onFailure: (failure: unknown) => void = () => undefined;
  const failure = new Promise((resolve) => {
    onFailure = resolve;
  });

  const lacking = await openHost({ ...options('h3'), machines: [], onFailure });
  onTestFinished(() => lacking.close());

  expect(String(await failure)).toContain('lacks the command shop.add');
  await lacking.close();
  const [host] = (await openMembers(['h3'], (id) => openHost(options(id)))).members;
  expect(await whenPossible(() => openMachine(host, shop).state.stock.get('pear'))).toBe(1);
});
