/** When a build with the next cluster version raises it, on a virtual clock. */

import { beforeAll, expect, it } from 'vitest';
import type { NodeId } from '../../../generated/vocabulary.ts';
import {
  type ClusterVersion,
  FIRST_CLUSTER_VERSION as FIRST,
} from '../../../runtime/node/cluster/cluster-version.ts';
import type { MachineVersions } from '../../../runtime/node/data-directory/versions/machine-versions.ts';
import { systemEnvironment } from '../../../runtime/node/system/system-environment.ts';
import { VirtualClock } from '../../../runtime/raft/clock/virtual-clock.ts';
import { newDirectory } from '../../setup/new-directory.ts';
import { libraryWithNextVersion, NAMES, NEXT } from './edited-library.ts';
import { type Library, loadRelease } from './released-source.ts';

const DELAY_SECONDS = 100;

let earlier: Library;
let next: Library;
beforeAll(async () => {
  earlier = (await loadRelease()).library;
  const edited = await libraryWithNextVersion();
  next = edited.library;
  return edited.remove;
});

/** Members of an existing cluster, with real files. Each polls the others, as hosts do. */
class Cluster {
  readonly #clock = new VirtualClock();
  readonly #directories = new Map(NAMES.map((id) => [id, newDirectory()]));
  readonly #running = new Map<string, MachineVersions>();
  readonly #versions: ClusterVersion[] = [];

  /** Starts a member, or restarts it. */
  start(id: string, build: Library, hasReplayed = () => true): MachineVersions {
    this.stop(id);
    const clock = { ...systemEnvironment.clock, unixMs: () => Date.UTC(2027, 0) + this.#clock.nowMs() };
    const clusterVersion = new build.ClusterVersion();
    clusterVersion.raise(FIRST);
    const member = new build.MachineVersions({
      supported: 1,
      delayMs: 1000 * DELAY_SECONDS,
      clock: this.#clock,
      clusterVersion,
      hasReplayed,
      file: new build.VersionFile({ ...systemEnvironment, clock }, `${this.#directories.get(id)}`, false),
      peersToPoll: () => NAMES.filter((name) => name !== id) as NodeId[],
      ask: async (peer, query) => (await this.#running.get(peer)?.answer(query)) ?? Promise.reject(),
    });
    member.open();
    this.#running.set(id, member);
    this.#versions.push(clusterVersion);
    void member.followBuilds();
    return member;
  }

  stop(id: string): void {
    this.#running.get(id)?.close();
    this.#running.delete(id);
  }

  /** The highest version that any member has had by then. */
  async versionAfter(seconds: number): Promise<number> {
    for (let second = 0; second < seconds; second += 1) {
      this.#clock.advance(1000);
      await new Promise(setImmediate);
    }
    return Math.max(...this.#versions.map(({ current }) => current));
  }
}

function upgradedBut(last: string): Cluster {
  const cluster = new Cluster();
  for (const id of NAMES) cluster.start(id, id === last ? earlier : next);
  return cluster;
}

it('the delay begins with the upgrade of the last member, and a restart does not prolong it', async () => {
  const cluster = upgradedBut('n3');
  expect(await cluster.versionAfter(2 * DELAY_SECONDS)).toBe(FIRST);

  cluster.start('n3', next);
  expect(await cluster.versionAfter(DELAY_SECONDS - 2)).toBe(FIRST);
  cluster.start('n3', next);

  expect(await cluster.versionAfter(4)).toBe(NEXT);
});

it('a rollback starts the delay anew', async () => {
  const cluster = upgradedBut('n3');
  cluster.start('n3', next);
  await cluster.versionAfter(DELAY_SECONDS - 2);

  cluster.start('n3', earlier);
  cluster.start('n3', next);

  expect(await cluster.versionAfter(DELAY_SECONDS - 2)).toBe(FIRST);
  expect(await cluster.versionAfter(4)).toBe(NEXT);
});

it.each(['before', 'after'])('a hold %s the upgrade of one member outlasts the delay', async (when) => {
  const cluster = upgradedBut('n3');

  cluster.start('n3', when === 'before' ? earlier : next).hold();
  cluster.start('n3', next);

  expect(await cluster.versionAfter(3 * DELAY_SECONDS)).toBe(FIRST);
});

it('the version waits for a member that is down, and then for its replay', async () => {
  const cluster = upgradedBut('n3');
  cluster.start('n3', next);
  cluster.stop('n3');
  expect(await cluster.versionAfter(2 * DELAY_SECONDS)).toBe(FIRST);
  let hasReplayed = false;

  cluster.start('n3', next, () => hasReplayed);
  expect(await cluster.versionAfter(DELAY_SECONDS)).toBe(FIRST);
  hasReplayed = true;

  expect(await cluster.versionAfter(2)).toBe(NEXT);
});
