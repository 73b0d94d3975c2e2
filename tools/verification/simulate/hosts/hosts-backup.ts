/** Applies `RestoreCheck` to every group, and compares the restored table with its history. */

import { openMachine } from '../../../../runtime/calls/machines/open-machine.ts';
import { openMap } from '../../../../runtime/calls/maps/shared-map.ts';
import { RaftHost, SHARED_GROUP } from '../../../../runtime/groups/raft-host.ts';
import { labelOf } from '../../../../runtime/node/backup/backup-headers.ts';
import { openTable } from '../../../../runtime/tables/table.ts';
import type { SeededRandom } from '../../../lib/seeded-random.ts';
import type { Programs } from '../deploys/programs.ts';
import { RestoreCheck } from '../restore-check.ts';
import type { Operator } from './host-operator.ts';
import { type HostProgram, TABLES } from './host-program.ts';
import type { TablePlan } from './hosts-plan.ts';
import { DEFAULT_COPIES } from './life-plan.ts';
import type { HostDependencies } from './simulated-host.ts';
import type { TableClients } from './table-clients.ts';
import type { Workload } from './workload.ts';

const MAX_THINK_TICKS = 1000;
/** It bounds the cost of a backup that waits for a long time. */
const MAX_LINKS_PER_BACKUP = 20;

export class HostsBackup {
  readonly check: RestoreCheck;
  /** These three are of the old cluster. */
  readonly #old: HostDependencies;
  readonly #clients: TableClients | null;
  readonly #operator: Operator;
  readonly #names: readonly string[];
  readonly #random: SeededRandom;
  /** Of the cluster that runs now. */
  #programs: Programs | null = null;
  /** Undefined until a backup of a table has begun. */
  #scanRestored: ReturnType<TableClients['beginBackup']> | undefined;
  /** When the first attempt began. The backup may combine the files of several. */
  #firstTick = Number.POSITIVE_INFINITY;

  constructor(old: HostDependencies, clients: TableClients | null, operator: Operator) {
    const logs = () => new Map([...old.groups.byName].map(([name, { watch }]) => [name, watch.committed]));
    this.#old = old;
    this.#random = old.world.random.fork('chain');
    this.#clients = clients;
    this.#operator = operator;
    this.#names = [SHARED_GROUP, ...old.world.plan.groups.map(({ name }) => name)];
    this.check = new RestoreCheck(old.world, logs, this.#names);
  }

  /** Called for the old cluster, and then for the new one. */
  addClients(workload: Workload, programs: Programs | null): void {
    const { plan, timeline } = workload.world;
    this.check.world = workload.world;
    this.#programs = programs;
    workload.repeat('restore', MAX_THINK_TICKS, async (program, random) => {
      if (plan.table !== null && program.table === null) return;
      if (timeline.tick >= (plan.restore?.backupTick ?? 0)) void this.#backUp(program);
      const node = program.nodes.get(random.pick(this.#names));
      await program.call('use', async () => this.check.use(node ?? (await program.sharedNode())));
    });
  }

  /** Each replica of the new cluster must begin with the typed machine as the backup has it. */
  async continueRuns(): Promise<void> {
    if (this.#old.programs === null) return;
    const head = await Reflect.get(openMachine(this.check.replay(SHARED_GROUP), 'app').state, 'head').get(
      'run',
    );
    this.#programs?.check.continueFrom(this.#old.programs.check, head as string | undefined);
  }

  /** Without faults: completes the backup of the old cluster, or compares the new one with it. */
  async finish(programs: readonly HostProgram[]): Promise<void> {
    const { world } = this.check;
    await Promise.all(
      programs.map((one) => (world.plan.isRestored ? this.#compare(one) : this.#backUp(one))),
    );
    if (this.check.backup === null) world.fail('backup', null, 'The files of all hosts lack a group.');
    if (!world.plan.isRestored || this.#clients === null) return;
    const { id, seen } = this.#old.world.failure ?? { id: 'restored table', seen: this.#clients.refute() };
    if (seen !== null) world.fail(id, null, seen);
    const [program] = programs;
    await program?.call('write', async () => (await this.#openOldTable(program)).set('new', 'value'));
  }

  #backUp(program: HostProgram): Promise<unknown> {
    this.#scanRestored ??= this.#clients?.beginBackup();
    const [operator, beganTick] = [this.#operator, program.world.timeline.tick];
    const excuses = {
      // A getter, because the operator may drop a table after the backup has begun.
      get TableDroppedError() {
        return operator.hasDroppedSince(beganTick);
      },
    };
    const backUp = async () => {
      await program.sharedNode();
      if (this.check.backup !== null) return;
      this.#firstTick = Math.min(this.#firstTick, beganTick);
      await this.check.backUp(program.member);
      this.#checkCopies(program);
    };
    const backup = program.call('back up', backUp, { excuses });
    return Promise.all([backup, program.member instanceof RaftHost && this.#writeChain(backup)]);
  }

  /** Until the backup ends, writes one key after the other, to the table or a group of any host. */
  async #writeChain(backup: Promise<unknown>): Promise<void> {
    const random = this.#random;
    let isOver = this.check.backup !== null;
    void backup.then(() => {
      isOver = true;
    });
    for (let count = 0; count < MAX_LINKS_PER_BACKUP && !isOver; count += 1) {
      const { program } = random.pick(this.#old.hosts);
      if (program === null) continue;
      const [clients, { chain }] = [this.#clients, this.check];
      const [group, node] = random.pick([[SHARED_GROUP, program.host] as const, ...program.nodes]);
      const set = (key: string) => program.call('chain', () => openMap(node, 'chain').set(key, true));
      if (clients !== null && program.table !== null && random.chance(0.5))
        await chain.add(labelOf({ name: TABLES.old }), (key) => clients.writeLink(program, random, key));
      else await chain.add(labelOf({ group }), async (key) => typeof (await set(key)) === 'object');
    }
  }

  /** The new cluster is judged by the headers, so they must have what the operator has configured. */
  #checkCopies({ id, world }: HostProgram): void {
    for (const { header } of this.check.backup?.tables ?? []) {
      const { name, copies } = header;
      const configured = name === TABLES.old ? this.#operator.copiesSince(this.#firstTick) : [DEFAULT_COPIES];
      if (!configured.includes(copies))
        world.fail('backup', id, `It has ${copies} replicas of ${name}, not ${configured.join(' or ')}.`);
    }
  }

  async #compare(program: HostProgram): Promise<void> {
    await program.call('compare', async () => {
      for (const [name, node] of program.openNodes)
        if (this.#names.includes(name)) await this.check.compare(node, this.check.replay(name));
      await this.#scanRestored?.(program, await this.#openOldTable(program));
    });
  }

  #openOldTable({ host }: HostProgram) {
    return openTable<string>(host, TABLES.old, (this.#old.world.plan.table as TablePlan).options);
  }
}
