/** Clients that use locks, `whileLeading` and maps, rarely enough for their groups to quiesce in between. */

import { openMap } from '../../../../runtime/calls/maps/shared-map.ts';
import type { RaftNode } from '../../../../runtime/member/raft-node.ts';
import type { SeededRandom } from '../../../lib/seeded-random.ts';
import type { HostProgram } from './host-program.ts';
import type { PlannedGroup } from './hosts-plan.ts';
import { Jobs, LOCK_TTLS_MS } from './jobs.ts';
import { BURST_PAUSE_TICKS, writeBurst } from './map-bursts.ts';
import type { Workload } from './workload.ts';

const MAX_THINK_TICKS = 5000;
/** Together their bursts span a handover. */
const ORDERED_KEYS = 10;

export class GroupClients {
  /** Makes the keys unique: after a pause, two clients of a host may go on at the same tick. */
  #burstCount = 0;
  /** By the name of the group. */
  readonly #jobs = new Map<string, Jobs>();

  readonly #workload: Workload;

  constructor(workload: Workload) {
    const { world } = workload;
    this.#workload = workload;
    for (const group of world.plan.groups) {
      this.#jobs.set(group.name, new Jobs(workload, group.name));
      const thinkTicks = group.use === 'rivals' ? MAX_THINK_TICKS / 10 : MAX_THINK_TICKS;
      workload.repeat(group.name, thinkTicks, (program, random) => this.#use(group, program, random));
    }
  }

  /** Holds a lock for longer than its TTL. Resolves with true if it was never lost. */
  async keepLock(name: string, program: HostProgram): Promise<boolean> {
    const [, ttlMs] = LOCK_TTLS_MS;
    const [jobs, node] = [this.#jobs.get(name) as Jobs, program.nodes.get(name) as RaftNode];
    return await jobs.hold(node, { program, ticks: 1.2 * ttlMs }, ttlMs);
  }

  /** Reads the maps of all groups on this host. Resolves with null if the call fails. */
  async readMaps(program: HostProgram): Promise<unknown> {
    const nodes = [...program.nodes].sort(([one], [other]) => (one < other ? -1 : 1));
    const read = () =>
      Promise.all(nodes.map(async ([name, node]) => [name, await openMap(node, 'map').entries()]));
    const outcome = await program.call('read the maps', read);
    return typeof outcome === 'string' ? null : outcome.result;
  }

  async #use({ name, use }: PlannedGroup, program: HostProgram, random: SeededRandom): Promise<void> {
    const [jobs, node] = [this.#jobs.get(name) as Jobs, program.nodes.get(name)];
    if (node === undefined) return;
    const job = { program, random, ticks: random.between(1, random.pick([300, 3000])) };
    if (use === 'locks') await jobs.hold(node, job, random.pick(LOCK_TTLS_MS));
    else if (use === 'map' && job.ticks % 2 === 0) await this.#writeInOrder(name, node, program, random);
    else if (use === 'map') await program.call('set', () => openMap(node, 'map').set('key', job.ticks));
    else if (use !== 'idle') jobs.lead(node, job, use === 'rivals', () => program.nodes.get(name) === node);
  }

  /** Writes a burst to each of some keys, while the leader hands over. */
  async #writeInOrder(name: string, node: RaftNode, program: HostProgram, random: SeededRandom) {
    const { world } = this.#workload;
    for (const { program: other } of world.healed ? [] : this.#workload.presentHosts)
      void other?.call('hand over', async () => await other.nodes.get(name)?.handOver());
    for (let count = 0; count < ORDERED_KEYS; count += 1) {
      const key = `${name} ${program.id} ${world.timeline.tick} ${++this.#burstCount}`;
      void writeBurst(program, openMap(node, 'order'), key, random);
      await program.sleep(BURST_PAUSE_TICKS);
    }
  }
}
