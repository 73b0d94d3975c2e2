/** A table without servers, whose planners run on a clock that the test controls. Migrations are instant. */

import type { SharedStore } from '../../runtime/shared/shared-store.ts';
import type { ByteString } from '../../runtime/store/byte-string.ts';
import type { Directory } from '../../runtime/tables/directory.ts';
import { HostLoad } from '../../runtime/tables/host-load.ts';
import { rebalance } from '../../runtime/tables/rebalance.ts';
import { ShardPlanner } from '../../runtime/tables/shard-planner.ts';
import { rowKey } from '../../runtime/tables/shard-state.ts';
import {
  completeMigration,
  includes,
  keyRangeOf,
  type ShardRecord,
  shardAt,
  type TableRecord,
} from '../../runtime/tables/table-record.ts';

const LOOK_MS = 1000;
const MINUTE_MS = 60_000;
const MIB = 2 ** 20;

interface Served {
  readonly planner: ShardPlanner;
  revision: number;
  latest: ByteString[];
}

export class PlannedTable {
  hosts: readonly string[] = ['h1', 'h2', 'h3'];
  /** Unreachable hosts. */
  down: readonly string[] = [];
  record: TableRecord;
  /** The size of each shard in MiB, by its first key. Default: 1. */
  readonly sizes = new Map<string, number>();
  readonly #served = new Map<number, Served>();
  #nowMs = 0;
  #lastId: number;

  constructor(starts: readonly string[], record: Partial<TableRecord> = {}) {
    const load = new HostLoad(this.hosts, []);
    const parts = starts.map((start, id) => ({ id, start: start as ByteString, members: load.allocate(3) }));
    this.#lastId = parts.length;
    this.record = {
      ...{ version: 1, splitBy: 'range', keepTogether: null, partBytes: 64 * MIB },
      ...{ parts, handovers: 0, underWay: [] },
      ...record,
    };
  }

  get starts(): readonly string[] {
    return this.record.parts.map(({ start }) => start);
  }

  /** Lets `count` minutes pass, with `writes` writes per minute to the keys that `places` yields. */
  async minutes(count: number, writes = 0, places: (at: number) => string = () => ''): Promise<void> {
    const looks = (count * MINUTE_MS) / LOOK_MS;
    const eachLook = Math.floor((writes * LOOK_MS) / MINUTE_MS);
    for (let look = 0; look < looks; look += 1) {
      for (let at = 0; at < eachLook; at += 1) this.#write(places(look * eachLook + at) as ByteString);
      this.#nowMs += LOOK_MS;
      for (const part of this.record.parts) await this.#plan(part);
    }
  }

  #write(place: ByteString): void {
    const served = this.#serve(shardAt(this.record, place).id);
    served.revision += 1;
    served.latest.push(place);
    if (served.latest.length > 2000) served.latest = served.latest.slice(-1000);
  }

  #serve(id: number): Served {
    const served = this.#served.get(id) ?? { planner: new ShardPlanner(), revision: 0, latest: [] };
    this.#served.set(id, served);
    return served;
  }

  async #plan({ id, start, members }: ShardRecord): Promise<void> {
    const served = this.#serve(id);
    const store = {
      liveBytes: (this.sizes.get(start) ?? 1) * MIB,
      revision: served.revision,
      latestKeys: (_: unknown, count: number) =>
        served.latest
          .slice(-count)
          .filter((place) => includes(keyRangeOf(this.record, id), place))
          .map(rowKey),
    } as unknown as SharedStore;
    const tables = this.directoryOf(members[0] as string);
    await rebalance({ name: 'orders', id, store, tables, planner: served.planner }, true, this.#nowMs);
  }

  readonly #writes = new Map<string, Map<number, number>>();

  /** The directory as the leader of a shard on this host sees it. */
  directoryOf(host: string): Directory {
    const { hosts } = this;
    const writes = this.#writes.get(host) ?? new Map<number, number>();
    this.#writes.set(host, writes);
    const load = new HostLoad(hosts, this.record.parts, (each) => !this.down.includes(each));
    const newShards = async (count: number, copies: number) =>
      Array.from({ length: count }, () => {
        this.#lastId += 1;
        return { id: this.#lastId, members: load.allocate(copies) };
      });
    const change = async (_: string, next: (record: TableRecord) => TableRecord | undefined) => {
      const changed = next(this.record) as TableRecord;
      this.record = changed.underWay.reduce(completeMigration, changed);
      return this.record;
    };
    return { hosts, load, writes, newShards, change, record: () => this.record } as unknown as Directory;
  }
}
