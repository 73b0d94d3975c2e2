/** The settings that `raftchart serve` accepts, and the messages for invalid ones. */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { CommandLineError } from '../../../runtime/server/command-line/command-errors.ts';
import { serveCommand } from '../../../runtime/server/command-line/server-commands.ts';
import { evenSizeWarning } from '../../../runtime/server/command-line/settings/cluster-list.ts';
import { settingsInEnvironment } from '../../../runtime/server/command-line/settings/environment-settings.ts';
import {
  type Environment,
  type Flags,
  gatherSettings,
  settingsInFile,
} from '../../../runtime/server/command-line/settings/gathered-settings.ts';
import { serveSettings } from '../../../runtime/server/command-line/settings/serve-settings.ts';
import { settingNames } from '../../../runtime/server/command-line/settings/setting-table.ts';
import { newDirectory } from '../../setup/new-directory.ts';

const settingsFrom = (flags: Flags, environment: Environment = {}) =>
  serveSettings(gatherSettings(flags, environment));

function fileWith(text: string): string {
  const directory = newDirectory();
  const path = join(directory, 'server.yaml');
  writeFileSync(path, text);
  return path;
}

describe('log compaction', () => {
  it('is configured as in etcd, by entries, and also by bytes', () => {
    expect(settingsFrom({ name: 'n1' }).compactionLimits).toEqual({
      maxEntries: 1_000_000,
      maxBytes: 268_435_456,
      keptEntries: 5000,
    });
    const flags = { 'snapshot-count': '10', 'snapshot-log-bytes': '20', 'snapshot-catchup-entries': '0' };
    const limits = { maxEntries: 10, maxBytes: 20, keptEntries: 0 };
    expect(settingsFrom({ name: 'n1', ...flags }).compactionLimits).toEqual(limits);
  });

  it('cannot have --snapshot-log-bytes=0', () => {
    expect(() => settingsFrom({ 'snapshot-log-bytes': '0' })).toThrow(
      'Cannot use --snapshot-log-bytes: "0" is not a whole number',
    );
  });
});

describe('CORS origins', () => {
  it('default to none, and can be listed', () => {
    expect(settingsFrom({ name: 'n1' }).corsOrigins).toEqual([]);
    expect(settingsFrom({ name: 'n1', cors: '' }).corsOrigins).toEqual([]);
    expect(settingsFrom({ name: 'n1', cors: '*' }).corsOrigins).toEqual(['*']);
    const cors = 'http://a:8080, https://b.example';
    expect(settingsFrom({ name: 'n1', cors }).corsOrigins).toEqual(['http://a:8080', 'https://b.example']);
    expect(() => settingsFrom({ name: 'n1', cors: 'http://a/b' })).toThrow('is neither * nor an origin like');
  });
});

describe('--watchable', () => {
  it('is off by default, and on if the flag has no value', () => {
    const words = (...given: readonly string[]) => {
      const command = serveCommand().action(() => {});
      command.parse(given, { from: 'user' });
      return command.opts();
    };

    expect([words('--watchable'), words('--watchable', 'no')]).toEqual([
      { watchable: 'yes' },
      { watchable: 'no' },
    ]);
    expect(settingsFrom({ name: 'n1' }).isWatchable).toBe(false);
    expect(settingsFrom({ name: 'n1', watchable: 'yes' }).isWatchable).toBe(true);
    expect(settingsFrom({ name: 'n1' }, { RAFTCHART_WATCHABLE: 'yes' }).isWatchable).toBe(true);
    expect(() => settingsFrom({ name: 'n1', watchable: 'maybe' })).toThrow('"maybe" is not one of yes, no.');
  });
});

describe('--allow-faults', () => {
  it('is off by default, and only allowed if no other machine can connect', () => {
    const open = { name: 'n1', 'allow-faults': 'yes', 'listen-client-urls': 'http://0.0.0.0:2379' };

    expect(settingsFrom({ name: 'n1' }).allowsFaults).toBe(false);
    expect(settingsFrom({ name: 'n1', 'allow-faults': 'yes' }).allowsFaults).toBe(true);
    expect(() => settingsFrom(open)).toThrow(
      'Cannot allow faults at http://0.0.0.0:2379: other machines may reach it',
    );
    expect(settingsFrom({ ...open, 'allow-faults': 'no' }).allowsFaults).toBe(false);
    expect(() => settingsFrom({ 'allow-faults': 'yes', 'listen-client-http-urls': 'http://kv:1' })).toThrow(
      'Cannot allow faults at http://kv:1',
    );
  });
});

describe('the read mode', () => {
  it('is read-index, or lease with a clock drift of 5 % by default', () => {
    expect(settingsFrom({ name: 'n1' }).leaseReads).toBeNull();
    expect(settingsFrom({ name: 'n1', 'read-mode': 'lease' }).leaseReads).toEqual({ clockDrift: 0.05 });
    const exact = { 'read-mode': 'lease', 'clock-drift': '1' };
    expect(settingsFrom({ name: 'n1', ...exact }).leaseReads).toEqual({ clockDrift: 0.01 });
  });

  it('has no other values', () => {
    expect(() => settingsFrom({ name: 'n1', 'read-mode': 'stale' })).toThrow(
      'Cannot use --read-mode: "stale" is not one of read-index, lease.',
    );
  });
});

describe('a setting', () => {
  it('from a flag overrides the environment, which overrides the file, which overrides the default', () => {
    const path = fileWith('name: file\nelection-timeout: 3000\nheartbeat-interval: 300\nlog-level: warn\n');
    const environment = { RAFTCHART_NAME: 'env', RAFTCHART_ELECTION_TIMEOUT: '2000' };

    const settings = settingsFrom({ name: 'flag', 'config-file': path }, environment);

    expect(settings).toMatchObject({ name: 'flag', electionTimeoutMs: 2000, heartbeatIntervalMs: 300 });
    expect(settings).toMatchObject({ logLevel: 'warn', maxRequestBytes: 1_572_864, token: 'raftchart' });
  });

  it('for the path of the file can come from the environment', () => {
    const path = fileWith('name: file');

    const settings = settingsFrom({}, { RAFTCHART_CONFIG_FILE: path });

    expect(settings.name).toBe('file');
  });

  it('has an environment variable: RAFTCHART_ and upper snake case', () => {
    const variables = settingNames.map((name) => `RAFTCHART_${name.toUpperCase().replaceAll('-', '_')}`);

    const { settings } = settingsInEnvironment(
      Object.fromEntries(variables.map((name) => [name, 'x'])),
      'RAFTCHART_',
    );

    expect(variables).toContain('RAFTCHART_INITIAL_ADVERTISE_PEER_URLS');
    expect([...settings.keys()]).toEqual(settingNames);
  });

  it('has a default; together the defaults make a cluster of one server', () => {
    const settings = settingsFrom({});

    expect(settings).toMatchObject({
      name: 'default',
      dataDir: 'default.raftchart',
      listenClients: [{ host: '127.0.0.1', port: 2379 }],
      advertisedUrls: null,
      listenPeers: { host: '127.0.0.1', port: 2380 },
      electionTimeoutMs: 400,
      heartbeatIntervalMs: 80,
    });
    expect([...settings.cluster]).toEqual([['default', { host: '127.0.0.1', port: 2380 }]]);
  });

  it('lists the cluster’s members; by default the server listens on its own address in that list', () => {
    const flags = { name: 'n2', 'initial-cluster': 'n1=http://10.0.0.1:2380, n2=http://[::1]:2480/' };

    const settings = settingsFrom(flags);
    const elsewhere = settingsFrom({ ...flags, 'listen-peer-urls': 'http://0.0.0.0:2480' });

    expect([...settings.cluster.keys()]).toEqual(['n1', 'n2']);
    expect(settings.listenPeers).toEqual({ host: '::1', port: 2480 });
    expect(elsewhere.listenPeers).toEqual({ host: '0.0.0.0', port: 2480 });
  });

  it('opens a port for raftchart/client only on request, and on other addresses only with secrets', () => {
    const file = join(newDirectory(), 'secrets');
    writeFileSync(file, 'old\r\n\nnew\n');
    const open = { 'listen-library-url': 'http://0.0.0.0:2400' };

    expect(settingsFrom({}).libraryPort).toBeNull();
    expect(() => settingsFrom(open)).toThrow('without authentication');
    expect(() => settingsFrom({ 'library-secrets-file': file })).toThrow('Add --listen-library-url');
    expect(settingsFrom({ ...open, 'library-secrets-file': file }).libraryPort).toEqual({
      listen: '0.0.0.0:2400',
      secrets: ['old', 'new'],
      trustNetwork: true,
    });
  });

  it('lists leadership priorities', () => {
    const settings = settingsFrom({ priorities: 'n1=2, n3=1' });

    expect(settings.priorities).toEqual({ n1: 2, n3: 1 });
    expect(settingsFrom({}).priorities).toEqual({});
  });

  it('lists the client URLs to listen on and to advertise', () => {
    const settings = settingsFrom({
      'listen-client-urls': 'http://127.0.0.1:0,http://[::1]:2379',
      'advertise-client-urls': 'http://kv.example:2379',
    });

    expect(settings.listenClients.map(({ port }) => port)).toEqual([0, 2379]);
    expect(settings.advertisedUrls).toEqual(['http://kv.example:2379']);
  });
});

const refusedFlags: readonly (readonly [Flags, string])[] = [
  [
    { 'election-timeout': '249' },
    'Cannot use an election timeout of 249 ms with a heartbeat every 50 ms: a few late heartbeats ' +
      'would trigger an election.\nMake --election-timeout at least 250, five times --heartbeat-interval, ' +
      'or reduce the heartbeat interval.',
  ],
  [
    { name: 'n4', 'initial-cluster': 'n1=http://a:1,n2=http://b:2' },
    'Cannot start server "n4": --initial-cluster lists n1, n2. Correct --name, or add n4=http://host:port ' +
      'to the list on every server.',
  ],
  [{ priorities: 'n1=high' }, '"n1=high" is not of the form name=number'],
  [{ priorities: 'n1=1000001' }, 'with a whole number from 0 to 1000000'],
  [{ priorities: 'n1=1,n1=2' }, 'it lists n1 twice'],
  [{ 'listen-client-urls': '127.0.0.1:2379' }, '"127.0.0.1:2379" is not a URL of the form http://host:port'],
  [
    { 'listen-client-urls': 'http://127.0.0.1:66000' },
    '"http://127.0.0.1:66000" has an invalid port: the maximum is',
  ],
  [{ 'listen-peer-urls': 'http://127.0.0.1:0' }, 'has port 0, but peers need a fixed port. Choose one.'],
  [{ 'initial-cluster': 'http://a:1' }, '"http://a:1" is not of the form name=http://host:port'],
  [{ 'initial-cluster': 'n1=http://a:1,n2=http://a:1' }, 'it gives a:1 to both n1 and n2.'],
  [
    { 'initial-advertise-peer-urls': 'http://b:1', name: 'n1', 'initial-cluster': 'n1=http://a:1' },
    '--initial-advertise-peer-urls is http://b:1',
  ],
  [{ 'listen-client-urls': 'http://127.0.0.1:2380' }, 'Cannot listen on 127.0.0.1:2380 twice.'],
  [{ name: 'a b' }, '"a b" is not a valid name: use 1 to 64 bytes'],
  [{ 'auth-token-ttl': '-1' }, '"-1" is not a whole number.'],
  [{ 'initial-cluster-state': 'old' }, '"old" is not one of new, existing.'],
  [{ 'log-level': 'loud' }, 'Cannot use --log-level: "loud" is not one of debug, info, warn, error, fatal.'],
  [{ 'heartbeat-interval': '0' }, '"0" is not a whole number from 1 to 86400000.'],
  [{ 'max-request-bytes': '5M' }, '"5M" is not a whole number.'],
  [{ 'data-dir': '' }, 'Cannot use --data-dir: it is empty. Name a directory.'],
  [
    { 'config-file': '/nowhere/server.yaml' },
    'Cannot read the configuration file /nowhere/server.yaml: ENOENT',
  ],
];

describe('an error message', () => {
  it.each(refusedFlags)('for %j says why, and what to do', (flags, words) => {
    const attempt = () => settingsFrom(flags);

    expect(attempt).toThrow(CommandLineError);
    expect(attempt).toThrow(words);
  });

  it('names the flag, the variable or the key that has the invalid value', () => {
    const path = fileWith('heartbeat-interval: often');

    expect(() => settingsFrom({}, { RAFTCHART_LOG_LEVEL: 'loud' })).toThrow(
      'Cannot use RAFTCHART_LOG_LEVEL: "loud"',
    );
    expect(() => settingsFrom({ 'config-file': path })).toThrow(
      `Cannot use "heartbeat-interval" in ${path}: "often" is not a whole number`,
    );
  });

  it('suggests the closest name for an unknown key, or lists all names', () => {
    expect(() => settingsInFile('a.yaml', 'nmae: n1')).toThrow(
      'Cannot use "nmae" in a.yaml: no setting has this name. Did you mean name?',
    );
    expect(() => settingsInFile('a.yaml', 'something-quite-different: 1')).toThrow(
      'Known are name, data-dir, ',
    );
  });

  it.each([
    ['name: { a: b }', 'its value is neither a string nor a list of strings.'],
    ['name: *n1', 'Cannot use the configuration file a.yaml: Unresolved alias'],
    ['- name', 'it does not hold settings. Write one setting per line, like "name: n1".'],
    ['name: "n1', 'Cannot use the configuration file a.yaml: '],
  ])('for the file %j describes the expected content', (text, words) => {
    expect(() => settingsInFile('a.yaml', text)).toThrow(words);
  });

  it('is not caused by an empty file', () => {
    expect(settingsInFile('a.yaml', '# nothing\n')).toEqual([]);
  });
});

it('a cluster of even size gives a warning that names better sizes', () => {
  expect([1, 3, 5].map(evenSizeWarning)).toEqual([null, null, null]);
  expect(evenSizeWarning(4)).toBe(
    'A cluster of 4 servers tolerates no more failures (1) than a cluster of 3, and waits for one more ' +
      'disk on every write. Use 3 or 5 servers.',
  );
});
