/** The application that runs on a simulated host. It opens the groups and the table of the plan. */

import type { RaftHost } from '../../../../runtime/groups/raft-host.ts';
import { InvalidOptionsError, RaftError, RequestTooLargeError } from '../../../../runtime/raft/errors.ts';
import type { RaftNode } from '../../../../runtime/shared/raft-node.ts';
import type { TableOptions } from '../../../../runtime/tables/create-table.ts';
import { tablesOfHosts } from '../../../../runtime/tables/host-tables.ts';
import { openTable, type Table } from '../../../../runtime/tables/table.ts';
import { DifferentPartsError } from '../../../../runtime/tables/table-errors.ts';
import type { TableRecord } from '../../../../runtime/tables/table-record.ts';
import type { Life } from '../life.ts';
import type { World } from '../world.ts';
import type { HostsPlan } from './hosts-plan.ts';

/** The clients of a restored cluster use a new table, so that the restored one can be compared at the end. */
export const TABLES = { old: 'registers', new: 'new registers' };
const RETRY_TICKS = 100;
/** The errors that report a documented limit. */
const limitErrors = [RequestTooLargeError, InvalidOptionsError, DifferentPartsError];

/**
 * Whether a call is within the documented limits. `near` means that this depends on its encoding or on the
 * shard boundaries, so it may either succeed or be rejected.
 */
export type Fit = 'within' | 'near' | 'beyond';

/** A `refused` call never takes effect, and an `unknown` one may. */
export type CallOutcome<Result> = { readonly result: Result } | 'refused' | 'unknown';

export class HostProgram {
  readonly host: RaftHost;
  readonly life: Life;
  /** The open groups of the plan, by name. */
  readonly nodes = new Map<string, RaftNode>();
  /** True while no fault affects the calls. They must then succeed, unless they exceed a documented limit. */
  isUndisturbed = false;
  /** Null until the table is open. */
  table: Table<string> | null = null;
  readonly #world: World<HostsPlan>;
  /** The description of each pending call, keyed by the function that resolves it. */
  readonly #pending = new Map<(outcome: 'unknown') => void, string>();
  /** The tail of the queue in which groups are opened and closed, one at a time. */
  #queue: Promise<unknown>;

  /** `start` opens the log and connects the host. */
  constructor(world: World<HostsPlan>, host: RaftHost, life: Life, start: () => Promise<void>) {
    this.#world = world;
    this.host = host;
    this.life = life;
    this.#queue = this.call('start', start);
    const { table } = world.plan;
    if (table !== null) void this.#queue.then(() => this.#openTable(table.options));
    this.openGroups();
  }

  /** The latest records that this host has seen, by the name of the table. */
  get records(): ReadonlyMap<string, TableRecord> {
    return tablesOfHosts.get(this.host)?.directory.tables ?? new Map();
  }

  /** The descriptions of the pending calls. */
  get openCalls(): readonly string[] {
    return [...this.#pending.values()];
  }

  /**
   * Makes a call in this process. Its outcome is unknown if the process dies first. `fit` says whether the
   * call is within the documented limits.
   */
  call<Result>(
    description: string,
    make: () => Promise<Result>,
    fit: Fit = 'within',
  ): Promise<CallOutcome<Result>> {
    return new Promise((resolve) => {
      if (!this.life.isAlive) return resolve('refused');
      const { isUndisturbed } = this;
      this.#pending.set(resolve, description);
      const end = (outcome: CallOutcome<Result>, violation: string | null) => {
        if (!this.#pending.delete(resolve)) return;
        if (violation !== null) this.#world.fail('answer', this.host.id, `${description}: ${violation}`);
        resolve(outcome);
      };
      const succeed = (result: Result) =>
        end({ result }, fit === 'beyond' ? 'It succeeded although it exceeds a limit.' : null);
      const fail = (cause: unknown) => {
        if (!(cause instanceof RaftError)) return end('unknown', String(cause));
        const isRefused = cause.outcome === 'refused' || cause instanceof InvalidOptionsError;
        const isLimit = limitErrors.some((kind) => cause instanceof kind);
        const isExpected = !isUndisturbed || (isLimit && fit !== 'within');
        return end(
          isRefused ? 'refused' : 'unknown',
          isExpected ? null : `It failed without a fault: ${cause}`,
        );
      };
      this.#world.timeline.after(0, this.life, () => make().then(succeed, fail));
    });
  }

  /** Never resolves after a crash, and does not resolve while the process is paused. */
  sleep(ticks: number): Promise<void> {
    return this.#world.timeline.sleep(ticks, this.life);
  }

  /** Called when the process has ended. */
  end(): void {
    for (const resolve of this.#pending.keys()) resolve('unknown');
    this.#pending.clear();
  }

  openGroups(): void {
    for (const { name, members } of this.#world.plan.groups) {
      if (!members.includes(this.host.id)) continue;
      this.#enqueue(`open ${name}`, async () => {
        if (!this.nodes.has(name)) this.nodes.set(name, await this.host.openGroup(name, { members }));
      });
    }
  }

  closeGroups(): void {
    for (const { name } of this.#world.plan.groups) {
      this.#enqueue(`close ${name}`, async () => {
        const node = this.nodes.get(name);
        this.nodes.delete(name);
        await node?.close();
      });
    }
  }

  #enqueue(description: string, work: () => Promise<void>): void {
    this.#queue = this.#queue.then(() => this.call(description, work));
  }

  async #openTable(options: TableOptions): Promise<void> {
    while (this.table === null) {
      await this.call('open the table', async () => {
        this.table = await openTable(this.host, TABLES[this.#world.plan.isRestored ? 'new' : 'old'], options);
      });
      await this.sleep(RETRY_TICKS);
    }
  }
}
