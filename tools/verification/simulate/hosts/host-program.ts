/** The application that runs on a member. On a host, it opens the groups and the table of its release. */

import { RaftHost, SHARED_GROUP } from '../../../../runtime/groups/raft-host.ts';
import type { RaftNode } from '../../../../runtime/member/raft-node.ts';
import type { TableOptions } from '../../../../runtime/tables/create-table.ts';
import { tablesOf } from '../../../../runtime/tables/host-tables.ts';
import { openTable, type Table } from '../../../../runtime/tables/table.ts';
import type { TableRecord } from '../../../../runtime/tables/table-record.ts';
import { type Process, Program } from './calling-program.ts';
import type { Release } from './life-plan.ts';

/** The clients of a restored cluster use a new table, so that the restored one can be compared at the end. */
export const TABLES = { old: 'registers', new: 'new registers' };
const RETRY_TICKS = 100;

export class HostProgram extends Program<RaftHost | RaftNode> {
  readonly release: Release;
  /** The open groups of the plan, by name. */
  readonly nodes = new Map<string, RaftNode>();
  /** Null until the table is open. */
  table: Table<string> | null = null;
  readonly #exit: (cause: unknown, opening?: string) => void;
  /** The tail of the queue in which groups are opened and closed, one at a time. */
  #queue: Promise<unknown> = Promise.resolve();

  /** It calls `exit` if a group stops, or with its name if it cannot be opened. */
  constructor(
    process: Process,
    member: RaftHost | RaftNode,
    release: Release,
    exit: (cause: unknown, opening?: string) => void,
  ) {
    super(process, member);
    this.release = release;
    this.#exit = exit;
    const { table } = this.world.plan;
    if (table !== null && release.usesTable) void this.#openTable(table.options);
    this.openGroups();
  }

  /** Only in a run with hosts. */
  get host(): RaftHost {
    return this.member as RaftHost;
  }

  /** The nodes of all groups that are open here, including those of the library. */
  get openNodes(): ReadonlyMap<string, RaftNode> {
    return this.member instanceof RaftHost ? this.member.openNodes : new Map([[SHARED_GROUP, this.member]]);
  }

  /** What a deploy waits for, as the manual says: all is open, and the member is ready. */
  get isServing(): boolean {
    const groups = this.world.plan.groups.filter(({ members }) => members.includes(this.id));
    const isOpen = groups.length === this.nodes.size && this.release.usesTable === (this.table !== null);
    return isOpen && this.member.isReady();
  }

  /** The latest records that this host has seen, by the name of the table. */
  get records(): ReadonlyMap<string, TableRecord> {
    return tablesOf(this.host)?.directory.tables ?? new Map();
  }

  async sharedNode(): Promise<RaftNode> {
    return this.member instanceof RaftHost ? await this.member.sharedNode() : this.member;
  }

  openGroups(): void {
    for (const { name, members } of this.world.plan.groups) {
      if (!members.includes(this.id)) continue;
      this.#enqueue(`open ${name}`, async () => {
        if (this.nodes.has(name)) return;
        const opening = this.host.openGroup(name, { members, onFailure: this.#exit });
        // The operator may be closing the host.
        const onError = (cause: unknown) => this.isClosing || this.#exit(cause, name);
        await opening.then((node) => this.nodes.set(name, node), onError);
      });
    }
  }

  closeGroups(): void {
    for (const { name } of this.world.plan.groups) {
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
        this.table = await openTable(this.host, TABLES[this.world.plan.isRestored ? 'new' : 'old'], options);
      });
      await this.sleep(RETRY_TICKS);
    }
  }
}
