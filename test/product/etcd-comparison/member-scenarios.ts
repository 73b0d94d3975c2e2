/** Clusters: bootstrap, changes of the members, and the loss of a quorum. */

import { rmSync } from 'node:fs';
import { AlarmRequest_AlarmAction, AlarmType } from '../../../runtime/server/api/protocol/rpc_pb.ts';
import { WatchClient } from '../../runtime/server/api/watch-client.ts';
import {
  bytes,
  errorText,
  normalized,
  outcome,
  resultOrWaits,
  retried,
  until,
  WAITS,
} from './observations.ts';
import { memberList, type Scenario, transcript } from './scenario.ts';
import type { Server } from './server.ts';
import { byRole, loseQuorum, type System, withoutQuorum } from './system.ts';

const key = bytes('k');
const started = (...names: string[]) =>
  names.map((name) => `ID, started, ${name}, http://HOST, http://HOST, false`);
const read = (server: Server) => retried(() => server.etcdctl('get k --print-value-only'));
const write = (server: Server) => retried(() => server.etcdctl('put k v'));
const hexId = async (server: Server) => (await server.id()).toString(16);

/** The member list, once every member has published its URLs and is a voter. */
const settledList = (server: Server) =>
  until('all members have started', async () => {
    const lines = await memberList(server);
    return lines.every((line) => line.endsWith('HOST, http://HOST, false')) && lines;
  });

async function addMember(system: System) {
  const first = await system.single({ 'initial-cluster-token': 'etcd-cluster-1' });
  await write(first);
  const second = await system.join(first, 'n2');
  const members = await settledList(first);
  await second.stop('SIGTERM');
  // The variables are needed only for the first start.
  second.flags = { ...second.flags, name: 'n2' };
  await second.start().serves();
  return { members, value: await read(second) };
}

/** The fields of Status that are 0. Clients compute with them: etcdctl 3.6 divides by `dbSize`. */
async function zerosInStatus({ api }: Server): Promise<string[]> {
  const { header, dbSize, dbSizeInUse, raftTerm, raftIndex, raftAppliedIndex } = await api.maintenance.status(
    {},
  );
  const numbers = {
    ...header,
    headerTerm: header?.raftTerm,
    dbSize,
    dbSizeInUse,
    raftTerm,
    raftIndex,
    raftAppliedIndex,
  };
  return Object.entries(numbers).flatMap(([name, value]) => (value === 0n ? [name] : []));
}

/** For the system tier: the differences without a quorum or with an alarm, and a member that joins. */
export const SAMPLE = [
  'Restart without a quorum',
  'Transaction with only comparisons',
  'Call without a quorum',
  'New watch that requires a leader, while there is none',
  'CORRUPT alarm',
  'Learner',
];

export const memberScenarios: readonly Scenario[] = [
  {
    title: 'three servers bootstrap a cluster, move the leader, and restart one by one',
    both: { members: started('n1', 'n2', 'n3'), values: ['v\n', 'v\n', 'v\n'], clusterIdCount: 1 },
    async observe(system) {
      const servers = await system.cluster(3, {
        'initial-cluster-token': 'etcd-cluster-1',
        'initial-cluster-state': 'new',
      });
      await write(servers[0]);
      const members = await settledList(servers[0]);
      const moved = await retried(async () => {
        const [leader, follower] = await byRole(servers);
        return normalized(await leader.etcdctl(`move-leader ${await hexId(follower)}`));
      });
      for (const server of servers) {
        await server.stop('SIGTERM');
        await server.start().serves();
      }
      const statuses = await Promise.all(servers.map(({ api }) => api.maintenance.status({})));
      const clusterIdCount = new Set(statuses.map(({ header }) => header?.clusterId)).size;
      return { members, moved, clusterIdCount, values: await Promise.all(servers.map(read)) };
    },
  },
  {
    title: 'a failed member is removed and replaced',
    both: { members: started('n1', 'n2', 'n4'), value: 'v\n', removedMember: 'exits' },
    async observe(system) {
      const [first, , failed] = await system.cluster(3);
      await write(first);
      const id = await hexId(failed);
      await failed.stop();
      // etcd would send the removal to a dead leader, and wait for it without a time limit.
      await write(first);
      const removed = normalized(await retried(() => first.etcdctl(`member remove ${id}`)));
      const errors = await transcript(first, [
        'member remove 1234',
        'member promote 1234',
        'member update 1234 --peer-urls=http://127.0.0.1:1',
      ]);
      const replacement = await system.join(first, 'n4');
      const members = await settledList(first);
      return {
        removed,
        ...errors,
        members,
        value: await read(replacement),
        removedMember: await failed.tryStart(),
      };
    },
  },
  {
    title: 'a member joins with the settings that etcdctl prints, although the cluster has its own token',
    both: { members: started('n1', 'n2'), value: 'v\n' },
    observe: addMember,
  },
  {
    title: 'a member gets a new peer URL',
    both: { isListed: true, value: 'v\n' },
    async observe(system) {
      const [server, { peerUrl }] = [await system.single(), await system.server('n1')];
      await write(server);
      const printed = await server.etcdctl(`member update ${await hexId(server)} --peer-urls=${peerUrl}`);
      await server.stop('SIGTERM');
      const urls = { 'listen-peer-urls': peerUrl, 'initial-advertise-peer-urls': peerUrl };
      server.flags = { ...server.flags, ...urls, 'initial-cluster': `n1=${peerUrl}` };
      await server.start().serves();
      const isListed = (await server.etcdctl('member list')).includes(peerUrl);
      return { printed: normalized(printed), isListed, value: await read(server) };
    },
  },
  {
    title: 'a member that has lost its data cannot start again',
    both: { start: 'exits' },
    async observe(system) {
      const [first, , lost] = await system.cluster(3);
      await write(lost);
      await settledList(first);
      await lost.stop();
      rmSync(lost.dataDir, { recursive: true });
      return { start: await lost.tryStart() };
    },
  },
  {
    title: '--force-new-cluster makes a survivor the only member',
    both: { members: started('n1'), value: 'v\n' },
    async observe(system) {
      const servers = await system.cluster(2);
      await write(servers[0]);
      const survivor = await loseQuorum(servers);
      await survivor.stop('SIGTERM');
      survivor.flags = { ...survivor.flags, 'force-new-cluster': 'true' };
      await survivor.start().serves();
      return { value: await read(survivor), members: await settledList(survivor) };
    },
  },
  {
    title: 'no number in Status is 0, in a new cluster, after a restart or without a quorum',
    both: { whenNew: [], afterRestart: [], withoutQuorum: [] },
    async observe(system) {
      const servers = await system.cluster(2);
      const [server] = servers;
      const whenNew = await zerosInStatus(server);
      await server.stop('SIGTERM');
      const afterRestart = await zerosInStatus(await server.start().serves('/version'));
      return { whenNew, afterRestart, withoutQuorum: await zerosInStatus(await loseQuorum(servers)) };
    },
  },
  {
    title: 'New cluster, of which only a majority has started',
    claims: {
      'Waits for all initial voters.': { write: 'Unavailable: etcdserver: no leader' },
      'Serves.': { write: 'ok' },
    },
    async observe(system, claimed) {
      const [first, second] = await system.plan(3);
      const page = claimed.write === 'ok' ? undefined : '/version';
      await Promise.all([first, second].map((server) => server.start().serves(page)));
      return { write: await outcome(first.api.kv.put({ key })) };
    },
  },
  {
    title: 'Restart without a quorum',
    claims: {
      'Status and `/version` respond. Reads fail, even serializable ones, which could lack acknowledged writes.':
        {
          version: 'ok',
          zerosInStatus: '',
          read: 'Unavailable: etcdserver: no leader',
        },
      'Every connection waits.': { version: WAITS, zerosInStatus: WAITS, read: WAITS },
    },
    async observe(system, claimed) {
      const [server, other] = await system.cluster(2);
      await write(server);
      await other.stop();
      await server.stop();
      server.start();
      const version = await until('the port is open', async () => {
        const result = await resultOrWaits(outcome(server.get('/version')), claimed.version);
        return !result.includes('ECONNREFUSED') && result;
      });
      const [zeros, read] = await Promise.all([
        resultOrWaits(zerosInStatus(server).then(String, errorText), claimed.zerosInStatus),
        resultOrWaits(outcome(server.api.kv.range({ key, serializable: true })), claimed.read),
      ]);
      return { version, zerosInStatus: zeros, read };
    },
  },
  {
    title: 'Transaction with only comparisons',
    claims: {
      'Linearizable.': { comparison: 'Unavailable: etcdserver: no leader' },
      'May be stale on a partitioned server.': { comparison: 'ok' },
    },
    both: { serializableRead: 'ok' },
    async observe(system) {
      const { kv } = (await system.shared(withoutQuorum)).api;
      return {
        comparison: await outcome(kv.txn({ compare: [{ key }] })),
        serializableRead: await outcome(kv.range({ key, serializable: true })),
      };
    },
  },
  {
    title: 'Call without a quorum',
    claims: {
      'Fails with `no leader`.': {
        put: 'Unavailable: etcdserver: no leader',
        range: 'Unavailable: etcdserver: no leader',
      },
      'A write fails with `context deadline exceeded`, a read with `request timed out`.': {
        put: 'DeadlineExceeded: context deadline exceeded',
        range: 'Unavailable: etcdserver: request timed out',
      },
    },
    async observe(system) {
      const server = await system.shared(withoutQuorum);
      const { kv } = server.api;
      const [put, range, requiringLeader, health] = await Promise.all([
        outcome(kv.put({ key })),
        outcome(kv.range({ key })),
        outcome(kv.put({ key }, { headers: { hasleader: 'true' } })),
        server.get('/health'),
      ]);
      return { put, range, requiringLeader, health };
    },
  },
  {
    title: 'New watch that requires a leader, while there is none',
    claims: {
      'Waits for three election timeouts before it fails.': { failsAtOnce: false },
      'Fails at once.': { failsAtOnce: true },
    },
    both: { error: 'Unavailable: etcdserver: no leader' },
    async observe(system, claimed) {
      const { url } = await system.shared(withoutQuorum);
      // A busy machine can delay an attempt, but never shorten one.
      for (let attempt = 1; ; attempt++) {
        const startMs = performance.now();
        const watch = new WatchClient(url, { hasleader: 'true' });
        watch.create({ key: 'k' });
        const error = await outcome(watch.events(1));
        const failsAtOnce = performance.now() - startMs < 2000;
        if (failsAtOnce || !claimed.failsAtOnce || attempt === 20) return { error, failsAtOnce };
      }
    },
  },
  {
    title: 'Learner',
    claims: {
      'Serves all requests.': { put: 'ok', range: 'ok' },
      'Serves only Status and serializable ranges.': {
        put: 'Unavailable: etcdserver: rpc not supported for learner',
        range: 'Unavailable: etcdserver: rpc not supported for learner',
      },
    },
    both: { isLearner: true, serializableRange: 'ok', members: started('n1', 'n2') },
    async observe(system) {
      const first = await system.single();
      const learner = await system.join(first, 'n2', '--learner');
      const { kv, maintenance } = learner.api;
      const seen = {
        put: await outcome(retried(() => kv.put({ key }))),
        range: await outcome(retried(() => kv.range({ key }))),
        serializableRange: await outcome(retried(() => kv.range({ key, serializable: true }))),
        isLearner: (await maintenance.status({})).isLearner,
        secondLearner: await outcome(
          retried(() => first.etcdctl('member add n3 --learner --peer-urls=http://127.0.0.1:1')),
        ),
      };
      const id = await hexId(learner);
      const promoted = normalized(await retried(() => first.etcdctl(`member promote ${id}`)));
      return { ...seen, promoted, members: await settledList(first) };
    },
  },
  {
    title: 'New voter that has not started',
    claims: {
      'Is a learner until it has caught up, so a cluster of one stays available.': {
        isLearner: true,
        put: 'ok',
      },
      'Counts for the quorum at once.': { isLearner: false, put: WAITS },
    },
    async observe(system, claimed) {
      const [{ api }, absent] = [await system.single(), await system.server('n2')];
      const { member } = await api.cluster.memberAdd({ peerURLs: [absent.peerUrl] });
      return {
        isLearner: member?.isLearner,
        put: await resultOrWaits(outcome(api.kv.put({ key })), claimed.put),
      };
    },
  },
  {
    title: 'Health check for membership changes',
    claims: {
      'Voters must be connected now.': { firstAttempt: 'ok' },
      'They must have been connected for the last five seconds.': { tookFiveSeconds: true },
    },
    async observe(system) {
      const absent = await system.server('n3');
      const startMs = performance.now();
      const servers = await system.cluster(2);
      const [leader, follower] = await byRole(servers);
      await write(follower);
      const add = () => leader.api.cluster.memberAdd({ peerURLs: [absent.peerUrl], isLearner: true });
      const firstAttempt = await outcome(add());
      if (firstAttempt !== 'ok') await retried(add);
      return { firstAttempt, tookFiveSeconds: performance.now() - startMs >= 5000 };
    },
  },
  {
    title: 'CORRUPT alarm',
    claims: {
      'Only the server that it names is affected, and rejects reads.': {
        putOnOther: 'ok',
        rangeOnNamed:
          'Unavailable: raftchart: the data of this server differs from that of the others (alarm CORRUPT); use another one',
      },
      'The whole cluster rejects writes, and serves reads.': {
        putOnOther: 'DataLoss: etcdserver: corrupt cluster',
        rangeOnNamed: 'ok',
      },
    },
    async observe(system) {
      const [other, named] = await byRole(await system.cluster(2));
      const alarm = {
        action: AlarmRequest_AlarmAction.ACTIVATE,
        alarm: AlarmType.CORRUPT,
        memberID: await named.id(),
      };
      await retried(() => other.api.maintenance.alarm(alarm));
      return {
        putOnOther: await outcome(retried(() => other.api.kv.put({ key }))),
        rangeOnNamed: await outcome(retried(() => named.api.kv.range({ key }))),
      };
    },
  },
];
