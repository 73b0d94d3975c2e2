/** Uses the locks, maps and watches that a whole cluster shares, from members and from a client. */

import { openMap } from '../../../../runtime/calls/maps/shared-map.ts';
import { RaftNode } from '../../../../runtime/member/raft-node.ts';
import { openTable } from '../../../../runtime/tables/table.ts';
import type { SeededRandom } from '../../../lib/seeded-random.ts';
import type { ClientProgram } from './client-program.ts';
import { HostProgram } from './host-program.ts';
import { Jobs, LOCK_TTLS_MS } from './jobs.ts';
import { writeBurst } from './map-bursts.ts';
import type { Workload } from './workload.ts';

const MAX_THINK_TICKS = 1000;
/** The share of a small quota that is filled with values which are overwritten all the time. */
const BALLAST_SHARE = 0.7;
const BALLAST_VALUE = 'x'.repeat(2000);
const BALLAST_WRITES = 20;
/** More than a page of a listing. */
const MANY_ENTRIES = 1100;

type User = HostProgram | ClientProgram;

export class SharedClients {
  readonly #workload: Workload;
  readonly #client: ClientProgram;
  readonly #lockJobs: Jobs;
  readonly #leaderJobs: Jobs;
  /** The keys whose writes were acknowledged. Each is written once. */
  readonly #acknowledged: string[] = [];
  /** The keys whose deletions were acknowledged, and the process that deleted each. */
  readonly #deleted = new Map<string, User>();
  /** The keys that the watch of each process has yielded. */
  readonly #watched = new Map<User, Set<string>>();
  #ballastWrites = 0;

  constructor(workload: Workload, client: ClientProgram) {
    this.#workload = workload;
    this.#client = client;
    this.#lockJobs = new Jobs(workload, 'the shared lock');
    this.#leaderJobs = new Jobs(workload, 'the leader job');
    workload.repeat('shared', MAX_THINK_TICKS, async (program, random) => {
      if (program.release.usesShared) await this.#use(random.chance(0.3) ? client : program, random);
    });
    if (workload.world.plan.quotaBytes !== null)
      workload.repeat('ballast', MAX_THINK_TICKS / 5, (program, random) => this.#overwrite(program, random));
  }

  /** Describes a watch that lacks an acknowledged write, or a pending call of the client, or returns null. */
  missingProgress(): string | null {
    for (const [{ id, life }, keys] of this.#watched) {
      const key = life.isAlive && this.#acknowledged.find((each) => !keys.has(each));
      if (key) return `The watch of ${id} has not yielded ${key}.`;
    }
    const [call] = this.#client.openCalls;
    return call === undefined ? null : `The client still has a pending call: ${call}.`;
  }

  /** Fails the run if this member cannot read a write that was acknowledged. */
  async checkMap(program: HostProgram): Promise<void> {
    const expected = [...this.#acknowledged];
    if (expected.length === 0) return;
    const read = () => Promise.all(expected.map((key) => openMap(program.member, 'map').get(key)));
    const outcome = await program.call('read the shared map', read);
    const lost = expected.find((key, at) => typeof outcome === 'string' || outcome.result[at] !== key);
    if (lost !== undefined) this.#workload.world.fail('shared', program.id, `The key ${lost} is lost.`);
  }

  async #use(program: User, random: SeededRandom): Promise<void> {
    const { member } = program;
    // Before any write, so that a restarted member may still be replaying its log.
    if (!this.#watched.has(program)) void this.#watch(program);
    const { timeline, plan } = this.#workload.world;
    const isMany = plan.quotaBytes === null && this.#acknowledged.length < MANY_ENTRIES && random.chance(0.1);
    const keys = Array.from({ length: isMany ? MANY_ENTRIES : 2 }, (_, at) => `${timeline.tick}.${at}`);
    const write = () => Promise.all(keys.map((key) => openMap(member, 'map').set(key, key)));
    if (typeof (await program.call('set', write)) === 'string') return;
    const [gone = '', ...kept] = keys;
    this.#acknowledged.push(...kept);
    const outcome = await program.call('delete', () => openMap(member, 'map').delete(gone));
    if (typeof outcome !== 'string') this.#deleted.set(gone, program);
    void writeBurst(program, openMap(member, 'order'), gone, random);
    const job = { random, ticks: random.between(1, 300) };
    if (program instanceof HostProgram && member instanceof RaftNode && random.chance(0.3))
      this.#leaderJobs.lead(member, { ...job, program }, false);
    else await this.#lockJobs.hold(member, { ...job, program }, random.pick(LOCK_TTLS_MS));
  }

  async #watch(program: User): Promise<void> {
    const keys = new Set<string>();
    this.#watched.set(program, keys);
    await program.sleep(1);
    for await (const { key, value } of openMap(program.member, 'map').watch()) {
      const deleter = this.#deleted.get(key) ?? program;
      if (value !== undefined && deleter !== program && deleter.id === program.id)
        this.#workload.world.fail('shared', program.id, `The watch yields ${key}, deleted before a restart.`);
      keys.add(key);
    }
  }

  /** Fills a map, or in a run with a table another table, and then overwrites random keys. */
  async #overwrite(program: HostProgram, random: SeededRandom): Promise<void> {
    const { quotaBytes, table } = this.#workload.world.plan;
    const count = Math.floor((BALLAST_SHARE * (quotaBytes as number)) / BALLAST_VALUE.length);
    const keys = Array.from({ length: BALLAST_WRITES }, () =>
      String(this.#ballastWrites < count ? this.#ballastWrites++ : random.below(count)),
    );
    await program.call('overwrite', async () => {
      const ballast =
        table === null
          ? openMap(program.member, 'ballast')
          : await openTable(program.host, 'ballast', { splitBy: 'range' });
      await Promise.all(keys.map((key) => ballast.set(key, BALLAST_VALUE)));
    });
  }
}
