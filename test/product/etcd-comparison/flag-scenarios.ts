/** Settings that unit files and charts for etcd have. */

import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { bytes, outcome, putOf, retried, times } from './observations.ts';
import { enableAuth, login, memberList, type Scenario } from './scenario.ts';
import { ETCDCTL, type Flags, run } from './server.ts';
import { type System, startAll } from './system.ts';

const key = bytes('app/a');

/** Runs a shell script where no other machine can reach it. Its processes end with it. */
const isolated = (script: string) => [
  'unshare',
  '--map-root-user',
  '--net',
  '--pid',
  '--mount-proc',
  '--fork',
  '--kill-child',
  'sh',
  '-c',
  `ip link set lo up && ip -6 address show lo | grep -q ::1 && { ${script}; }`,
  'sh',
];

async function startWith(system: System, flags: Flags) {
  const [server] = await system.plan(1, flags);
  const start = await server.tryStart();
  await server.stop();
  return start;
}

export const flagScenarios: readonly Scenario[] = [
  {
    title: 'settings come from a YAML file, or from variables',
    both: { fromFile: ['ID, started, n1, http://HOST, http://HOST, false'] },
    async observe(system) {
      const [[withFile], [withVariables]] = [await system.plan(1), await system.plan(1)];
      const file = join(system.directory, 'etcd.conf.yml');
      writeFileSync(
        file,
        Object.entries(withFile.flags)
          .map(([name, value]) => `${name}: ${value}\n`)
          .join(''),
      );
      const variables = Object.entries(withVariables.flags).map(([name, value]) => [
        `ETCD_${name.toUpperCase().replaceAll('-', '_')}`,
        value,
      ]);
      withFile.flags = { 'config-file': file };
      withVariables.flags = {};
      return {
        fromFile: await memberList(await withFile.start().serves()),
        fromVariables: await memberList(await withVariables.start(Object.fromEntries(variables)).serves()),
      };
    },
  },
  {
    title: 'a server that listens on 0.0.0.0 serves IPv6, too',
    both: { status: '200' },
    lacks() {
      const [program = '', ...words] = isolated('true');
      return spawnSync(program, words).status === 0 ? undefined : 'network namespaces with IPv6';
    },
    async observe(system) {
      const [server] = await system.plan(1);
      const { port } = new URL(server.url);
      server.flags = { ...server.flags, 'listen-client-urls': `http://0.0.0.0:${port}` };
      const overIPv4 = `"${ETCDCTL.join('" "')}" --endpoints=${server.url} get k`;
      const request = `fetch("http://[::1]:${port}/version").then(({ status }) => status, ({ cause }) => cause.code)`;
      const overIPv6 = `"${process.execPath}" -e '${request}.then(console.log)'`;
      const printed = await run([
        ...isolated(`"$@" >/dev/null 2>&1 & ${overIPv4} && ${overIPv6}`),
        ...server.commandLine,
      ]);
      return { status: printed.trim() };
    },
  },
  {
    title: '--max-txn-ops sets the number of operations in a transaction',
    both: { atLimit: 'ok', beyond: 'InvalidArgument: etcdserver: too many operations in txn request' },
    async observe(system) {
      const { kv } = (await system.single({ 'max-txn-ops': '1024' })).api;
      const txn = (count: number) => outcome(kv.txn({ success: times(count, (at) => putOf(`k${at}`)) }));
      return { atLimit: await txn(1024), beyond: await txn(1025) };
    },
  },
  {
    title: 'a request may have 1.5 MiB by default',
    both: { below: 'ok', above: 'InvalidArgument: etcdserver: request is too large' },
    async observe(system) {
      const { kv } = (await system.shared()).api;
      const put = (size: number) => outcome(kv.put({ key: bytes('limit'), value: Buffer.alloc(size) }));
      return { below: await put(1_572_000), above: await put(1_573_000) };
    },
  },
  {
    title: '--max-request-bytes lets values of up to 10 MiB reach another member, and a token may contain =',
    both: { storedBytes: 10_485_000, above: 'InvalidArgument: etcdserver: request is too large' },
    async observe(system) {
      const [first, second] = await system.cluster(2, {
        'max-request-bytes': '10485760',
        'initial-cluster-token': 'c2VjcmV0IQ==',
      });
      const put = (size: number) => retried(() => first.api.kv.put({ key, value: Buffer.alloc(size) }));
      await put(10_485_000);
      const { kvs } = await retried(() => second.api.kv.range({ key }));
      return { storedBytes: kvs[0]?.value.length, above: await outcome(put(10_486_000)) };
    },
  },
  {
    title: '--auth-token-ttl 0 selects the default',
    both: { put: 'ok' },
    async observe(system) {
      const server = await system.single({ 'auth-token-ttl': '0' });
      await enableAuth(server);
      return { put: await outcome(server.api.kv.put({ key }, await login(server, 'ann', 'secret'))) };
    },
  },
  {
    title: 'Several peer URLs for one member',
    claims: { 'One of them is used and listed.': { peerUrlCount: 1 }, 'All are.': { peerUrlCount: 2 } },
    both: { put: 'OK\n' },
    async observe(system) {
      const [first, second] = await system.plan(2);
      const { peerUrl } = await system.server('unused');
      const [urls, cluster] = [
        `${first.peerUrl},${peerUrl}`,
        `n1=${first.peerUrl},n1=${peerUrl},n2=${second.peerUrl}`,
      ];
      first.flags = {
        ...first.flags,
        'listen-peer-urls': urls,
        'initial-advertise-peer-urls': urls,
        'initial-cluster': cluster,
      };
      second.flags = { ...second.flags, 'initial-cluster': cluster };
      await startAll([first, second]);
      const { members } = await retried(() => second.api.cluster.memberList({}));
      const peerUrlCount = members.find(({ name }) => name === 'n1')?.peerURLs.length;
      return { put: await retried(() => second.etcdctl('put k v')), peerUrlCount };
    },
  },
  {
    title: 'Default election timeout',
    claims: {
      '400 ms, so the shortest lease has 1 second.': { TTL: 1n },
      '1,000 ms, so it has 2 seconds.': { TTL: 2n },
    },
    async observe(system) {
      const [server] = await system.plan(1);
      const { 'heartbeat-interval': _heartbeat, 'election-timeout': _election, ...others } = server.flags;
      server.flags = others;
      await server.start().serves();
      return { TTL: (await server.api.lease.leaseGrant({ TTL: 1n })).TTL };
    },
  },
  {
    title: '`--unsafe-no-fsync`, `--host-whitelist` and other refused flags',
    claims: {
      'The server does not start.': { starts: ['exits', 'exits'] },
      'Supported.': { starts: ['serves', 'serves'] },
    },
    async observe(system) {
      return {
        starts: [
          await startWith(system, { 'unsafe-no-fsync': 'true' }),
          await startWith(system, { 'host-whitelist': '127.0.0.1' }),
        ],
      };
    },
  },
];
