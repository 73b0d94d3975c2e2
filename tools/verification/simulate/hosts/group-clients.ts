/** Clients that use locks, `whileLeading` and maps, rarely enough for their groups to quiesce in between. */

import { openMap } from '../../../../runtime/member/maps/shared-map.ts';
import type { RaftNode } from '../../../../runtime/member/raft-node.ts';
import type { Leadership } from '../../../../runtime/raft/leadership/job-run.ts';
import type { SeededRandom } from '../../../lib/seeded-random.ts';
import { LockCheck } from '../lock-clients.ts';
import { ignoreRaftError } from '../restore-check.ts';
import type { Program } from './calling-program.ts';
import type { HostProgram } from './host-program.ts';
import type { PlannedGroup } from './hosts-plan.ts';
import type { Workload } from './workload.ts';

const MAX_THINK_TICKS = 5000;
/** Two lock TTLs: the minimum and the default. With the default, renewals are seconds apart. */
export const LOCK_TTLS_MS = [1200, 10_000] as const;
/** How often a job checks that it is still the only holder. */
const ACT_TICKS = 100;

/** Some leader jobs end with a computation that outlasts their lease. */
const BLOCK_TICKS = 600;

/** Together they span a handover. */
const ORDERED_KEYS = 10;
const ORDER_TICKS = 5;

export interface Job<Node = RaftNode> {
  readonly program: Program<unknown>;
  readonly node: Node;
  readonly check: LockCheck;
  readonly ticks: number;
}

export class GroupClients {
  /** By the name of the group. */
  readonly #checks = new Map<string, LockCheck>();

  readonly #workload: Workload;

  constructor(workload: Workload) {
    const { world } = workload;
    this.#workload = workload;
    for (const group of world.plan.groups) {
      const fail = (id: string, host: string | null, seen: string) =>
        world.fail(id, host, `${group.name}: ${seen}`);
      this.#checks.set(group.name, new LockCheck({ fail }));
      const thinkTicks = group.use === 'rivals' ? MAX_THINK_TICKS / 10 : MAX_THINK_TICKS;
      workload.repeat(group.name, thinkTicks, (program, random) => this.#use(group, program, random));
    }
  }

  /** Holds a lock for longer than its TTL. Resolves with true if it was never lost. */
  async keepLock(name: string, program: HostProgram): Promise<boolean> {
    const [, ttlMs] = LOCK_TTLS_MS;
    const outcome = await holdLock(this.#jobIn(name, program, 1.2 * ttlMs), ttlMs);
    return typeof outcome !== 'string' && outcome.result;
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
    if (!program.nodes.has(name)) return;
    const job = this.#jobIn(name, program, random.between(1, random.pick([300, 3000])));
    const { node } = job;
    if (use === 'locks') await holdLock(job, random.pick(LOCK_TTLS_MS));
    else if (use === 'map' && job.ticks % 2 === 0) await this.#writeInOrder(name, job);
    else if (use === 'map') await program.call('set', () => openMap(node, 'map').set('key', job.ticks));
    else if (use !== 'idle') this.#lead(name, program, job, use === 'rivals');
  }

  /** Writes each of some keys twice without waiting, while the leader hands over. */
  async #writeInOrder(name: string, { program, node }: Job): Promise<void> {
    const { world } = this.#workload;
    const map = openMap(node, 'order');
    const writeTwice = async (key: string) => {
      // `call` defers its work, and the second call overtakes the first if a pause ends as it becomes due.
      let last: string | undefined;
      const set = (value: string) =>
        program.call('set', () => {
          last = value;
          return map.set(key, value);
        });
      const first = set('running');
      await program.sleep(ORDER_TICKS);
      const outcomes = await Promise.all([first, set('done')]);
      if (outcomes.some((outcome) => typeof outcome === 'string')) return;
      const read = await program.call('get', () => map.get(key));
      if (typeof read !== 'string' && read.result !== last)
        world.fail('order', program.id, `${name}: the key ${key} has kept the older of two values.`);
    };
    for (const { program: other } of world.healed ? [] : this.#workload.presentHosts)
      void other?.call('hand over', async () => await other.nodes.get(name)?.handOver());
    for (let count = 0; count < ORDERED_KEYS; count += 1) {
      void writeTwice(`${program.id} ${world.timeline.tick} ${count}`);
      await program.sleep(ORDER_TICKS);
    }
  }

  #jobIn(name: string, program: HostProgram, ticks: number): Job {
    const [node, check] = [program.nodes.get(name) as RaftNode, this.#checks.get(name) as LockCheck];
    return { program, node, check, ticks };
  }

  /**
   * Starts a `whileLeading` job without awaiting it, because on a follower it may wait forever. A group with
   * such a waiting job never quiesces.
   */
  #lead(name: string, program: HostProgram, job: Job, mayWait: boolean): void {
    const { node } = job;
    const blocks = job.ticks % 4 === 0;
    void program.call('whileLeading', async () => {
      if (node.isStopped || node.hasLeaderJobs) return;
      if (!(mayWait || node.status().leaderId === node.id)) return;
      const checkEnd = (isDone?: boolean) => {
        if (
          isDone === false &&
          program.life.isAlive &&
          !program.isClosing &&
          program.nodes.get(name) === node
        )
          program.world.fail(
            'job',
            program.id,
            'A job has ended because it lost the leadership, and does not run again.',
          );
      };
      const run = async (held: Leadership) => {
        const isDone = await work(job, held);
        if (blocks && !program.world.healed) this.#workload.block(program, BLOCK_TICKS);
        return isDone && held.isHeld();
      };
      node.whileLeading(run).then(checkEnd, ignoreRaftError);
    });
  }
}

export function holdLock(job: Job<{ readonly locks: Pick<RaftNode['locks'], 'request'> }>, ttlMs: number) {
  const request = () => job.node.locks.request('job', { ttlMs }, (lock) => work(job, lock));
  return job.program.call('lock', request);
}

/** Resolves with true if the job held the lock or the leadership throughout. */
async function work({ program, check, ticks }: Job<unknown>, held: Leadership): Promise<boolean> {
  const { timeline } = program.world;
  const holder = { id: program.id };
  const isHeld = () => program.life.isAlive && held.isHeld();
  const endTick = timeline.tick + ticks;
  check.begin(holder, { token: held.token, isHeld });
  while (timeline.tick < endTick && !held.signal.aborted && isHeld()) {
    await program.sleep(ACT_TICKS);
    check.act(holder);
  }
  check.end(holder);
  return timeline.tick >= endTick && isHeld();
}
