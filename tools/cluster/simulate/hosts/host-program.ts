/** The program in the process of a host. It opens the groups and the table of the plan. */

import type { RaftHost } from '../../../../runtime/groups/raft-host.ts';
import { InvalidOptionsError, RaftError, RequestTooLargeError } from '../../../../runtime/raft/errors.ts';
import type { RaftNode } from '../../../../runtime/shared/raft-node.ts';
import { HostTables } from '../../../../runtime/tables/host-tables.ts';
import {
  DifferentPartsError,
  openTable,
  type Table,
  type TableOptions,
} from '../../../../runtime/tables/table.ts';
import type { TableRecord } from '../../../../runtime/tables/table-record.ts';
import type { Life } from '../life.ts';
import type { World } from '../world.ts';
import type { HostsPlan } from './hosts-plan.ts';
import type { Fit } from './table-data.ts';

const TABLE = 'registers';
const RETRY_TICKS = 100;
/** The errors that name a documented limit. */
const limitErrors = [RequestTooLargeError, InvalidOptionsError, DifferentPartsError];

/** A `refused` call never takes effect, and an `unknown` one may. */
export type CallOutcome<Result> = { readonly result: Result } | 'refused' | 'unknown';

export class HostProgram {
  readonly host: RaftHost;
  readonly life: Life;
  /** The open groups of the plan, by name. */
  readonly nodes = new Map<string, RaftNode>();
  /** True while no fault affects the calls. They must then succeed, or be refused for a limit. */
  isUndisturbed = false;
  /** Null until it is open. */
  table: Table<string> | null = null;
  #tables: HostTables | null = null;
  readonly #world: World<HostsPlan>;
  /** For each call without an answer: what it does, by the function that ends it. */
  readonly #open = new Map<(outcome: 'unknown') => void, string>();
  /** Groups are opened and closed one after the other. */
  #turn: Promise<unknown>;

  /** `start` opens the log and connects the host. */
  constructor(world: World<HostsPlan>, host: RaftHost, life: Life, start: () => Promise<void>) {
    this.#world = world;
    this.host = host;
    this.life = life;
    this.#turn = this.call('start', start);
    const { table } = world.plan;
    if (table !== null) void this.#turn.then(() => this.#openTable(table.options));
    this.openGroups();
  }

  /** The latest record of the table that this host knows. */
  get record(): TableRecord | undefined {
    return this.#tables?.record(TABLE);
  }

  /** What the calls without an answer do. */
  get openCalls(): readonly string[] {
    return [...this.#open.values()];
  }

  /**
   * Makes a call in this process. Its outcome is unknown if the process ends first. `fit` says whether it
   * keeps the documented limits.
   */
  call<Result>(what: string, make: () => Promise<Result>, fit: Fit = 'within'): Promise<CallOutcome<Result>> {
    return new Promise((resolve) => {
      if (!this.life.isAlive) return resolve('refused');
      const { isUndisturbed } = this;
      this.#open.set(resolve, what);
      const end = (outcome: CallOutcome<Result>, mistake: string | null) => {
        if (!this.#open.delete(resolve)) return;
        if (mistake !== null) this.#world.fail('answer', this.host.id, `${what}: ${mistake}`);
        resolve(outcome);
      };
      const succeed = (result: Result) =>
        end({ result }, fit === 'beyond' ? 'It exceeds a limit, and succeeds.' : null);
      const fail = (cause: unknown) => {
        if (!(cause instanceof RaftError)) return end('unknown', String(cause));
        const isRefused = cause.outcome === 'refused' || cause instanceof InvalidOptionsError;
        const isLimit = limitErrors.some((kind) => cause instanceof kind);
        const isRight = !isUndisturbed || (isLimit && fit !== 'within');
        return end(isRefused ? 'refused' : 'unknown', isRight ? null : `Without a fault: ${cause}`);
      };
      this.#world.timeline.after(0, this.life, () => make().then(succeed, fail));
    });
  }

  /** Never resolves after a crash, and not during a pause. */
  sleep(ticks: number): Promise<void> {
    return new Promise((resolve) => this.#world.timeline.after(ticks, this.life, resolve));
  }

  /** Called when the process has ended. */
  end(): void {
    for (const resolve of this.#open.keys()) resolve('unknown');
    this.#open.clear();
  }

  openGroups(): void {
    for (const { name, members } of this.#world.plan.groups) {
      if (!members.includes(this.host.id)) continue;
      this.#inTurn(`open ${name}`, async () => {
        if (!this.nodes.has(name)) this.nodes.set(name, await this.host.openGroup(name, { members }));
      });
    }
  }

  closeGroups(): void {
    for (const { name } of this.#world.plan.groups) {
      this.#inTurn(`close ${name}`, async () => {
        const node = this.nodes.get(name);
        this.nodes.delete(name);
        await node?.close();
      });
    }
  }

  #inTurn(what: string, work: () => Promise<void>): void {
    this.#turn = this.#turn.then(() => this.call(what, work));
  }

  async #openTable(options: TableOptions): Promise<void> {
    while (this.table === null) {
      await this.call('open the table', async () => {
        this.#tables = await HostTables.of(this.host);
        this.table = await openTable(this.host, TABLE, options);
      });
      await this.sleep(RETRY_TICKS);
    }
  }
}
