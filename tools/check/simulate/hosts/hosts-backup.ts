/** Applies `RestoreCheck` to every group of the hosts, and compares the restored table with its history. */

import { SHARED_GROUP } from '../../../../runtime/groups/raft-host.ts';
import { openTable } from '../../../../runtime/tables/table.ts';
import { RestoreCheck } from '../restore-check.ts';
import type { World } from '../world.ts';
import { type HostProgram, TABLES } from './host-program.ts';
import type { HostsPlan, TablePlan } from './hosts-plan.ts';
import type { TableClients } from './table-clients.ts';
import type { WatchedGroups } from './watched-groups.ts';
import type { Workload } from './workload.ts';

const MAX_THINK_TICKS = 1000;

export class HostsBackup {
  readonly check: RestoreCheck;
  /** These two are of the old cluster. */
  readonly #world: World<HostsPlan>;
  readonly #clients: TableClients;
  readonly #names: readonly string[];
  /** Null until a backup has begun. */
  #scanRestored: ReturnType<TableClients['beginBackup']> | null = null;

  constructor(world: World<HostsPlan>, groups: WatchedGroups, clients: TableClients) {
    const logs = () => new Map([...groups.byName].map(([name, { watch }]) => [name, watch.committed]));
    this.#world = world;
    this.#clients = clients;
    this.#names = [SHARED_GROUP, ...world.plan.groups.map(({ name }) => name)];
    this.check = new RestoreCheck(world, logs, this.#names);
  }

  /** Called for the old cluster, and then for the new one. */
  addClients(workload: Workload): void {
    const { plan, timeline } = workload.world;
    this.check.world = workload.world;
    workload.repeat('restore', MAX_THINK_TICKS, async (program, random) => {
      if (program.table === null) return;
      if (timeline.tick >= (plan.restore?.backupTick ?? 0)) void this.#backUp(program);
      const node = program.nodes.get(random.pick(this.#names));
      await program.call('use', async () => this.check.use(node ?? (await program.host.sharedNode())));
    });
  }

  /** Without faults: completes the backup of the old cluster, or compares the new one with it. */
  async finish(programs: readonly HostProgram[]): Promise<void> {
    const { world } = this.check;
    await Promise.all(
      programs.map((one) => (world.plan.isRestored ? this.#compare(one) : this.#backUp(one))),
    );
    if (this.check.backup === null) world.fail('backup', null, 'The files of all hosts lack a group.');
    if (!world.plan.isRestored) return;
    const { id, seen } = this.#world.failure ?? { id: 'restored table', seen: this.#clients.refute() };
    if (seen !== null) world.fail(id, null, seen);
    const [program] = programs;
    await program?.call('write', async () => (await this.#openOldTable(program)).set('new', 'value'));
  }

  #backUp(program: HostProgram): Promise<unknown> {
    this.#scanRestored ??= this.#clients.beginBackup();
    return program.call('back up', async () => {
      await program.host.sharedNode();
      await this.check.backUp(program.host, program.life);
    });
  }

  async #compare(program: HostProgram): Promise<void> {
    await program.call('compare', async () => {
      for (const [name, node] of program.host.openNodes)
        if (this.#names.includes(name)) await this.check.compare(node, this.check.replay(name));
      await this.#scanRestored?.(program, await this.#openOldTable(program));
    });
  }

  #openOldTable({ host }: HostProgram) {
    return openTable<string>(host, TABLES.old, (this.#world.plan.table as TablePlan).options);
  }
}
