/** A table without servers, whose shards advise the planner on a clock that the test controls. */

import type { MemberStore } from '../../../runtime/member/member-store.ts';
import type { ByteString } from '../../../runtime/store/byte-string.ts';
import { ShardAdvisor } from '../../../runtime/tables/shard-advice.ts';
import { rowKey } from '../../../runtime/tables/shard-state.ts';
import {
  includes,
  keyRangeOf,
  type ShardRecord,
  shardAt,
  type TableRecord,
} from '../../../runtime/tables/table-record.ts';
import { PlannedCluster } from './planned-cluster.ts';

const INTERVAL_MS = 1000;
const MINUTE_MS = 60_000;
const MIB = 2 ** 20;
const HOSTS = ['h1', 'h2', 'h3'];

/** The store of a shard's leader, as far as its advisor uses it. */
interface Leader {
  readonly advisor: ShardAdvisor;
  readonly store: { readonly local: { dataBytes: number; writeCount: number } };
  latest: ByteString[];
}

export class PlannedTable {
  /** The size of each shard in MiB, by its first key. Default: 1. */
  readonly sizes = new Map<string, number>();
  readonly #cluster = new PlannedCluster(HOSTS);
  readonly #leaders = new Map<number, Leader>();
  readonly #writes = new Map(HOSTS.map((host) => [host, new Map<number, number>()]));
  #nowMs = 0;

  constructor(starts: readonly string[], fields: Partial<TableRecord> = {}) {
    const cluster = this.#cluster;
    const rotated = starts.map((_, at) => [...HOSTS.slice(at % 3), ...HOSTS.slice(0, at % 3)]);
    cluster.create('orders', rotated, fields);
    const parts = cluster.record.parts.map((shard, at) => ({ ...shard, start: starts[at] as ByteString }));
    cluster.tables.set('orders', { ...cluster.record, parts });
  }

  get starts(): readonly string[] {
    return this.#cluster.record.parts.map(({ start }) => start);
  }

  /** Lets `count` minutes pass, with `writes` writes per minute to the keys that `keyAt` yields. */
  async minutes(count: number, writes = 0, keyAt: (at: number) => string = () => ''): Promise<void> {
    const intervals = (count * MINUTE_MS) / INTERVAL_MS;
    const each = Math.floor((writes * INTERVAL_MS) / MINUTE_MS);
    for (let interval = 0; interval < intervals; interval += 1) {
      for (let at = 0; at < each; at += 1) this.#write(keyAt(interval * each + at) as ByteString);
      this.#nowMs += INTERVAL_MS;
      for (const shard of this.#cluster.record.parts) await this.#advise(shard);
      this.#cluster.settle();
    }
  }

  #write(key: ByteString): void {
    const leader = this.#leaderOf(shardAt(this.#cluster.record, key));
    leader.store.local.writeCount += 1;
    leader.latest.push(key);
    if (leader.latest.length > 2000) leader.latest = leader.latest.slice(-1000);
  }

  #leaderOf({ id, members }: ShardRecord): Leader {
    const known = this.#leaders.get(id);
    if (known !== undefined) return known;
    const latestKeys = (_: unknown, count: number) =>
      leader.latest
        .slice(-count)
        .filter((key) => includes(keyRangeOf(this.#cluster.record, id), key))
        .map(rowKey);
    const store = { local: { dataBytes: 0, writeCount: 0 }, latestKeys };
    const writes = this.#writes.get(members[0] as string) as Map<number, number>;
    const advisor = new ShardAdvisor(id, store as unknown as MemberStore, writes);
    const leader: Leader = { advisor, store, latest: [] };
    this.#leaders.set(id, leader);
    return leader;
  }

  async #advise(shard: ShardRecord): Promise<void> {
    const { advisor, store } = this.#leaderOf(shard);
    store.local.dataBytes = (this.sizes.get(shard.start) ?? 1) * MIB;
    await advisor.observe(this.#cluster.record, true, this.#nowMs);
    this.#cluster.advice.set(shard.id, advisor.advice);
  }
}
