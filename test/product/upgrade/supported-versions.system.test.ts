import { expect, it } from 'vitest';
import { ClusterVersion, LATEST_CLUSTER_VERSION } from '../../../runtime/node/cluster/cluster-version.ts';
import { MachineVersions } from '../../../runtime/node/data-directory/versions/machine-versions.ts';
import { VirtualClock } from '../../../runtime/raft/clock/virtual-clock.ts';
import type { NodeStatus } from '../../../runtime/raft/node-status.ts';
import type { NodeId } from '../../../spec/vocabulary.ts';

interface Cluster {
  /** The responses of the other members; null means no response. */
  readonly others: Readonly<Record<string, number | null>>;
  readonly learners?: readonly string[];
  readonly leaderId?: string;
  readonly delayMs?: number;
}

/** The other members start this much later than n1. */
const JOINED_LATER_MS = 20_000;

/** The versions that n1, which supports version 4, raises the cluster to within `seconds`. */
async function raisedBy({ others, learners = [], leaderId = 'n1', delayMs = 0 }: Cluster, seconds = 10) {
  const raised: (readonly [version: number, supporters: readonly string[]])[] = [];
  const clock = new VirtualClock();
  const clusterVersion = new ClusterVersion();
  const voters = ['n1', ...Object.keys(others)].filter((id) => !learners.includes(id));
  const versions = new MachineVersions({
    supported: 4,
    delayMs,
    file: { noteStart: () => ({ forMs: 0, latestForMs: 0 }), hold: () => undefined, isHeld: false },
    clusterVersion,
    clock,
    ask: async (peer) => {
      const version = others[peer];
      if (version === null) throw new Error('no answer');
      const forMs = Math.max(0, clock.nowMs() - JOINED_LATER_MS);
      return Buffer.from(JSON.stringify({ supported: version, clusterVersion: 2, forMs }));
    },
  });
  versions.follow({
    status: () => {
      const configuration = { voters, oldVoters: [], learners, futureVoters: [], addresses: [] };
      const machineVersion = raised.at(-1)?.[0] ?? 1;
      return { id: 'n1', leaderId, machineVersion, configuration } as unknown as NodeStatus;
    },
    raiseMachineVersion: async (version: number, supporters: readonly NodeId[]) => {
      raised.push([version, supporters]);
    },
  });
  for (let second = 0; second < seconds; second += 1) {
    clock.advance(1000);
    await new Promise(setImmediate);
  }
  return { raised, clusterVersion: clusterVersion.current };
}

it('the leader raises the version to the lowest one that a member supports', async () => {
  expect(await raisedBy({ others: { n2: 3, n3: 5 } })).toEqual({
    raised: [[3, ['n1', 'n2', 'n3']]],
    clusterVersion: 2,
  });
});

it.each<[string, Cluster]>([
  ['a voter does not answer', { others: { n2: 4, n3: null } }],
  ['a learner does not answer', { others: { n2: 4, n3: null }, learners: ['n3'] }],
  ['a learner supports only the present version', { others: { n2: 4, n3: 1 }, learners: ['n3'] }],
  ['another server leads', { others: { n2: 4, n3: 4 }, leaderId: 'n2' }],
])('the version is unchanged while %s', async (_, cluster) => {
  expect(await raisedBy(cluster)).toEqual({ raised: [], clusterVersion: 1 });
});

it('with a delay, the version is raised once all members have supported it for that long', async () => {
  const cluster = { others: { n2: 4, n3: 4 }, delayMs: 30_000 };

  expect((await raisedBy(cluster, 49)).raised).toEqual([]);
  expect((await raisedBy(cluster, 52)).raised).toEqual([[4, ['n1', 'n2', 'n3']]]);
});

const current = { supported: 1, clusterVersion: 2, latestClusterVersion: 4, forMs: 0 };
const latest = { ...current, latestClusterVersion: 5, latestForMs: 0 };
const earlier = { supported: 1, clusterVersion: 2, forMs: 0 };

it.each([
  ['supports them', current, {}, 4],
  ['has an earlier build', earlier, {}, 1],
  ['has announced them, but was rolled back', earlier, { hasAnnounced: true }, 1],
  ['is silent', null, {}, 1],
  ['is silent, but has announced them', null, { hasAnnounced: true }, 4],
  ['has never run', null, { hasNeverRun: true }, 6],
  ['supports changes', latest, {}, 5],
  ['supports changes, but is on hold', { ...latest, isHeld: true }, {}, 4],
  ['starts just after it has missed the query', current, { hasNeverRun: true }, 4],
  ['starts with an earlier build just after it has missed the query', earlier, { hasNeverRun: true }, 1],
])('typed machines and the cluster version, if a peer %s', async (_, response, known, expected) => {
  let { hasAnnounced = false, hasNeverRun = false }: Record<string, boolean | undefined> = known;
  const clusterVersion = new ClusterVersion();
  const versions = new MachineVersions({
    supported: 1,
    delayMs: 0,
    file: { noteStart: () => ({ forMs: 0, latestForMs: 0 }), hold: () => undefined, isHeld: false },
    clusterVersion,
    clock: new VirtualClock(),
    hasNeverRun: () => hasNeverRun,
    ask: async () => {
      if (response !== null && !hasNeverRun) return Buffer.from(JSON.stringify(response));
      if (response !== null) hasNeverRun = false;
      throw new Error('The connection was refused.');
    },
  });

  const error = await versions
    .requireTypedMachines(['n2' as NodeId], () => hasAnnounced)
    .catch(({ name }) => name);

  expect(clusterVersion.current).toBe(expected);
  expect(error).toBe(expected > 1 ? undefined : 'UnsupportedVersionError');
});

const DELAY_MS = 30_000;
const waited = { ...latest, latestForMs: DELAY_MS };

it.each([
  ['has supported it for the delay', waited, 5],
  ['supports a still later one', { ...waited, latestClusterVersion: 9 }, 6],
  ['has supported it for less than the delay', { ...waited, latestForMs: DELAY_MS - 1 }, 1],
  ['is still replaying its log', { ...waited, latestForMs: undefined }, 1],
  ['is on hold', { ...waited, isHeld: true }, 1],
  ['has the previous release', current, 1],
  ['is silent', null, 1],
])(
  'the cluster version rises by itself, after the delay, or not, if a peer %s',
  async (_, response, expected) => {
    const clock = new VirtualClock();
    const clusterVersion = new ClusterVersion();
    const versions = new MachineVersions({
      supported: 1,
      delayMs: DELAY_MS,
      file: { noteStart: () => ({ forMs: 0, latestForMs: 0 }), hold: () => undefined, isHeld: false },
      clusterVersion,
      clock,
      peersToPoll: () => ['n2' as NodeId],
      ask: async () => Buffer.from(JSON.stringify(response)),
    });
    const versionAfter = async (ms: number) => {
      clock.advance(ms);
      await new Promise(setImmediate);
      return clusterVersion.current;
    };

    await versions.followBuilds();

    expect([await versionAfter(DELAY_MS - 1), await versionAfter(1)]).toEqual([1, expected]);
  },
);

const founder = { ...latest, foundedWith: 5, latestForMs: 2e12 };
const upgraded = { ...latest, foundedWith: 1 };
const joiner = { ...latest, foundedWith: null };

/** A server that has just joined, with a delay, and the responses of its peers; null means no response. */
function joinerAmong(responses: readonly (object | null)[]) {
  const clusterVersion = new ClusterVersion();
  const peers = responses.map((_, at) => String(at) as NodeId);
  const versions = new MachineVersions({
    supported: 1,
    delayMs: DELAY_MS,
    hasJoined: true,
    file: { noteStart: () => ({ forMs: 0, latestForMs: 0 }), hold: () => undefined, isHeld: false },
    clusterVersion,
    clock: new VirtualClock(),
    peersToPoll: () => peers,
    ask: async (peer) => Buffer.from(JSON.stringify(responses[Number(peer)])),
  });
  versions.open();
  return { versions, clusterVersion, peers };
}

it.each([
  ['a founder of a new cluster responds', [founder, null], 5],
  ['a founder that runs commit fae4b2ef responds', [{ ...founder, foundedWith: undefined }, null], 5],
  ['a founder was upgraded', [founder, upgraded], 4],
  ['a founder was upgraded to commit fae4b2ef', [founder, latest], 4],
  ['no founder responds', [joiner, null], 1],
  ['only half of the members respond', [founder, null, null], 1],
])('the first typed command of a member that has joined, if %s', async (_, responses, expected) => {
  const { versions, clusterVersion, peers } = joinerAmong(responses);

  const error = await versions.requireTypedMachines(peers, () => true).catch(({ name }) => name);

  expect(clusterVersion.current).toBe(expected);
  expect(error).toBe(expected > 1 ? undefined : 'UnsupportedVersionError');
});

it.each([
  ['do not delay a new cluster', [{ ...founder, foundedWith: LATEST_CLUSTER_VERSION }, joiner], 5],
  ['delay one that was upgraded', [founder, { ...upgraded, latestForMs: DELAY_MS }], 1],
  ['delay one without founders', [joiner, joiner], 1],
  ['are waited for while they are silent', [founder, null], 1],
])('members that have joined %s', async (_, responses, expected) => {
  const { versions, clusterVersion } = joinerAmong(responses);

  await versions.followBuilds();

  expect(clusterVersion.current).toBe(expected);
});
