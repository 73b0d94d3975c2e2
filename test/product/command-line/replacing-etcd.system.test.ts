/** `raftchart serve` accepts the command line, variables and configuration file of etcd. */

import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { CommanderError } from 'commander';
import { describe, expect, it } from 'vitest';
import {
  throwIfEtcdData,
  throwIfReplacingEtcd,
} from '../../../runtime/server/command-line/serve/etcd-data.ts';
import { serveCommand } from '../../../runtime/server/command-line/server-commands.ts';
import type { Environment } from '../../../runtime/server/command-line/settings/environment-settings.ts';
import { etcdFlagGroups, etcdFlagNames } from '../../../runtime/server/command-line/settings/etcd-flags.ts';
import {
  type Flags,
  gatherSettings,
} from '../../../runtime/server/command-line/settings/gathered-settings.ts';
import { serveSettings } from '../../../runtime/server/command-line/settings/serve-settings.ts';
import { reachableUrls } from '../../../runtime/server/command-line/settings/server-addresses.ts';
import { settingNames } from '../../../runtime/server/command-line/settings/setting-table.ts';
import { newDirectory } from '../../setup/new-directory.ts';
import { requireProgram } from '../../setup/programs.ts';

const settingsFrom = (flags: Flags, environment: Environment = {}) =>
  serveSettings(gatherSettings(flags, environment));

const notesFrom = (flags: Flags, environment: Environment = {}) =>
  settingsFrom(flags, environment).notes.map(({ text }) => text);

function settingsInFile(text: string, environment: Environment = {}) {
  const path = join(newDirectory(), 'etcd.yaml');
  writeFileSync(path, text);
  return settingsFrom({ 'config-file': path }, environment);
}

/** Returns the options of a command line, by commander's names. */
function optionsIn(...words: readonly string[]): Record<string, unknown> {
  const command = serveCommand().action(() => {});
  command.parse(words, { from: 'user' });
  return command.opts();
}

describe('an etcd environment variable', () => {
  it('is used as `etcdctl member add` prints it', () => {
    const environment = {
      ETCD_NAME: 'n2',
      ETCD_INITIAL_CLUSTER: 'n1=http://a:2380,n2=http://b:2380',
      ETCD_INITIAL_ADVERTISE_PEER_URLS: 'http://b:2380',
      ETCD_INITIAL_CLUSTER_STATE: 'existing',
    };

    const settings = settingsFrom({}, environment);

    expect(settings).toMatchObject({ name: 'n2', isExisting: true, ownAddress: { host: 'b', port: 2380 } });
    expect(settings.notes).toEqual([]);
  });

  it('is overridden by RAFTCHART_…, the file and flags, with a warning if the values differ', () => {
    const environment = { ETCD_NAME: 'a', RAFTCHART_NAME: 'b', ETCD_LOG_LEVEL: 'warn' };

    expect(notesFrom({}, environment)).toEqual([
      'ETCD_NAME=a has no effect: RAFTCHART_NAME overrides it with b.',
    ]);
    expect(notesFrom({ name: 'a' }, environment)).toEqual([]);
    expect(settingsInFile('name: c', { ETCD_NAME: 'a', ETCD_LOG_LEVEL: 'warn' })).toMatchObject({
      name: 'c',
      logLevel: 'warn',
    });
  });

  it('counts as unset if it is empty, like a RAFTCHART_ variable', () => {
    const settings = settingsFrom({}, { ETCD_NAME: '', RAFTCHART_DATA_DIR: '', ETCD_CERT_FILE: '' });

    expect(settings).toMatchObject({ name: 'default', dataDir: 'default.raftchart', notes: [] });
  });
});

describe('a variable that names no setting', () => {
  it.each([
    ['ETCD_VERSION', 'no setting has this name.'],
    ['ETCD_INITIAL_CLUSTR', 'no setting has this name. Did you mean ETCD_INITIAL_CLUSTER?'],
  ])('%s gives a warning with the closest name', (variable, words) => {
    expect(settingsFrom({}, { [variable]: 'x' }).notes).toEqual([
      { level: 'warn', text: `${variable} has no effect: ${words}` },
    ]);
  });

  it('is rejected if the server would start a cluster of its own without it', () => {
    expect(() => settingsFrom({}, { RAFTCHART_INITIAL_CLUSTR: 'n1=http://a:1,n2=http://b:1' })).toThrow(
      'Cannot use RAFTCHART_INITIAL_CLUSTR: no setting has this name. Did you mean RAFTCHART_INITIAL_CLUSTER?',
    );
  });

  it.each([
    ['RAFTCHART_DATADIR', 'Did you mean RAFTCHART_DATA_DIR?'],
    ['RAFTCHART_TRUSTED_CA', 'Did you mean RAFTCHART_TRUSTED_CA_FILE?'],
    ['RAFTCHART_DEFAULT_DATADIR', 'Did you mean RAFTCHART_DEFAULT_DATA_DIR?'],
    ['RAFTCHART_DATA_DIRECTORY', 'Did you mean RAFTCHART_DATA_DIR?'],
    ['RAFTCHART_CONFIGFILE', 'Did you mean RAFTCHART_CONFIG_FILE?'],
    ['RAFTCHART_CLIENT_TRUSTED_CA_FILE', 'Did you mean RAFTCHART_TRUSTED_CA_FILE?'],
    ['RAFTCHART_TRUSTD_CA_FILE', 'Did you mean RAFTCHART_TRUSTED_CA_FILE?'],
    ['ETCD_DATADIR', 'Did you mean ETCD_DATA_DIR?'],
    ['ETCD_PEER_TRUSTED_CA', 'Did you mean ETCD_PEER_TRUSTED_CA_FILE?'],
  ])('%s is rejected, even if there is a default', (variable, words) => {
    expect(() => settingsFrom({}, { [variable]: 'x', RAFTCHART_DEFAULT_DATA_DIR: 'd' })).toThrow(
      `Cannot use ${variable}: no setting has this name. ${words}`,
    );
  });

  it.each([
    'RAFTCHART_VERSION',
    'RAFTCHART_HOME',
    'RAFTCHART_ROOT',
    'RAFTCHART_BIN',
    'RAFTCHART_ADMIN_SECRET',
    'RAFTCHART_ADMIN_SECRET_FILE',
    'ETCD_BASE_DIR',
    'ETCD_PEER_CA_FILE',
    'ETCD_CLIENT_CRT_FILE',
    'ETCD_CLIENT_CERT_PATH',
    'RAFTCHART_ENV_NODE_VERSION',
    'RAFTCHART_N1_NAME',
    'RAFTCHART_PORT_2379_TCP_PORT_START',
    'RAFTCHART_PEERS_SERVICE_HOST',
    'ETCD_CA_CERT_FILE',
    'ETCD_CACERT',
    'ETCD_CERT',
    'ETCD_ENDPOINTS',
    'ETCD_UNSUPPORTED_ARCH',
  ])('%s is accepted, because other programs set it', (variable) => {
    expect(() => settingsFrom({}, { [variable]: 'x' })).not.toThrow();
  });

  it('is accepted with ETCD_ if the setting that it resembles is given', () => {
    expect(settingsFrom({}, { ETCD_DATA_DIR_PARENT: '/opt', ETCD_DATA_DIR: '/data' }).dataDir).toBe('/data');
  });

  it('gives a single warning for all variables by which Kubernetes describes a Service', () => {
    const service = {
      RAFTCHART_SERVICE_HOST: '10.0.0.7',
      RAFTCHART_SERVICE_PORT_CLIENT: '2379',
      RAFTCHART_PORT: 'tcp://10.0.0.7:2379',
      RAFTCHART_PORT_2379_TCP_ADDR: '10.0.0.7',
    };

    expect(notesFrom({}, service)).toEqual([
      `${Object.keys(service).join(', ')}: no effect. Kubernetes sets these variables for a Service.`,
    ]);
  });
});

describe('a flag', () => {
  it('may have one dash, and its value after a space or after =', () => {
    expect(optionsIn('-name', 'n1', '-data-dir=/d', '-watchable', '-initial-cluster-token', '-x-y')).toEqual({
      name: 'n1',
      dataDir: '/d',
      watchable: 'yes',
      initialClusterToken: '-x-y',
    });
  });

  it('of etcd without an effect here is accepted, with a note', () => {
    const flags = { logger: 'zap', 'max-wals': '5', 'experimental-initial-corrupt-check': 'true' };

    const notes = notesFrom(flags).join('\n');

    for (const flag of Object.keys(flags)) expect(notes).toContain(`No effect here: --${flag}. Reason: `);
  });

  it.each([
    ['max-snapshots', '9', 'warn'],
    ['max-snapshots', '5', 'info'],
    ['experimental-enable-lease-checkpoint', 'true', 'warn'],
    ['max-wals', '0', 'warn'],
    ['strict-reconfig-check', 'false', 'warn'],
    ['initial-corrupt-check', 'true', 'info'],
    ['tls-min-version', 'TLS1.3', 'warn'],
  ])('--%s %s, which has no effect, is logged at the level %s', (flag, value, level) => {
    expect(settingsFrom({ [flag]: value }).notes).toEqual([
      { level, text: expect.stringContaining(`--${flag}`) },
    ]);
  });

  it('of etcd that asks for anything unusual is never ignored without a warning', () => {
    const isSilent = (flag: string) =>
      settingsFrom({ [flag]: '77' }).notes.every(({ level }) => level !== 'warn');
    const accepted = etcdFlagGroups.flatMap(({ fate, flags }) => (fate === 'refused' ? [] : flags));

    expect(accepted.filter(isSilent)).toEqual(['log-rotation-config-json']);
  });

  it('of etcd that is misspelt is rejected with the closest name, in the file as well', () => {
    const errors: string[] = [];
    const command = serveCommand().configureOutput({ writeErr: (text) => errors.push(text) });

    expect(() => command.parse(['-loger=zap', '--name', 'n1'], { from: 'user' })).toThrow(CommanderError);

    expect(errors).toEqual(["error: unknown option '--loger=zap'\n(Did you mean --logger?)\n"]);
    expect(() => settingsInFile('loger: zap')).toThrow('no setting has this name. Did you mean logger?');
  });

  it('of etcd without a value means true', () => {
    expect(optionsIn('--pre-vote', '--strict-reconfig-check=false', '--force-new-cluster')).toEqual({
      preVote: 'true',
      strictReconfigCheck: 'false',
      forceNewCluster: 'yes',
    });
  });

  it.each([
    ['client-cert-allowed-cn', 'root', 'no URL in --listen-client-urls begins with https://'],
    ['peer-client-cert-file', '/tls/client.crt', 'raftchart uses the same certificate'],
    ['host-whitelist', 'kv.example', 'raftchart does not check the Host header'],
    ['discovery', 'https://discovery.example/1', 'List the initial voters with --initial-cluster.'],
    ['discovery-srv', 'example.com', 'List the initial voters with --initial-cluster.'],
    ['proxy', 'on', 'raftchart is a server and not a proxy'],
    ['unsafe-no-fsync', 'true', 'acknowledged writes would be lost in a power failure'],
  ])('--%s %s is rejected, because ignoring it would be less safe', (flag, value, words) => {
    expect(() => settingsFrom({ [flag]: value })).toThrow(`Cannot use --${flag}: `);
    expect(() => settingsFrom({ [flag]: value })).toThrow(words);
  });

  it.each([
    ['cert-file', ''],
    ['client-cert-auth', 'false'],
    ['tls-min-version', 'TLS1.2'],
    ['auth-token', 'simple'],
    ['host-whitelist', '*'],
    ['proxy', 'off'],
    ['force-new-cluster', 'false'],
    ['log-outputs', 'default'],
    ['wal-dir', ''],
    ['cors', ''],
    ['listen-metrics-urls', ''],
    ['log-level', 'panic'],
  ])('--%s "%s" requests nothing, and gives no message', (flag, value) => {
    expect(notesFrom({ [flag]: value })).toEqual([]);
  });

  it('of the installed etcd is accepted with its default value, without a warning', (context) => {
    requireProgram(context, 'etcd');
    const { stdout, stderr } = spawnSync('/usr/bin/env', ['etcd', '--help'], { encoding: 'utf8' });
    const listed = [...`${stdout}${stderr}`.matchAll(/^ {2}--([\w-]+) '?([^'\n]*)'?$/gm)];
    const initial = (text: string) =>
      text.replace(/^\$\{name\}/, 'default').replace('math.MaxUint32', '4294967295');
    const flags = Object.fromEntries(listed.map(([, name = '', text = '']) => [name, initial(text)]));

    expect(flags).toHaveProperty('listen-client-urls');
    expect(settingsFrom(flags).notes.filter(({ level }) => level === 'warn')).toEqual([]);
    expect(optionsIn(...Object.entries(flags).map(([name, text]) => `-${name}=${text}`))).toBeDefined();
  });

  it('of etcd is listed in the manual', () => {
    const page = readFileSync('docs/server/configuration.md', 'utf8');
    const words = { noEffect: 'no effect', missing: 'no effect, with a warning', refused: 'refused' };

    for (const { fate, reason, flags } of etcdFlagGroups)
      expect(page).toContain(
        `| ${flags.map((flag) => `\`${flag}\``).join(' ')} | ${words[fate]} | ${reason} |`,
      );
    for (const name of settingNames) expect(page).toContain(`\`${name}\``);
    expect(new Set([...etcdFlagNames, ...settingNames]).size).toBe(
      etcdFlagNames.length + settingNames.length,
    );
  });
});

describe('an etcd configuration file', () => {
  it('has keys without values, lists, and sections for TLS', () => {
    const settings = settingsInFile(`
name: 'default'
data-dir:
cors:
initial-cluster:
listen-client-urls: http://localhost:2379
listen-peer-urls: http://localhost:2380
initial-advertise-peer-urls: http://localhost:2380
client-transport-security:
  cert-file:
  client-cert-auth: false
peer-transport-security:
  auto-tls: false
  allowed-cn:
log-outputs: [stderr]
cipher-suites: [
  TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256,
]
auto-compaction-mode: periodic
auto-compaction-retention: "1"
`);

    expect(settings).toMatchObject({ name: 'default', dataDir: 'default.raftchart', corsOrigins: [] });
    expect(settings.autoCompaction).toEqual({ mode: 'periodic', retentionMs: 3_600_000 });
  });

  it('names certificates for clients and for peers', () => {
    const settings = settingsInFile(`
listen-client-urls: https://localhost:2379
listen-peer-urls: https://localhost:2380
client-transport-security:
  cert-file: server.crt
  key-file: server.key
  client-cert-auth: true
  trusted-ca-file: ca.crt
peer-transport-security:
  auto-tls: true
`);

    expect(settings.clientTls).toEqual({
      certFile: 'server.crt',
      keyFile: 'server.key',
      trustedCaFile: 'ca.crt',
    });
    expect(settings.peerTls).toEqual({ selfSigned: true });
  });
});

describe('the space quota', () => {
  it.each([
    ['0', 2_147_483_648],
    ['8589934592', 8_589_934_592],
    ['-1', null],
  ])('--quota-backend-bytes %s is %d bytes', (text, bytes) => {
    expect(settingsFrom({ 'quota-backend-bytes': text }).quotaBytes).toBe(bytes);
  });

  it.each([
    ['periodic', '0', null],
    ['periodic', '12', { mode: 'periodic', retentionMs: 43_200_000 }],
    ['periodic', '1h30m', { mode: 'periodic', retentionMs: 5_400_000 }],
    ['periodic', '0.5s', { mode: 'periodic', retentionMs: 500 }],
    ['revision', '0', null],
    ['revision', '10000', { mode: 'revision', retainedRevisions: 10_000 }],
  ])('is limited by %s %s', (mode, retention, expected) => {
    const flags = { 'auto-compaction-mode': mode, 'auto-compaction-retention': retention };

    expect(settingsFrom(flags).autoCompaction).toEqual(expected);
  });

  it.each([
    [{ 'auto-compaction-retention': 'soon' }, '"soon" is not a duration. Use a value like 30m'],
    [{ 'auto-compaction-retention': '-1' }, '"-1" is not a duration.'],
    [
      { 'auto-compaction-mode': 'revision', 'auto-compaction-retention': '5m' },
      'is not a number of revisions',
    ],
    [{ 'quota-backend-bytes': '2GB' }, '"2GB" is not a whole number of bytes'],
  ])('is not %j', (flags, words) => {
    expect(() => settingsFrom(flags)).toThrow(words);
  });
});

describe('timers', () => {
  it.each([
    ['2h', 7_200_000],
    ['7200000000000', 7_200_000],
    ['0', 2_147_483_647],
    ['0s', 2_147_483_647],
  ])('--grpc-keepalive-interval %s is %d ms', (text, intervalMs) => {
    expect(settingsFrom({ 'grpc-keepalive-interval': text }).keepAlive).toEqual({
      intervalMs,
      timeoutMs: 20_000,
    });
  });

  it.each([
    ['1m', 60_000],
    ['1ms', 100],
    ['0', 600_000],
  ])('--experimental-watch-progress-notify-interval %s is %d ms', (text, watchProgressMs) => {
    const flag = { 'experimental-watch-progress-notify-interval': text };

    expect(settingsFrom(flag)).toMatchObject({ watchProgressMs });
  });

  it('a slow heartbeat without an election timeout raises the election timeout', () => {
    expect(settingsFrom({ 'heartbeat-interval': '100' }).electionTimeoutMs).toBe(800);
    expect(settingsFrom({ 'heartbeat-interval': '10' }).electionTimeoutMs).toBe(400);
    expect(settingsFrom({ 'heartbeat-interval': '100', 'election-timeout': '1000' })).toMatchObject({
      electionTimeoutMs: 1000,
      heartbeatIntervalMs: 100,
    });
  });

  it.each([
    [{}, 400, 80],
    [{ 'election-timeout': '250' }, 250, 50],
    [{ 'election-timeout': '399' }, 399, 79],
    [{ 'election-timeout': '5000' }, 5000, 100],
  ])('the default heartbeat fits the timeout: %o', (flags, electionTimeoutMs, heartbeatIntervalMs) => {
    expect(settingsFrom(flags)).toMatchObject({ electionTimeoutMs, heartbeatIntervalMs });
  });
});

describe('addresses', () => {
  it('are compared as hosts, not as strings', () => {
    const same = (listed: string, advertised: string) =>
      settingsFrom({
        name: 'n1',
        'initial-cluster': `n1=${listed}`,
        'initial-advertise-peer-urls': advertised,
      });

    expect(() => same('http://KV.example:2380', 'http://kv.example.:2380')).not.toThrow();
    expect(() => same('http://[::1]:2380', 'http://[0:0:0:0:0:0:0:1]:2380')).not.toThrow();
    expect(() => same('http://localhost:2380', 'http://127.0.0.1:2380')).not.toThrow();
    expect(() => settingsFrom({ 'initial-cluster': 'a=http://KV:1,b=http://kv:1' })).toThrow(
      'to both a and b',
    );
    expect(() => same('http://10.0.0.1:2380', 'http://10.0.0.2:2380')).toThrow('Make them the same');
    expect(() => same('http://localhost:2380', 'http://127.0.0.1:2381')).toThrow('Make them the same');
  });

  it('of other servers can be reached from a server without peers', () => {
    const own = (url: string) => settingsFrom({ 'listen-peer-urls': url }).ownAddress;

    expect(own('http://10.0.0.1:2480')).toEqual({ host: '10.0.0.1', port: 2480 });
    expect(own('http://0.0.0.0:2480')).toEqual({ host: '127.0.0.1', port: 2480 });
  });

  it.each([
    ['http://localhost:2380,http://10.0.0.1:2380', 'http://kv:2380', 'http://localhost:2380'],
    ['http://10.0.1.1:2380,http://10.0.0.1:2380', 'http://10.0.0.1:2380', 'http://10.0.1.1:2380'],
  ])('%s for peers are reduced to the one that receives %s, with a warning', (urls, own, unused) => {
    const { listenPeers, notes } = settingsFrom({
      'listen-peer-urls': urls,
      'initial-advertise-peer-urls': own,
    });

    expect(listenPeers).toEqual({ host: '10.0.0.1', port: 2380 });
    expect(notes).toEqual([
      { level: 'warn', text: expect.stringContaining(`${unused} in --listen-peer-urls`) },
    ]);
  });

  it('that are wildcards are not advertised to peers', () => {
    const flags = { name: 'n1', 'initial-cluster': 'n1=http://0.0.0.0:2380' };

    expect(notesFrom(flags)).toEqual([
      expect.stringContaining('cannot connect to http://0.0.0.0:2380. Write'),
    ]);
  });

  it('for clients are never 0.0.0.0 or [::]', () => {
    const listened = ['http://0.0.0.0:2379', 'http://[::]:2379', 'http://kv:1'];

    expect(reachableUrls(listened, { host: '10.0.0.1', port: 2380 })).toEqual([
      'http://10.0.0.1:2379',
      'http://kv:1',
    ]);
    expect(reachableUrls(['http://0.0.0.0:2379'], { host: '127.0.0.1', port: 2380 })[0]).toMatch(
      /^http:\/\/(?!0\.0\.0\.0)[\d.]+:2379$/,
    );
  });
});

describe('an etcd data directory', () => {
  it('is rejected, with instructions for converting it', () => {
    const dataDir = newDirectory();
    mkdirSync(join(dataDir, 'member/wal'), { recursive: true });

    expect(() => throwIfEtcdData(dataDir)).toThrow(
      'raftchart snapshot restore FILE --data-dir NEW_DIRECTORY',
    );
  });

  it('is not confused with a raftchart directory or an empty one', () => {
    const dataDir = newDirectory();
    expect(() => throwIfEtcdData(dataDir)).not.toThrow();
    writeFileSync(join(dataDir, 'member'), '');

    expect(() => throwIfEtcdData(dataDir)).not.toThrow();
  });

  it('is rejected inside a raftchart directory, which may lack its writes', () => {
    const dataDir = newDirectory();
    mkdirSync(join(dataDir, 'member'));
    writeFileSync(join(dataDir, 'identity.json'), '{}');

    expect(() => throwIfEtcdData(dataDir)).toThrow(/etcd has run there too.*move .*member/s);
  });

  it('at the default path is not replaced by an empty store beside it', () => {
    const name = join(newDirectory(), 'n1');
    mkdirSync(join(`${name}.etcd`, 'member'), { recursive: true });

    expect(() => throwIfReplacingEtcd(name, `${name}.raftchart`)).toThrow(`--data-dir ${name}.raftchart`);
    expect(() => throwIfReplacingEtcd(name, '/elsewhere')).not.toThrow();
    expect(existsSync(`${name}.raftchart`)).toBe(false);
  });
});
