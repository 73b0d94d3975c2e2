/** The operator of a cluster's whole life. Takes one step after another, with only the documented calls. */

import { membersOf } from '../../../../generated/vocabulary.ts';
import { SHARED_GROUP } from '../../../../runtime/groups/raft-host.ts';
import type { AdminRequest } from '../../../../runtime/node/clients/admin-protocol.ts';
import { dropTable } from '../../../../runtime/tables/drop-table.ts';
import { openTable, type Table } from '../../../../runtime/tables/table.ts';
import { TableDroppedError } from '../../../../runtime/tables/table-errors.ts';
import type { SeededRandom } from '../../../lib/seeded-random.ts';
import { type ClientProgram, PORTS } from './client-program.ts';
import type { HostProgram } from './host-program.ts';
import type { LifeStep, Release } from './life-plan.ts';
import type { Recovery } from './recovery.ts';
import type { HostDependencies, SimulatedHost } from './simulated-host.ts';

const RETRY_TICKS = 200;
const MAX_PAUSE_TICKS = 1000;
/** The table that is created and dropped. The clients' table is never dropped. */
const SCRATCH = 'scratch';

export class Operator {
  /** The step in progress; null when there is none left. */
  step: LifeStep | null = null;
  /** The number of replicas that the clients' table should have. */
  copies: number;
  readonly #dependencies: HostDependencies;
  readonly #recovery: Recovery;
  readonly #client: ClientProgram;
  readonly #random: SeededRandom;
  /** When the latest drop of a table has ended; infinite while one is in progress. */
  #dropEndTick = Number.NEGATIVE_INFINITY;
  /** Each earlier value of `copies`, and when the call that replaced it has succeeded. */
  readonly #formerCopies: { readonly copies: number; endTick: number }[] = [];

  constructor(dependencies: HostDependencies, recovery: Recovery, client: ClientProgram) {
    this.#client = client;
    this.#dependencies = dependencies;
    this.#recovery = recovery;
    this.#random = dependencies.world.random.fork('operator');
    this.copies = dependencies.world.plan.table?.options.copies ?? 3;
  }

  async run(): Promise<void> {
    const { world } = this.#dependencies;
    for (const step of world.plan.life?.steps ?? []) {
      this.step = step;
      await world.timeline.sleep(this.#random.below(MAX_PAUSE_TICKS));
      world.note('fault', { ...step }, `the operator's step ${JSON.stringify(step)}`);
      await this.#take(step);
    }
    this.step = null;
  }

  hasDroppedSince(tick: number): boolean {
    return this.#dropEndTick >= tick;
  }

  /** The numbers of replicas that the clients' table may have had since `tick`. */
  copiesSince(tick: number): readonly number[] {
    const former = this.#formerCopies.filter(({ endTick }) => endTick >= tick);
    return [...former.map(({ copies }) => copies), this.copies];
  }

  async #take(step: LifeStep): Promise<void> {
    if ('host' in step)
      return await this.#changeMember(step.kind, this.#dependencies.hosts[step.host] as SimulatedHost);
    switch (step.kind) {
      case 'drop':
        return await this.#createAndDrop();
      case 'cleanUp':
        return await this.#cleanUp();
      case 'deploy':
        return await this.#deploy(step.release);
      case 'configure':
        return await this.#configure(step.copies);
    }
  }

  async #configure(copies: number): Promise<void> {
    const former = { copies: this.copies, endTick: Number.POSITIVE_INFINITY };
    this.#formerCopies.push(former);
    this.copies = copies;
    await this.#repeat('configure', (_, table) => table.configure({ copies }));
    former.endTick = this.#dependencies.world.timeline.tick;
  }

  async #changeMember(kind: Extract<LifeStep, { host: number }>['kind'], host: SimulatedHost): Promise<void> {
    const { id } = host;
    const { world, groups } = this.#dependencies;
    const isOnNodes = world.plan.deploys?.isOnNodes === true;
    // A command for nodes fails if it is repeated after it has succeeded.
    const isMember = () => {
      const latest = groups.byName.get(SHARED_GROUP)?.watch.committedConfigurations.at(-1);
      return latest === undefined ? !host.joinsLater : membersOf(latest.configuration).includes(id);
    };
    if (kind === 'retire' || kind === 'remove') world.injected.add(id, 'removal');
    switch (kind) {
      case 'join':
        if (isOnNodes)
          await this.#admin(
            { command: 'add-member', id, address: `${host.address}:${PORTS.peers}` },
            isMember,
          );
        host.admit();
        return await this.#until(() => host.program?.isServing === true);
      case 'retire':
        if (isOnNodes) await this.#admin({ command: 'remove-member', id }, () => !isMember());
        else await this.#admin({ command: 'retire-host', id });
        return host.leave();
      case 'lose':
        return await this.#lose(host);
      case 'remove':
        return await this.#admin({ command: 'remove-host', id, allowDataLoss: false });
      case 'revive':
        for (; !host.knowsRemoval; await world.timeline.sleep(RETRY_TICKS)) host.switchOn();
        return host.leave();
    }
  }

  async #deploy(release: Release): Promise<void> {
    for (const host of this.#dependencies.hosts) {
      host.release = release;
      if (!host.isPresent) continue;
      await host.stop(true);
      host.start();
      await this.#until(() => host.program?.isServing === true);
    }
  }

  async #cleanUp(): Promise<void> {
    const { hosts, world } = this.#dependencies;
    for (const { program } of hosts)
      for (const name of program?.host.groupNames ?? [])
        if (!world.plan.groups.some((group) => group.name === name))
          await program?.call(`remove ${name}`, () => program.host.removeGroup(name));
  }

  /** Repeats the command until it succeeds, or until `isDone`. */
  async #admin(request: AdminRequest, isDone = () => false): Promise<void> {
    const client = this.#client;
    const excuses = {
      ReconfigurationRefusedError: true,
      HostChangeRefusedError: true,
      // An earlier attempt with an unknown outcome may have added or removed the node.
      InvalidOptionsError: request.command.endsWith('-member'),
      // A new cluster raises its version only once all founders run, and some may start late.
      UnsupportedVersionError: request.command === 'retire-host' && /must support\. First start /,
    };
    const ask = () => client.call(request.command, () => client.admin(request), { excuses });
    while (!isDone() && typeof (await ask()) === 'string') await client.sleep(RETRY_TICKS);
  }

  async #lose(host: SimulatedHost): Promise<void> {
    await this.#until(() => this.#recovery.toleratesLossOf(host));
    host.leave();
    // A host that has not noticed the loss yet accepts this move, and must then cancel it. Others refuse it.
    const program = this.#anyProgram();
    const table = program?.table;
    const { injected } = this.#dependencies.world;
    const excuses = {
      MigrationCancelledError: true,
      // A getter, because the operator may remove the host while the move waits for it.
      get InvalidOptionsError() {
        const isRemoved = injected.has(host.id, 'removal');
        return isRemoved ? /it would have no quorum there|: the hosts are / : /it would have no quorum there/;
      },
    };
    if (table != null)
      void program?.call(`move to ${host.id}`, () => table.move('stranded', [host.id]), { excuses });
  }

  /** Each handle of a dropped table must reject, and a new table of the same name must be empty. */
  async #createAndDrop(): Promise<void> {
    const { world } = this.#dependencies;
    const open = ({ host }: HostProgram) => openTable<number>(host, SCRATCH, { splitBy: 'range' });
    const handles = new Map<HostProgram, Table<number>>();
    await this.#repeat('fill a table', async (program) => {
      const table = await open(program);
      handles.set(program, table);
      await table.set('key', 1);
      // The drop may find this split in any of its steps.
      table.split('key').catch(() => undefined);
    });
    await this.#drop('drop a table');
    await this.#repeat('create it again', async (program) => {
      if ((await (await open(program)).get('key')) !== undefined)
        world.fail('drop', program.id, 'A new table has a row of the dropped one.');
    });
    for (const [program, table] of handles) {
      const write = () =>
        table.set('key', 2).catch((cause) => (cause instanceof TableDroppedError ? null : 0));
      const outcome = await program.call('write to a dropped table', write);
      if (typeof outcome !== 'string' && outcome.result === undefined)
        world.fail('drop', program.id, 'A write to a dropped table succeeds.');
    }
    await this.#drop('drop it again');
  }

  async #drop(description: string): Promise<void> {
    this.#dropEndTick = Number.POSITIVE_INFINITY;
    await this.#repeat(description, ({ host }) => dropTable(host, SCRATCH));
    this.#dropEndTick = this.#dependencies.world.timeline.tick;
  }

  /** Makes the call on one host after another, until it succeeds. */
  async #repeat(
    description: string,
    make: (program: HostProgram, table: Table<string>) => Promise<unknown>,
  ): Promise<void> {
    for (; ; await this.#dependencies.world.timeline.sleep(RETRY_TICKS)) {
      const program = this.#anyProgram();
      const table = program?.table;
      if (program === undefined || table == null) continue;
      if (typeof (await program.call(description, () => make(program, table))) !== 'string') return;
    }
  }

  #anyProgram(): HostProgram | undefined {
    const programs = this.#dependencies.hosts.flatMap(({ program }) => program ?? []);
    return programs.length === 0 ? undefined : this.#random.pick(programs);
  }

  async #until(condition: () => boolean): Promise<void> {
    while (!condition()) await this.#dependencies.world.timeline.sleep(RETRY_TICKS);
  }
}
