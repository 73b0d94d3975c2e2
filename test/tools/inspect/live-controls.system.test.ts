/** Controls for a live cluster, tested with stub servers that record their requests. */

import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { describe, expect, it, onTestFinished } from 'vitest';
import type { ProcessFaults } from '../../../runtime/server/command-line/start/local-cluster.ts';
import { parseLiveCommand } from '../../../tools/inspect/controls/live-command.ts';
import { LiveControls } from '../../../tools/inspect/controls/live-controls.ts';
import type { ControlledServer } from '../../../tools/inspect/controls/server-requests.ts';
import type { ClusterNote } from '../../../tools/inspect/protocol/inspection.ts';
import { startInspector } from './started-inspector.ts';
import { watchedNode } from './watched-server.ts';

interface StubServer extends ControlledServer {
  readonly requests: unknown[];
  stop(): void;
}

async function startStub(name: string, rejection?: string): Promise<StubServer> {
  const requests: unknown[] = [];
  const server = createServer((request, response) => {
    let text = '';
    request.on('data', (chunk) => (text += chunk));
    request.on('end', () => {
      requests.push(JSON.parse(text));
      response.writeHead(rejection === undefined ? 200 : 400).end(JSON.stringify({ error: rejection }));
    });
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const stop = () => {
    server.closeAllConnections();
    server.close();
  };
  onTestFinished(stop);
  return { name, requests, stop, endpoint: `http://127.0.0.1:${(server.address() as AddressInfo).port}` };
}

/** Controls for stubs of n1, n2 and n3. Signals to their processes are only recorded. */
async function controlledCluster({ isOurs = true }: { readonly isOurs?: boolean } = {}) {
  const servers = await Promise.all(['n1', 'n2', 'n3'].map((name) => startStub(name)));
  const signals: string[] = [];
  const note = (verb: string) => (name: string) => void signals.push(`${verb} ${name}`);
  const processes: ProcessFaults = {
    kill: note('kill'),
    start: note('start'),
    pause: note('pause'),
    resume: note('resume'),
  };
  const notes: ClusterNote['note'][] = [];
  const controls = new LiveControls({
    servers: () => servers,
    processes: isOurs ? processes : null,
    notify: (one) => notes.push(one),
  });
  return { controls, servers, signals, notes, last: () => servers.map(({ requests }) => requests.at(-1)) };
}

describe('the controls of a live cluster', () => {
  it('cut a link at both ends, so that it stays cut when one of them restarts', async () => {
    const { controls, last, notes } = await controlledCluster();

    await controls.perform('cut n1->n2');

    expect(last()).toEqual([
      { order: 'cut', to: ['n2'], from: [] },
      { order: 'cut', to: [], from: ['n1'] },
      { order: 'cut', to: [], from: [] },
    ]);
    expect(notes.at(-1)).toEqual({ kind: 'partition', sides: [], cuts: ['n1->n2'], text: 'n1->n2 is cut' });
  });

  it('ask for an open page if no server is followed', async () => {
    const controls = new LiveControls({ servers: () => [], processes: null, notify: () => {} });

    await expect(controls.perform('crash n1')).rejects.toThrow(
      'Cannot control n1: the inspector connects to servers only while it is open in a browser.',
    );
  });

  it('partition the cluster, and heal', async () => {
    const { controls, servers, last } = await controlledCluster();
    const [n1] = servers as [StubServer];

    await controls.perform('partition n1 | n2 n3');
    await controls.perform('mend n2->n1');

    expect(n1.requests).toEqual(Array(2).fill({ order: 'cut', to: ['n2', 'n3'], from: ['n2', 'n3'] }));
    await controls.perform('heal');
    expect(last()).toEqual(Array(3).fill({ order: 'cut', to: [], from: [] }));
  });

  it('cut off servers on none of the sides, as scenarios do', async () => {
    const { controls, servers } = await controlledCluster();

    await controls.perform('partition n1 | n2');

    expect(servers[2]?.requests).toEqual([{ order: 'cut', to: ['n1', 'n2'], from: ['n1', 'n2'] }]);
  });

  it('cut off a server that is down at the other ends of its links', async () => {
    const { controls, servers } = await controlledCluster();
    const [n1, n2] = servers as [StubServer, StubServer];
    n1.stop();

    await controls.perform('partition n1 | n2 n3');

    expect(n2.requests).toEqual([{ order: 'cut', to: ['n1'], from: ['n1'] }]);
  });

  it('send signals to processes, and no requests to a paused one', async () => {
    const { controls, signals, servers } = await controlledCluster();
    const [n1] = servers as [StubServer];

    for (const command of ['crash n2', 'restart n2', 'pause n1']) await controls.perform(command);
    await expect(controls.perform('elect n1')).rejects.toThrow(
      'n1 is paused and cannot respond. Resume it first.',
    );
    await controls.perform('cut n1->n3');
    const whilePaused = n1.requests.length;
    await controls.perform('resume n1');

    expect(signals).toEqual(['kill n2', 'start n2', 'pause n1', 'resume n1']);
    expect([whilePaused, n1.requests]).toEqual([0, [{ order: 'cut', to: ['n3'], from: [] }]]);
  });

  it('send puts, and trigger elections, heartbeats and transfers', async () => {
    const { controls, servers } = await controlledCluster();
    const commands = ['propose n1 "colour=blue"', 'elect n1', 'heartbeat n1', 'transfer n1 n2'];

    for (const command of commands) await controls.perform(command);

    expect(servers[0]?.requests).toEqual([
      { key: 'Y29sb3Vy', value: 'Ymx1ZQ==' },
      { order: 'elect' },
      { order: 'heartbeat' },
      { order: 'transfer', to: 'n2' },
    ]);
  });

  it('pass on the refusal of a server', async () => {
    const server = await startStub('n1', 'Cannot transfer: it is a follower.');
    const controls = new LiveControls({ servers: () => [server], processes: null, notify: () => {} });

    await expect(controls.perform('transfer n1')).rejects.toThrow(
      'transfer n1: Cannot transfer: it is a follower.',
    );
  });

  it('report the response of the server to each put and read, and its error', async () => {
    const { url: endpoint } = await watchedNode();
    const responses: string[] = [];
    const controls = new LiveControls({
      servers: () => [{ name: 'n1', endpoint }],
      processes: null,
      notify: (note) => note.kind === 'client' && note.isResponse && responses.push(note.text),
    });

    for (const command of ['propose n1 "color=a=\\u202e\\n"', 'read n1 "color"', 'read n1 nokey'])
      await controls.perform(command);
    await expect(controls.perform('read n1 ""')).rejects.toThrow('key is not provided');

    expect(responses).toEqual([
      'put color=a=\\u202e\\n on n1: done',
      'read color on n1: "a=\\u202e\\n"',
      'read nokey on n1: no such key',
      'read on n1: error: etcdserver: key is not provided',
    ]);
  });

  it('refuse signals to processes of another program', async () => {
    const { controls } = await controlledCluster({ isOurs: false });

    await expect(controls.perform('crash n1')).rejects.toThrow(
      'Cannot kill n1: this inspector has not started it. Send the signal yourself (kill -9, -STOP, -CONT)',
    );
  });

  it.each([
    ['crash n1 losing unsynced', 'only a power failure loses them'],
    ['deliver n1->n2', 'Not possible on a live cluster: deliver.'],
    ['cut n1 n2', 'Usage: cut n1->n2'],
    ['partition n1', 'Usage: partition n1 n2 | n3'],
    ['elect', 'Usage: elect n1'],
    ['propose n1', 'Usage: propose n1 "key=value"'],
    ['propose n1 "color"', 'there is no "=". Type key=value, such as x=1.'],
    ['propose n1 ""', 'there is no "=". Type key=value, such as x=1.'],
    ['read n1 "color', 'Usage: read n1 [key]'],
  ])('refuse `%s` with a reason', (command, words) => {
    expect(() => parseLiveCommand(command)).toThrow(words);
  });

  it('refuse unknown servers', async () => {
    const { controls, notes } = await controlledCluster();

    await expect(controls.perform('partition n1 | n7')).rejects.toThrow(
      'There is no server n7. Choose one of: n1, n2, n3.',
    );
    expect(notes).toEqual([]);
  });
});

describe('the inspector', () => {
  it('refuses commands without --allow-faults, and names the flag', async () => {
    const { url } = await startInspector();

    const response = await fetch(`${url}/commands`, { method: 'POST', body: 'crash n1' });

    expect([response.status, await response.text()]).toEqual([
      403,
      expect.stringContaining('without --allow-faults'),
    ]);
  });

  it('refuses commands from pages of other origins', async () => {
    const { url } = await startInspector({ controls: { processes: null } });
    const statusFor = async (origin: string) => {
      const response = await fetch(`${url}/commands`, { method: 'POST', body: 'heal', headers: { origin } });
      return response.status;
    };

    expect([await statusFor('https://elsewhere.example'), await statusFor(url)]).toEqual([403, 200]);
  });
});
