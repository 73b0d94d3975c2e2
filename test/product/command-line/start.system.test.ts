/** A local cluster, started interactively and by a program. */

import { mkdirSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { connect, openMap } from '../../../runtime/entry-points/client.ts';
import { whenPossible } from '../../runtime/groups/opened-hosts.ts';
import { newDirectory } from '../../setup/new-directory.ts';
import { RaftchartProcess } from './raftchart-process.ts';

const words = (dataDir: string, ...more: string[]) =>
  ['start', '--base-port', '0', '--data-dir', dataDir, ...more] as const;

describe('a cluster', () => {
  it('serves, survives the death of its leader, restarts it, and keeps its data', async () => {
    const dataDir = join(newDirectory(), 'data');
    const cluster = new RaftchartProcess(words(dataDir, '--json'));
    await cluster.until(() => eventsOf(cluster, 'ready').length === 1);
    const { leaderId } = eventsOf(cluster, 'leader').at(-1) ?? {};
    const nodes = eventsOf(cluster, 'node');
    const leader = nodes.find(({ name }) => name === leaderId);
    const other = nodes.find(({ name }) => name !== leaderId);

    const put = await post(`${other?.endpoint}/v3/kv/put`, { key: 'aGVsbG8=', value: 'd29ybGQ=' });
    const client = connect({ endpoints: nodes.map(({ libraryEndpoint }) => String(libraryEndpoint)) });
    onTestFinished(() => client.close());
    const greetings = openMap<string>(client, 'greetings');
    await whenPossible(() => greetings.set('hello', 'world'));
    process.kill(Number(leader?.pid), 'SIGKILL');
    const greeting = await whenPossible(() => greetings.get('hello'));
    await cluster.until(() => eventsOf(cluster, 'leader').length >= 2);
    await cluster.until(() => eventsOf(cluster, 'node').length >= 4);
    const ending = await cluster.end('SIGINT');
    const again = new RaftchartProcess(words(dataDir, '--json'));
    await again.until(() => eventsOf(again, 'ready').length === 1);
    const range = await post(`${eventsOf(again, 'node')[0]?.endpoint}/v3/kv/range`, { key: 'aGVsbG8=' });
    const secondEnding = await again.end('SIGTERM');

    expect(greeting).toBe('world');
    expect(put).toMatchObject({ header: { revision: '2' } });
    expect(eventsOf(cluster, 'exit')).toEqual([
      { event: 'exit', name: leaderId, pid: leader?.pid, code: null, signal: 'SIGKILL' },
    ]);
    expect(eventsOf(cluster, 'node').at(-1)).toMatchObject({ name: leaderId, endpoint: leader?.endpoint });
    expect(eventsOf(cluster, 'stopped')).toHaveLength(1);
    expect([ending, secondEnding]).toEqual([
      { code: 0, signal: null },
      { code: 0, signal: null },
    ]);
    expect(range).toMatchObject({ kvs: [{ value: 'd29ybGQ=' }] });
  });

  it('of one server prints human-readable output', async () => {
    const cluster = new RaftchartProcess(words(join(newDirectory(), 'data'), '--nodes', '1'));

    await cluster.until(() => cluster.stdout.includes('Ctrl-C'));
    await cluster.end('SIGINT');

    expect(cluster.stdout).toMatch(/^n1 {2}pid \d+ {2}http:\/\/127\.0\.0\.1:\d+$/m);
    expect(cluster.stdout).toMatch(/^n1 leads$/m);
    expect(cluster.stdout).toMatch(/^export ETCDCTL_ENDPOINTS=127\.0\.0\.1:\d+$/m);
    expect(cluster.stdout).toContain('Stopping the servers.\nStopped. The data is in ');
    expect(cluster.stderr).toBe('');
  });
});

describe('a cluster is not started', () => {
  it('on a port that is in use; the message suggests a free --base-port', async () => {
    const holder = createServer();
    await new Promise<void>((resolve) => holder.listen({ host: '127.0.0.1', port: 0 }, resolve));
    onTestFinished(() => void holder.close());
    const { port } = holder.address() as { port: number };

    const cluster = new RaftchartProcess(words(newDirectory(), '--nodes', '1', '--base-port', `${port}`));

    expect(await cluster.ended).toEqual({ code: 1, signal: null });
    expect(cluster.stderr).toMatch(
      new RegExp(
        `^raftchart: Cannot listen on port ${port}: another process listens there.*--base-port \\d+\\.\n$`,
      ),
    );
  });

  it('with an invalid setting in the environment, which is reported once for all servers', async () => {
    const dataDir = newDirectory();

    const cluster = new RaftchartProcess(words(dataDir), { RAFTCHART_READ_MODE: 'stale' });

    expect(await cluster.ended).toEqual({ code: 1, signal: null });
    expect(cluster.stderr).toBe(
      'raftchart: Cannot use RAFTCHART_READ_MODE: "stale" is not one of read-index, lease.\n',
    );
    expect(cluster.stdout).toBe('');
  });

  it('with data of a cluster of another size; the message names the right --nodes', async () => {
    const dataDir = newDirectory();
    mkdirSync(join(dataDir, 'n1'));
    writeFileSync(join(dataDir, 'n1/identity.json'), '{"id":"n1","founders":["n1","n2","n3","snapshot-0a"]}');

    const cluster = new RaftchartProcess(words(dataDir, '--nodes', '5'));

    expect(await cluster.ended).toEqual({ code: 1, signal: null });
    expect(cluster.stderr).toBe(
      `raftchart: Cannot start 5 servers with the data in ${dataDir}: it belongs to a cluster of 3. ` +
        'Start it with --nodes 3, or choose another --data-dir.\n',
    );
  });

  it('on an etcd data directory', async () => {
    const dataDir = newDirectory();
    mkdirSync(join(dataDir, 'member'));

    const cluster = new RaftchartProcess(words(dataDir));

    expect(await cluster.ended).toEqual({ code: 1, signal: null });
    expect(cluster.stderr).toContain(`Cannot serve the data in ${dataDir}: etcd wrote it`);
  });

  it('if a server refuses to start; its message is shown, and the others are stopped', async () => {
    const dataDir = newDirectory();
    writeFileSync(join(dataDir, 'n1'), 'not a directory');

    const cluster = new RaftchartProcess(words(dataDir, '--json'));
    const ending = await cluster.ended;

    const reason = `Cannot use the data directory ${join(dataDir, 'n1')}: `;
    const printed = `raftchart: n1 will not be restarted. Its output:\n${reason}`;
    expect(ending).toEqual({ code: 1, signal: null });
    expect(cluster.stderr.slice(0, printed.length)).toBe(printed);
    expect(eventsOf(cluster, 'exit')).toEqual([
      { event: 'exit', name: 'n1', pid: expect.any(Number), code: 1, signal: null },
    ]);
    expect(eventsOf(cluster, 'stopped')).toHaveLength(1);
  });
});

const eventsOf = (cluster: RaftchartProcess, kind: string) =>
  cluster.events.filter(({ event }) => event === kind);

async function post(url: string, body: unknown): Promise<unknown> {
  const response = await fetch(url, { method: 'POST', body: JSON.stringify(body) });
  return response.json();
}
