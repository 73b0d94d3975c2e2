/** The settings of `raftchart start`, the command lines of its servers, and its output. */

import { describe, expect, it } from 'vitest';
import { gatherSettings } from '../../../runtime/server/command-line/settings/gathered-settings.ts';
import { serveSettings } from '../../../runtime/server/command-line/settings/serve-settings.ts';
import { humanText, jsonLine } from '../../../runtime/server/command-line/start/cluster-events.ts';
import { membersFrom, serverNames } from '../../../runtime/server/command-line/start/members.ts';
import { serverEnvironment } from '../../../runtime/server/command-line/start/server-process.ts';
import {
  inspectorPort,
  serverFlags,
  startSettings,
} from '../../../runtime/server/command-line/start/start-settings.ts';

const defaults = {
  dataDir: './data',
  nodes: '3',
  basePort: '2379',
  electionTimeout: '400',
  heartbeatInterval: '50',
};
const members = membersFrom(2379, serverNames(3));

describe('starting a cluster', () => {
  it.each([
    [{ nodes: '0' }, 'Cannot use --nodes: "0" is not a whole number from 1 to 9.'],
    [{ basePort: 'http' }, 'Cannot use --base-port: "http" is not a whole number from 0 to 65535.'],
    [
      { basePort: '65535' },
      'Cannot use --base-port 65535: 3 servers need 6 ports from there. Choose at most 65530.',
    ],
    [{ electionTimeout: '100' }, 'Make --election-timeout at least 250'],
    [{ dataDir: '' }, 'Cannot use --data-dir: it is empty. Name a directory.'],
  ])('with %j is rejected', (texts, words) => {
    expect(() => startSettings({ ...defaults, ...texts })).toThrow(words);
  });

  it('gives every server flags that `serve` accepts', () => {
    const flags = members.map((member) => serverFlags(startSettings(defaults), members, member));

    const understood = flags.map((given) => serveSettings(gatherSettings(given, {})));

    expect(understood.every(({ isWatchable, allowsFaults }) => isWatchable && !allowsFaults)).toBe(true);
    expect(understood.map(({ name, dataDir }) => `${name} ${dataDir}`)).toEqual([
      'n1 data/n1',
      'n2 data/n2',
      'n3 data/n3',
    ]);
    expect(understood.map(({ listenClients }) => listenClients[0]?.port)).toEqual([2379, 2381, 2383]);
    expect(understood.map(({ listenPeers }) => listenPeers.port)).toEqual([2380, 2382, 2384]);
    expect(understood[2]?.cluster).toEqual(understood[0]?.cluster);
  });

  it('puts the inspector eleven ports after the first one, or after the last server', () => {
    expect(inspectorPort({ basePort: 2379, nodes: 3 })).toBe(2390);
    expect(inspectorPort({ basePort: 23_790, nodes: 3 })).toBe(23_801);
    expect(inspectorPort({ basePort: 2379, nodes: 7 })).toBe(2393);
    expect(inspectorPort({ basePort: 0, nodes: 3 })).toBe(0);
    expect(inspectorPort({ basePort: 65_530, nodes: 3 })).toBe(0);
  });

  it('has a longer election timeout with a slow heartbeat', () => {
    const { electionTimeout, ...others } = defaults;
    expect(startSettings(others).electionTimeoutMs).toBe(Number(electionTimeout));
    expect(startSettings({ ...others, heartbeatInterval: '100' }).electionTimeoutMs).toBe(800);
  });

  it('does not pass variables meant for other programs to its servers', () => {
    const environment = { ETCD_INITIAL_CLUSTER_STATE: 'existing', NOTIFY_SOCKET: '/run/x', HOME: '/root' };

    expect(serverEnvironment(environment)).toEqual({ HOME: '/root' });
  });

  it('allows faults only on request', () => {
    const settings = startSettings({ ...defaults, allowFaults: true });

    const understood = members.map((member) =>
      serveSettings(gatherSettings(serverFlags(settings, members, member), {})),
    );

    expect(understood.every(({ allowsFaults }) => allowsFaults)).toBe(true);
  });
});

describe('the output', () => {
  it('for humans', () => {
    const exit = { event: 'exit', name: 'n2', pid: 7, code: null, signal: 'SIGKILL' } as const;

    expect(humanText({ event: 'node', name: 'n1', pid: 1234, endpoint: 'http://127.0.0.1:2379' })).toBe(
      'n1  pid 1234  http://127.0.0.1:2379',
    );
    expect(humanText({ event: 'leader', leaderId: 'n2', isFirst: true })).toBe('n2 leads');
    expect(humanText({ event: 'leader', leaderId: 'n3', isFirst: false })).toBe('n3 leads now');
    expect(humanText(exit)).toBe('n2 (pid 7) ended by SIGKILL.');
    expect(humanText({ ...exit, code: 70, signal: null })).toBe('n2 (pid 7) ended with exit code 70.');
    expect(humanText({ event: 'restarting', name: 'n2', afterMs: 3000 })).toBe(
      'n2 will be restarted in 3 s.',
    );
  });

  it('for humans, with commands to try', () => {
    const lines = humanText({ event: 'ready', members, dataDir: 'data' }).split('\n');

    expect(lines).toContain('export ETCDCTL_ENDPOINTS=127.0.0.1:2379,127.0.0.1:2381,127.0.0.1:2383');
    expect(lines).toContain(
      `curl -s http://127.0.0.1:2379/v3/kv/put -d '{"key":"aGVsbG8=","value":"d29ybGQ="}'`,
    );
    expect(lines).toContain(`curl -s http://127.0.0.1:2381/v3/kv/range -d '{"key":"aGVsbG8="}'`);
  });

  it('for humans, with a program that connects', () => {
    const withPorts = members.map((member, at) => ({
      ...member,
      library: { host: '127.0.0.1', port: 2400 + at },
    }));

    expect(humanText({ event: 'ready', members: withPorts, dataDir: 'data' })).toContain(
      "connect({ endpoints: ['127.0.0.1:2400', '127.0.0.1:2401', '127.0.0.1:2402'] })",
    );
  });

  it('in JSON has only the documented events', () => {
    const exit = { event: 'exit', name: 'n2', pid: 7, code: null, signal: 'SIGKILL' } as const;

    expect(jsonLine(exit)).toBe('{"event":"exit","name":"n2","pid":7,"code":null,"signal":"SIGKILL"}');
    expect(jsonLine({ event: 'leader', leaderId: 'n2', isFirst: true })).toBe(
      '{"event":"leader","leaderId":"n2"}',
    );
    expect(jsonLine({ event: 'ready', members, dataDir: 'data' })).toBe('{"event":"ready"}');
    expect(jsonLine({ event: 'stopped', dataDir: 'data' })).toBe('{"event":"stopped"}');
    expect(jsonLine({ event: 'stopping' })).toBeNull();
  });
});
