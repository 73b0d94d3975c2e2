/** `raftchart admin` against nodes and hosts in this process. */

import { once } from 'node:events';
import { existsSync, readdirSync, writeFileSync } from 'node:fs';
import { type AddressInfo, connect, createServer } from 'node:net';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { createMachine } from 'xstate';
import { packageVersion } from '../../../runtime/base/package-version.ts';
import { openMachine } from '../../../runtime/calls/machines/open-machine.ts';
import { openMap } from '../../../runtime/calls/maps/shared-map.ts';
import { actorStore, openActors } from '../../../runtime/entry-points/actors.ts';
import type { RaftNode } from '../../../runtime/member/raft-node.ts';
import { backUp } from '../../../runtime/node/backup/back-up.ts';
import { toJson } from '../../../runtime/node/base/json.ts';
import { runAdminCommand } from '../../../runtime/node/client-port/admin/admin-commands.ts';
import type { AdminTarget } from '../../../runtime/node/client-port/admin/admin-status.ts';
import { connect as connectClient } from '../../../runtime/node/clients/connect.ts';
import { encodeHeader } from '../../../runtime/node/clients/protocol.ts';
import { LATEST_CLUSTER_VERSION } from '../../../runtime/node/cluster/cluster-version.ts';
import { DiskFullError } from '../../../runtime/raft/storage/storage-errors.ts';
import { openTable } from '../../../runtime/tables/table.ts';
import { tablesStatus } from '../../../runtime/tables/tables-status.ts';
import { whenPossible } from '../../runtime/groups/opened-hosts.ts';
import {
  certificateDirectory,
  certificateFrom,
  makeAuthority,
} from '../../runtime/node/tls/test-certificates.ts';
import { newDirectory } from '../../setup/new-directory.ts';
import { ADMIN_SECRET, bank, CLIENT_SECRET, LibraryCluster, newFile } from '../backup/library-cluster.ts';
import { RaftchartProcess, run } from './raftchart-process.ts';
import { runInProcess } from './run-in-process.ts';

/** These commands handle signals, so they need a process of their own. */
const WITH_SIGNALS = ['backup', 'retire-host'];

function operatorOf(cluster: LibraryCluster, ids = cluster.founders, secret = ADMIN_SECRET) {
  const environment = {
    RAFTCHART_ADMIN_ENDPOINTS: ids.map((id) => cluster.endpointOf(id)).join(),
    RAFTCHART_ADMIN_SECRET: secret,
  };
  const start = (...words: string[]) => new RaftchartProcess(['admin', ...words], environment);
  const admin = async (...words: string[]) => {
    if (!WITH_SIGNALS.includes(`${words[0]}`)) return await runInProcess(['admin', ...words], environment);
    const command = start(...words);
    return { ...(await command.ended), text: command.stdout + command.stderr };
  };
  const json = async (...words: string[]) => JSON.parse((await admin(...words, '--json')).text);
  return { admin, json, start };
}

async function withKeys(...founders: string[]) {
  const cluster = await LibraryCluster.prepare(...founders);
  const nodes = await cluster.nodes();
  await whenPossible(() => openMap(nodes[0], 'settings').set('colour', 'green'));
  return { cluster, nodes, ...operatorOf(cluster) };
}

describe('on nodes', () => {
  it('reports the version of raftchart, as the status of a node does', async () => {
    const { nodes, admin, json } = await withKeys('n1');

    const { text } = await admin('status');

    expect(text).toContain(`\nn1 runs raftchart ${packageVersion()}.\n`);
    expect(await json('status')).toMatchObject({ raftchartVersion: packageVersion() });
    expect(nodes[0].status().raftchartVersion).toBe(packageVersion());
  });

  it('names the next step for a member that is too old', async () => {
    const { nodes, admin } = await withKeys('n1');
    const status = nodes[0].status.bind(nodes[0]);
    vi.spyOn(nodes[0], 'status').mockImplementation(() => ({ ...status(), raftchartVersion: '0.0.9' }));

    const { code, text } = await admin('status');

    expect(text).toMatch(/it runs raftchart 0\.0\.9\. .*stop all members/);
    expect(code).toBe(1);
  });

  it("shows each member's machineVersion during a deploy", async () => {
    const { cluster, nodes, admin } = await withKeys('n1', 'n2', 'n3');
    await nodes[0].stop();

    await cluster.node('n1', { machineVersion: 2 });

    await expect
      .poll(async () => (await admin('status')).text)
      .toMatch(/^Active machine version: 1\.$.*MACHINE VERSION\nn1 [^\n]* 2\nn2 [^\n]* 1\nn3 [^\n]* 1$/ms);
  });

  it('replaces a dead member, and refuses to remove a live one meanwhile', async () => {
    const { cluster, nodes, admin, json } = await withKeys('n1', 'n2', 'n3');
    await nodes[0].stop();

    await expect
      .poll(() => admin('status'))
      .toMatchObject({ code: 1, text: expect.stringMatching(/leads.*n1 is not connected/s) });
    await expect
      .poll(async () => (await admin('remove-member', 'n2')).text)
      .toContain('which is no majority');
    expect(await admin('remove-member', 'n1')).toMatchObject({ code: 0 });
    expect(await admin('add-member', 'n4', cluster.addressOf('n4'))).toMatchObject({ code: 0 });
    const n4 = await cluster.node('n4');

    await expect.poll(() => n4.status().configuration.voters).toEqual(['n2', 'n3', 'n4']);
    await expect.poll(() => json('status')).toMatchObject({ problems: [], members: { length: 3 } });
    expect((await admin('add-member', 'n4', 'host:1')).text).toContain('it is a member already');
    expect((await admin('add-member', 'n5', 'nowhere')).text).toContain('not an address');
    expect((await admin('remove-member', 'n1')).text).toContain('the members are n2, n3, n4');
  });

  it.each([
    ['has a full disk', () => Promise.reject(new DiskFullError('data', 'entries', 'ENOSPC')), 'is full'],
    ['does not catch up', () => new Promise<void>(() => undefined), 'is behind'],
  ])('names a follower that %s, and does not count it for a removal', async (_, write, words) => {
    const { nodes, admin } = await withKeys('n1', 'n2', 'n3');
    await expect.poll(() => nodes.every((node) => node.isReady())).toBe(true);
    const [unhealthy, other] = nodes.filter((node) => node.status().leaderId !== node.id) as [
      RaftNode,
      RaftNode,
    ];
    const { storage } = Object(unhealthy).settings;
    vi.spyOn(storage, 'write').mockImplementation(write);
    vi.spyOn(storage, 'hasRoom').mockReturnValue(words !== 'is full');

    await openMap(other, 'settings').set('colour', 'red');

    const text = expect.stringContaining(`${unhealthy.id} ${words}`);
    await expect.poll(() => admin('status')).toMatchObject({ code: 1, text });
    expect(await admin('remove-member', other.id)).toMatchObject({ code: 1, text });
    expect(await admin('remove-member', unhealthy.id)).toMatchObject({ code: 0 });
  });

  it('shows the problems of actors, and resumes, skips and stops them', async () => {
    const cluster = await LibraryCluster.prepare('n1');
    const node = await cluster.node('n1', { machines: [actorStore] });
    const { admin, json } = operatorOf(cluster);
    const mail = () => Promise.reject(Object.assign(new Error('no such mailbox'), { isPermanent: true }));
    const orders = openActors(node, createMachine({ id: 'order', entry: 'mail' }, { actions: { mail } }));
    const worker = orders.work({ onError() {} });
    onTestFinished(() => worker.close());
    for (const id of ['a', 'b']) await whenPossible(() => orders.start(id));

    await expect
      .poll(() => admin('status'))
      .toMatchObject({ code: 1, text: expect.stringContaining('actors have 2 problems') });
    expect(await admin('resume-actor', 'order/a')).toMatchObject({ code: 0 });
    await expect
      .poll(async () => (await admin('actors')).text)
      .toMatch(/order\/a +task +mail +2 +- +Error: no such mailbox/);
    expect(await admin('skip-actor', 'order/a')).toMatchObject({ code: 0 });
    expect(await admin('stop-actor', 'order/b')).toMatchObject({ code: 0 });

    expect(await json('actors')).toEqual({ problems: [], hasMore: false });
    expect((await orders.getSnapshot('b'))?.status).toBe('stopped');
    expect(await admin('stop-actor', 'order/c')).toMatchObject({
      code: 1,
      text: expect.stringContaining('Cannot find'),
    });
  });

  it('finds the leader through a follower', async () => {
    const { cluster, nodes } = await withKeys('n1', 'n2', 'n3');

    for (const { id } of nodes)
      await expect
        .poll(() => operatorOf(cluster, [id]).json('status'))
        .toSatisfy(({ member, leader }) => member === leader);
  });

  it('says that a member was rejected, and that the store is full', async () => {
    const cluster = await LibraryCluster.prepare('n1');
    const node = await cluster.node('n1', { quotaBytes: 100_000 });
    const { admin } = operatorOf(cluster);
    await whenPossible(() => openMap(node, 'filler').set('key', 'x'.repeat(102_000)));
    await admin('add-member', 'n2', cluster.addressOf('n2'));

    await cluster.node('n2', { joinExisting: false });

    await expect
      .poll(async () => (await admin('status')).text)
      .toMatch(/at their quota.*n2 is not connected, and was rejected.*joinExisting/s);
    expect((await admin('add-member', 'n3', cluster.addressOf('n2'))).text).toContain('n2 has the address');
  });

  it('shows the status without a quorum', async () => {
    const { nodes, admin } = await withKeys('n1', 'n2');

    await nodes[0].stop();

    await expect.poll(async () => (await admin('status')).text).toContain('n2 knows no leader');
  });

  it('lists and reads maps and machines, and shows keys as text', async () => {
    const { nodes, admin, json } = await withKeys('n1');
    await openMachine(nodes[0], bank).commands.deposit({ name: 'ann\u001B[2J', amount: 7 });
    for (let at = 10; at < 50; at += 1) await openMap(nodes[0], 'a/ü').set(`k${at}`, { at });

    expect(await json('list')).toEqual([
      { kind: 'map', name: 'a/ü', keys: 40 },
      { kind: 'map', name: 'settings', keys: 1 },
      { kind: 'machine', name: 'bank.balances', keys: 1 },
    ]);
    expect((await admin('get', 'map', 'settings', 'colour')).text).toBe('KEY     VALUE\ncolour  "green"\n');
    expect((await admin('get', 'machine', 'bank.balances')).text).toMatch(/^ann[ -~␛]+ 7$/m);
    expect(await json('get', 'map', 'a/ü')).toMatchObject({ entries: { length: 40 }, hasMore: false });
    expect(await json('get', 'map', 'a/ü', '--prefix', 'k2')).toMatchObject({ entries: { length: 10 } });
    expect(await json('get', 'map', 'a/ü', '--limit', '1')).toEqual({
      entries: [{ key: 'k10', value: { at: 10 } }],
      hasMore: true,
    });
    expect(await admin('get', 'map', 'settings', 'color')).toMatchObject({
      code: 1,
      text: expect.stringMatching(/no key color/),
    });
    expect((await admin('get', 'map', 'setings', 'colour')).text).toContain('it does not exist');
  });

  it('saves, verifies and restores a backup that is larger than the buffers', async () => {
    const { nodes, admin } = await withKeys('n1');
    for (let at = 0; at < 20; at += 1) await openMap(nodes[0], 'filler').set(`${at}`, 'x'.repeat(1_000_000));
    const [file, next] = [newFile(), await LibraryCluster.prepare('new')];

    expect((await admin('backup', file)).text).toMatch(/maps and machines +19\.\d MiB/);
    expect(await run('admin', 'verify', file)).toMatchObject({ code: 0 });
    expect(await run('admin', 'restore', file, '--data-dir', next.dataDirOf('new'))).toMatchObject({
      code: 0,
    });

    const [restored] = await next.nodes();
    expect((await whenPossible(() => openMap(restored, 'filler').entries())).size).toBe(20);
  });
});

it('`backup --keep` rotates dated files, but retains the last one of a lost cluster', async () => {
  const directory = newDirectory();
  const pathOf = (day: number) => join(directory, `shop-2001010${day}T030000Z.backup`);
  const [lost, emptied] = [await withKeys('n1'), await withKeys('n1')];
  for (const day of [1, 2]) await backUp(lost.nodes[0], pathOf(day));
  for (const day of [3, 4]) await backUp(emptied.nodes[0], pathOf(day));
  const foreign = ['shop-eu-20010101T030000Z.backup', 'shop-20010101T030000Z.table'];
  for (const name of foreign) writeFileSync(join(directory, name), '');

  const { code, text } = await emptied.admin('backup', join(directory, 'shop.backup'), '--keep', '2');

  const saved = /^Saved and checked (.*shop-\d{8}T\d{6}Z\.backup)\.$/m.exec(text)?.[1];
  const left = readdirSync(directory).filter((name) => !foreign.includes(name));
  expect(left.map((name) => join(directory, name))).toEqual([pathOf(2), pathOf(4), saved]);
  expect(readdirSync(directory)).toEqual(expect.arrayContaining(foreign));
  expect(text).toContain(`DELETED: ${pathOf(1)}`);
  expect(text).toContain(`RETAINED: ${pathOf(2)}. No later backup continues its data of maps and machines`);
  expect(code).toBe(0);
});

it('`backup --keep` refuses a directory, beside which it would write', async () => {
  const { admin } = await withKeys('n1');

  const { code, text } = await admin('backup', newDirectory(), '--keep', '2');

  expect([code === 0, text]).toEqual([false, expect.stringContaining('is a directory. Name a file')]);
});

it('`raftchart snapshot save` leaves out the maps of a node only on request', async () => {
  const { cluster, nodes } = await withKeys('n1');
  await nodes[0].stop();
  const file = newFile();
  const words = ['snapshot', 'save', file, '--data-dir', cluster.dataDirOf('n1')];

  expect(await run(...words)).toMatchObject({ code: 1, stderr: expect.stringContaining('--etcd-keys-only') });
  expect(existsSync(file)).toBe(false);

  const { code, stderr } = await run(...words, '--etcd-keys-only');

  expect([code, existsSync(file)]).toEqual([0, true]);
  expect(stderr).toContain('does NOT include the maps');
});

it('a member ends a backup that was cancelled', async () => {
  const [member] = (await withKeys('n1')).nodes;
  const signal = AbortSignal.abort(new Error('cancelled'));
  const output = { signal, progress() {}, entry: async () => {}, chunk: async () => {} };

  const backup = runAdminCommand(
    { member } as AdminTarget,
    { command: 'backup', checksGroups: true },
    output,
  );

  await expect(backup).rejects.toThrow('cancelled');
});

it('the commands name a file that they keep, and a recovery takes a group from it', async () => {
  const [cluster, file, saved] = [await LibraryCluster.prepare('h1'), newFile(), newDirectory()];
  const { admin } = operatorOf(cluster);
  const save = () => run('tables', 'save', saved, '--data-dir', cluster.dataDirOf('h1'));
  const first = await cluster.host('h1');
  const audit = openMap(await first.openGroup('audit'), 'audit');
  for (const map of [audit, openMap(first, 'settings')]) await whenPossible(() => map.set('key', 1));
  await admin('backup', file);
  await first.close();
  await save();
  const second = await cluster.host('h1');
  await second.removeGroup('audit');

  const backup = await admin('backup', file);
  await second.close();
  const { stdout } = await save();
  const files = readdirSync(saved).map((name) => join(saved, name));
  const restore = await admin('restore', ...files, file, '--data-dir', newDirectory());

  for (const text of [backup.text, stdout])
    expect(text).toMatch(/KEPT: .*backup\.kept-1-.* the group "audit"/);
  expect(restore.text).toMatch(/^the group "audit" +\d+ B$/m);
  expect([backup.code, restore.code]).toEqual([0, 0]);
});

describe('on hosts', () => {
  async function withTable(...founders: string[]) {
    const cluster = await LibraryCluster.prepare(...founders);
    const hosts = await cluster.hosts();
    const open = hosts.map((host) =>
      whenPossible(() => openTable(host, 'carts', { splitBy: 'hash', copies: 1 })),
    );
    const [table] = await Promise.all(open);
    for (const key of ['ann/1', 'ann/2', 'bob/1'])
      await whenPossible(async () => await table?.set(key, [key]));
    return { cluster, hosts, ...operatorOf(cluster) };
  }

  it('reads a table, retires a host, and removes a dead one', async () => {
    const { cluster, hosts, admin, json } = await withTable('h1', 'h2', 'h3');
    const joined = await cluster.host('h4');
    await expect.poll(() => tablesStatus(joined)).toMatchObject({ isSettled: true });

    expect((await admin('status')).text).toMatch(/^h4 +active +live.*^carts +\d+ +1 of 1/ms);
    expect((await admin('remove-host', 'h1')).text).toContain('it is running. Call retire-host');
    expect((await admin('remove-member', 'h1')).text).toContain('use retire-host or remove-host');
    expect(await json('retire-host', 'h1')).toEqual({ retired: 'h1' });
    await hosts[0].close();
    expect(await json('get', 'table', 'carts', '--prefix', 'ann/')).toMatchObject({ entries: { length: 2 } });
    expect(await json('get', 'table', 'carts', 'bob/1')).toMatchObject({ entries: [{ value: ['bob/1'] }] });
    await expect.poll(() => tablesStatus(joined)).toMatchObject({ isSettled: true });
    await joined.close();
    await expect.poll(() => admin('remove-host', 'h4', '--allow-data-loss')).toMatchObject({ code: 0 });
  });

  it("names a host on which one of the application's groups is not ready", async () => {
    const { hosts, json } = await withTable('h1', 'h2');

    await hosts[1]?.openGroup('own');

    await expect
      .poll(async () => (await json('status')).problems)
      .toEqual([expect.stringContaining('h2 is not connected to a leader in own.')]);
  });

  it('takes a retirement back at Ctrl-C', async () => {
    const { hosts, start } = await withTable('h1', 'h2');
    // A host with a group of the application cannot finish its retirement.
    await hosts[1]?.openGroup('own', { members: ['h2'] });
    const stateOfH2 = async () => (await tablesStatus(hosts[0])).hosts[1]?.state;
    const command = start('retire-host', 'h2');
    await expect.poll(stateOfH2).toBe('retiring');

    command.signal('SIGINT');

    expect([(await command.ended).code, command.stdout]).toEqual([1, 'h2 is active again.\n']);
    expect(await stateOfH2()).toBe('active');
  });

  it('retires no host if Ctrl-C comes while the first endpoint is silent', async () => {
    const { cluster, hosts } = await withTable('h1', 'h2');
    const silent = createServer((socket) => socket.on('error', () => undefined).resume());
    onTestFinished(() => void silent.close());
    await once(silent.listen(0, '127.0.0.1'), 'listening');
    const endpoints = [`127.0.0.1:${(silent.address() as AddressInfo).port}`, cluster.endpointOf('h1')];
    const command = operatorOf(cluster).start('retire-host', 'h2', '--endpoints', endpoints.join());
    await once(silent, 'connection');

    command.signal('SIGINT');

    expect([(await command.ended).code, command.stderr]).toEqual([
      1,
      expect.stringContaining('Nothing was changed'),
    ]);
    expect((await tablesStatus(hosts[0])).hosts[1]?.state).toBe('active');
  });
});

describe.each(['node', 'host'] as const)('on each %s', (kind) => {
  const moving = (secret: string) => ({ tls: { secret }, trustNetwork: true });

  it('shows the cluster version', async () => {
    const cluster = await LibraryCluster.prepare('n1');
    await cluster[kind]('n1');
    const { admin } = operatorOf(cluster);

    await expect
      .poll(async () => (await admin('status')).text)
      .toContain(`Cluster version: ${LATEST_CLUSTER_VERSION}. n1 supports up to ${LATEST_CLUSTER_VERSION}.`);
  });

  it('names the founder that a new cluster waits for, as a client does', async () => {
    const cluster = await LibraryCluster.prepare('n1', 'n2', 'n3');
    await Promise.all([cluster[kind]('n1'), cluster[kind]('n2')]);
    const { admin } = operatorOf(cluster, ['n1']);
    const endpoints = [cluster.endpointOf('n1')];
    const client = connectClient({ endpoints, secret: CLIENT_SECRET, requestTimeoutMs: 1000 });
    onTestFinished(() => client.close());

    await expect.poll(async () => (await admin('status')).text).toMatch(/has not met n3\.|Start n3,/);

    const [status, list] = [await admin('status'), await admin('list')];
    expect(status.text).not.toMatch(/majority|backup|remove/);
    expect(list.text).toContain('has not met n3.');
    await expect(openMap(client, 'settings').get('colour')).rejects.toThrow('has not met n3.');
  });

  it('reports a member that has fallen back to plaintext, until it has the same secret', async () => {
    const cluster = await LibraryCluster.prepare('n1', 'n2');
    await cluster[kind]('n1', moving('the secret of the peers'));
    const mistaken = await cluster[kind]('n2', moving('another secret of the peers'));
    const { admin } = operatorOf(cluster);

    const text = expect.stringMatching(/leads.*has a TLS secret, but talks to n[12] without TLS/s);
    await expect.poll(() => admin('status')).toMatchObject({ code: 1, text });

    await ('stop' in mistaken ? mistaken.stop() : mistaken.close());
    await cluster[kind]('n2', moving('the secret of the peers'));
    await expect.poll(() => admin('status')).toMatchObject({ code: 0 });
  });

  it('reports that too if the member that responds is the one without a secret', async () => {
    const cluster = await LibraryCluster.prepare('n1');
    await cluster[kind]('n1');
    const { admin } = operatorOf(cluster);
    if (kind === 'node') await admin('add-member', 'n2', cluster.addressOf('n2'));

    await cluster[kind]('n2', moving('the secret of the peers'));

    const text = expect.stringMatching(/As n1 sees it.*n2 has a TLS secret, but talks to n1 without TLS/s);
    await expect.poll(() => admin('status')).toMatchObject({ code: 1, text });
  });
});

describe('access', () => {
  it.each([
    ['\n', ''],
    ['', '\r\n'],
  ])('ignores the line end %j after the secrets of a member, and %j after its own', async (theirs, own) => {
    const cluster = await LibraryCluster.prepare('n1');
    const secret = 'the secret of the operators';
    const secrets = { tls: { secret: 'the secret of the clients' }, admin: { secrets: [secret + theirs] } };
    await cluster.node('n1', { clients: { listen: cluster.endpointOf('n1'), ...secrets } });

    expect(await operatorOf(cluster, ['n1'], secret + own).admin('list')).toMatchObject({ code: 0 });
  });

  it.each([
    ['\n', '127.1', 'it is empty'],
    ['short', '127.1', 'fewer than 16 characters'],
    ['short', '127.0.0.1', 'fewer than 16 characters'],
  ])('says what is wrong with the secret %j for a TLS port at %s', async (secret, host, words) => {
    const cluster = await LibraryCluster.prepare('n1');
    const listen = cluster.endpointOf('n1');
    const secrets = { tls: { secret: 'the secret of the clients' }, admin: { secrets: ['x'.repeat(16)] } };
    await cluster.node('n1', { clients: { listen, ...secrets } });
    const { admin } = operatorOf(cluster, ['n1'], secret);

    const { text } = await admin('list', '--endpoints', listen.replace('127.0.0.1', host));

    expect(text).toContain(words);
  });

  it("is denied with a client's secret, and on a port without the option", async () => {
    const cluster = await LibraryCluster.prepare('n1', 'n2');
    await cluster.node('n1');
    await cluster.node('n2', { clients: { listen: cluster.endpointOf('n2') } });

    const asClient = await operatorOf(cluster, ['n1'], CLIENT_SECRET).admin('status');
    const withoutOption = await operatorOf(cluster, ['n2']).admin('status');

    expect([asClient.code, asClient.text]).toEqual([1, expect.stringContaining('the secret is wrong')]);
    expect(withoutOption.text).toContain('it has no option clients.admin');
  });

  it('closes the connection of an admitted client that sends a command of operators', async () => {
    const { cluster, nodes } = await withKeys('n1');
    const [host, port] = cluster.endpointOf('n1').split(':');
    const socket = connect(Number(port), host).on('error', () => undefined);
    const send = (kind: 'hello' | 'admin', id: number, payload: Uint8Array) =>
      socket.write(Buffer.concat([encodeHeader({ kind, id, shard: 0, payload }), payload]));
    send('hello', 0, toJson({ protocol: 1, secret: CLIENT_SECRET, credential: '' }));
    await once(socket, 'data');

    send('admin', 1, toJson({ command: 'add-member', id: 'n2', address: 'host:1' }));

    await new Promise((resolve) => socket.resume().once('close', resolve));
    expect((nodes[0] as RaftNode).status().configuration.learners).toEqual([]);
  });

  it("is granted to the operator's certificate, and to no other of the same CA", async () => {
    const [cluster, authority] = [await LibraryCluster.prepare('n1'), makeAuthority()];
    const tls = certificateDirectory(authority);
    const listen = cluster.endpointOf('n1');
    await cluster.node('n1', { clients: { listen, tls, admin: { commonNames: ['operator'] } } });
    const listAs = async (name: string) => {
      const { certFile, keyFile } = certificateDirectory(authority, certificateFrom(authority, name));
      const flags = ['--cacert', tls.trustedCaFile, '--cert', certFile, '--key', keyFile];
      return await run('admin', 'list', '--endpoints', listen, ...flags);
    };

    expect(await listAs('operator')).toMatchObject({ code: 0 });
    expect((await listAs('worker')).stderr).toContain("it requires an operator's certificate");
  });

  it("uses an operator's secret for TLS, and is denied with the TLS secret of clients", async () => {
    const cluster = await LibraryCluster.prepare('n1');
    const [ofClients, ofOperators] = ['the secret of the clients', 'the secret of the operators'];
    const secrets = { tls: { secret: ofClients }, admin: { secrets: [ofOperators] } };
    await cluster.node('n1', { clients: { listen: cluster.endpointOf('n1'), ...secrets } });

    expect(await operatorOf(cluster, ['n1'], ofOperators).admin('list')).toMatchObject({ code: 0 });
    expect((await operatorOf(cluster, ['n1'], ofClients).admin('list')).text).toContain(
      'the secret is wrong',
    );
  });

  it('sends its secret in the clear outside loopback only with --trust-network', async () => {
    const cluster = await LibraryCluster.prepare('n1');
    const secret = 'the secret of the operators';
    await cluster.node('n1', { clients: { listen: cluster.endpointOf('n1'), admin: { secrets: [secret] } } });
    const { admin } = operatorOf(cluster, ['n1'], secret);
    // This short form of the address does not count as loopback.
    const words = ['list', '--endpoints', cluster.endpointOf('n1').replace('127.0.0.1', '127.1')];

    expect(await admin(...words)).toMatchObject({
      code: 1,
      text: expect.stringContaining('--trust-network'),
    });
    expect(await admin(...words, '--trust-network')).toMatchObject({ code: 0 });
  });

  it('takes the secret from a file', async () => {
    const { cluster } = await withKeys('n1');
    const file = join(newDirectory(), 'secret');
    writeFileSync(file, `${ADMIN_SECRET}\r\n`);

    const { code } = await run(
      'admin',
      'list',
      '--endpoints',
      cluster.endpointOf('n1'),
      '--secret-file',
      file,
    );

    expect(code).toBe(0);
  });

  it.each([
    [{}, 'it admits no operator'],
    [{ secrets: [CLIENT_SECRET] }, 'clients have one of its secrets too'],
    [{ secrets: [`${CLIENT_SECRET}\n`] }, 'clients have one of its secrets too'],
    [{ secrets: [undefined] }, 'check that the variable is set'],
    [{ commonNames: ['operator'] }, 'no CA verifies'],
  ])('is not configured with %j', async (admin, words) => {
    const cluster = await LibraryCluster.prepare('n1');
    const clients = { listen: cluster.endpointOf('n1'), secrets: [CLIENT_SECRET], admin: admin as never };

    await expect(cluster.node('n1', { clients })).rejects.toThrow(words);
  });
});

it('names the history, and refuses endpoints that lead to two', async () => {
  const [real, empty] = [await withKeys('a'), await withKeys('a')];
  const [file, { history }] = [newFile(), await real.json('status')];
  const endpoints = [empty, real].map(({ cluster }) => cluster.endpointOf('a')).join();

  const refused = await real.admin('backup', file, '--endpoints', endpoints);

  expect(refused.text).toMatch(new RegExp(`Cannot choose a cluster: .*${history.id}`));
  expect((await real.admin('backup', file)).text).toContain(`It has the history "${history.id}"`);
});
