/** Leases, locks and elections. The pauses in this file are the faults under test. */

import { setTimeout as pause } from 'node:timers/promises';
import { bytes, outcome, resultOrWaits, retried, until, WAITS } from './observations.ts';
import type { Scenario } from './scenario.ts';
import type { Server } from './server.ts';
import { byRole, type Servers, withoutQuorum } from './system.ts';

const LONG_TTL = 9000n;
const NOT_FOUND = 'Unknown: etcdserver: requested lease not found';

const grant = async ({ api }: Server, TTL = LONG_TTL) =>
  (await retried(() => api.lease.leaseGrant({ TTL }))).ID;
const timeToLive = ({ api }: Server, ID: bigint) => retried(() => api.lease.leaseTimeToLive({ ID }));

/** The keys of the callers that hold a lock or wait for it. */
async function callersOf({ api }: Server, name: string) {
  return (await retried(() => api.kv.range({ key: bytes(`${name}/`), rangeEnd: bytes(`${name}0`) }))).kvs;
}

const hasCallers = (server: Server, name: string, count: number) =>
  until(`${name} has ${count} keys`, async () => (await callersOf(server, name)).length === count);

const ACQUIRE = {
  lock: ({ api }: Server, name: string, lease: bigint, signal?: AbortSignal) =>
    api.lock.lock({ name: bytes(name), lease }, signal && { signal }),
  campaign: ({ api }: Server, name: string, lease: bigint, signal?: AbortSignal) =>
    api.election.campaign({ name: bytes(name), lease }, signal && { signal }),
};

/** Cancels a Lock call whose write is committed only after the server has stopped waiting for it. */
async function cancelWithoutQuorum(servers: Servers<2>, name: string): Promise<void> {
  const lease = await grant(servers[0]);
  const [leader, follower] = await byRole(servers);
  const put = () => leader.api.kv.put({ key: bytes('k') });
  follower.process.signal('SIGSTOP');
  await outcome(ACQUIRE.lock(leader, name, lease, AbortSignal.timeout(500)));
  // This call lasts as long as the server waits for a write.
  await outcome(put());
  await pause(2000);
  follower.process.signal('SIGCONT');
  await retried(put);
}

export const leaseScenarios: readonly Scenario[] = [
  {
    title: 'a lease expires although the leader stalls now and then',
    both: { hasExpired: true },
    async observe(system) {
      const server = await system.single();
      const lease = await grant(server, 2n);
      for (let round = 0; round < 30; round++) {
        await pause(800);
        if ((await timeToLive(server, lease)).grantedTTL === 0n) return { hasExpired: true };
        server.process.signal('SIGSTOP');
        await pause(1300);
        server.process.signal('SIGCONT');
      }
      return { hasExpired: false };
    },
  },
  {
    title: 'Lease during repeated elections',
    claims: {
      'Expires.': { hasExpired: true },
      'Each new leader restarts the TTL.': { isAlwaysRestarted: true },
    },
    async observe(system, claimed) {
      const servers = await system.cluster(2);
      const lease = await grant(servers[0], 6n);
      let isAlwaysRestarted = true;
      for (let round = 0; round < (claimed.hasExpired ? 60 : 4); round++) {
        await pause(1000);
        const startMs = performance.now();
        await retried(async () => {
          const [leader, follower] = await byRole(servers);
          await leader.api.maintenance.moveLeader({ targetID: await follower.id() });
        });
        const { TTL, grantedTTL } = await timeToLive(servers[0], lease);
        if (grantedTTL === 0n) return { hasExpired: true, isAlwaysRestarted };
        // The TTL is rounded down.
        isAlwaysRestarted &&= Number(TTL) + 1 >= 6 - (performance.now() - startMs) / 1000;
      }
      return { hasExpired: false, isAlwaysRestarted };
    },
  },
  {
    title: 'Keepalive during a stall of the leader that outlasts the TTL',
    claims: { 'Succeeds: the stall does not count.': { TTL: '3' }, 'Fails.': { TTL: undefined } },
    async observe(system) {
      const server = await system.single();
      const ID = await until('the server stalls while the lease is young', async () => {
        server.process.signal('SIGCONT');
        const startMs = performance.now();
        const lease = await grant(server, 3n);
        server.process.signal('SIGSTOP');
        return performance.now() - startMs < 1000 && lease;
      });
      await pause(3500);
      const keepAlive = server.post('lease/keepalive', { ID: String(ID) });
      await pause(500);
      server.process.signal('SIGCONT');
      return { TTL: ((await keepAlive).body.result as { TTL?: string }).TTL };
    },
  },
  {
    title: 'LeaseLeases',
    claims: { 'Ordered by ID.': { ids: [1n, 2n, 3n] }, 'Ordered by expiry.': { ids: [2n, 3n, 1n] } },
    async observe(system) {
      const { lease } = (await system.shared()).api;
      for (const [ID, TTL] of [
        [3n, 8000n],
        [1n, 9000n],
        [2n, 7000n],
      ] as const)
        await lease.leaseGrant({ ID, TTL });
      return {
        ids: (await lease.leaseLeases({})).leases.map(({ ID }) => ID).filter((id) => id > 0n && id <= 3n),
      };
    },
  },
  {
    title: 'a canceled Lock or Campaign leaves no key',
    both: { lock: 1, campaign: 1 },
    async observe(system) {
      const server = await system.shared();
      const keyCounts: Record<string, number> = {};
      for (const [call, acquire] of Object.entries(ACQUIRE)) {
        const name = `canceled-${call}`;
        await acquire(server, name, await grant(server));
        const caller = new AbortController();
        const waiting = outcome(acquire(server, name, await grant(server), caller.signal));
        await hasCallers(server, name, 2);
        caller.abort();
        await waiting;
        await hasCallers(server, name, 1);
        keyCounts[call] = (await callersOf(server, name)).length;
      }
      return keyCounts;
    },
  },
  {
    title: 'Lock that is canceled while the quorum is lost',
    claims: {
      'Leaves no key.': { nextLock: 'ok' },
      'Its key can stay until the lease ends.': { nextLock: WAITS },
    },
    async observe(system, claimed) {
      const servers = await system.cluster(2);
      // On a busy machine, the call may be canceled before the server has proposed anything.
      for (let attempt = 1; ; attempt++) {
        const name = `job-${attempt}`;
        await cancelWithoutQuorum(servers, name);
        const lease = await grant(servers[0]);
        const next = outcome(retried(() => ACQUIRE.lock(servers[0], name, lease)));
        const nextLock = await resultOrWaits(next, claimed.nextLock);
        if (nextLock === WAITS || claimed.nextLock !== WAITS || attempt === 5) return { nextLock };
      }
    },
  },
  {
    title: 'Second Lock or Campaign with the same lease',
    claims: {
      'Rewrites the key, so its version rises.': { lock: 2n, campaign: 2n },
      'Leaves the key as it is.': { lock: 1n, campaign: 1n },
    },
    async observe(system) {
      const server = await system.shared();
      const versions: Record<string, unknown> = {};
      for (const [call, acquire] of Object.entries(ACQUIRE)) {
        const [name, lease] = [`second-${call}`, await grant(server)];
        await acquire(server, name, lease);
        await acquire(server, name, lease);
        versions[call] = (await callersOf(server, name))[0]?.version;
      }
      return versions;
    },
  },
  {
    title: 'Lease lost during Lock or Campaign',
    claims: {
      'The call fails immediately.': { lock: [NOT_FOUND, NOT_FOUND], campaign: [NOT_FOUND, NOT_FOUND] },
      'It waits its turn, and Campaign then succeeds.': {
        lock: [WAITS, 'Unknown: mutex: session is expired'],
        campaign: [WAITS, 'ok'],
      },
    },
    async observe(system, claimed) {
      const server = await system.shared();
      const outcomes: Record<string, unknown> = {};
      for (const [call, acquire] of Object.entries(ACQUIRE)) {
        const [name, ofHolder, ofWaiter] = [`lost-${call}`, await grant(server), await grant(server)];
        await acquire(server, name, ofHolder);
        const waiting = outcome(acquire(server, name, ofWaiter));
        await hasCallers(server, name, 2);
        await server.api.lease.leaseRevoke({ ID: ofWaiter });
        const beforeRelease = await resultOrWaits(waiting, (claimed[call] as string[] | undefined)?.[0]);
        await server.api.lease.leaseRevoke({ ID: ofHolder });
        outcomes[call] = [beforeRelease, await waiting];
      }
      return outcomes;
    },
  },
  {
    title: 'Proclaim without a lease',
    claims: {
      "Keeps the leader's lease.": { grantedTTL: LONG_TTL },
      'Leadership ends after 60 seconds.': { grantedTTL: 60n },
    },
    async observe(system) {
      const server = await system.shared();
      const { leader } = await ACQUIRE.campaign(server, 'proclaimed', await grant(server));
      await server.api.election.proclaim({ leader: leader && { ...leader, lease: 0n }, value: bytes('v') });
      const [key] = await callersOf(server, 'proclaimed');
      return { grantedTTL: (await timeToLive(server, key?.lease ?? 0n)).grantedTTL };
    },
  },
  {
    title: 'Retriable Lock and Election errors',
    claims: {
      'Have the code `Unavailable`.': { isUnavailable: [true, true] },
      'Have another code.': { isUnavailable: [false, false] },
    },
    async observe(system) {
      const server = await system.shared(withoutQuorum);
      const errors = await Promise.all(
        Object.values(ACQUIRE).map((acquire) => outcome(acquire(server, 'job', 7n))),
      );
      return { isUnavailable: errors.map((error) => error.startsWith('Unavailable')) };
    },
  },
];
