/**
 * Checks that at most one shard owns each key. It applies every shard's committed entries to a private store,
 * so it knows the shard's state before any server acts on it.
 */

import { keysWith } from '../../../../runtime/calls/store-keys.ts';
import { NodeMachine } from '../../../../runtime/member/node-machine.ts';
import { absentMachine } from '../../../../runtime/raft/absent-machine.ts';
import { onlyKey, range } from '../../../../runtime/store/build-requests.ts';
import type { ByteString } from '../../../../runtime/store/byte-string.ts';
import { encodeRequest } from '../../../../runtime/store/request-encoding.ts';
import { decodeResult } from '../../../../runtime/store/result-encoding.ts';
import type { KvResult } from '../../../../runtime/store/results.ts';
import { SHARD_GROUP_PREFIX } from '../../../../runtime/tables/host-tables.ts';
import { holdKey } from '../../../../runtime/tables/scan-holds.ts';
import {
  INCOMING,
  readState,
  rowsOf,
  shardKeyOfRow,
  stateIn,
} from '../../../../runtime/tables/shard-state.ts';
import { includes, type ShardRange } from '../../../../runtime/tables/table-record.ts';
import type { World } from '../world.ts';
import type { HostsPlan } from './hosts-plan.ts';
import type { Replica } from './replica.ts';
import type { WatchedGroup } from './watched-groups.ts';

const stateQuery = encodeRequest(readState);
const tokenQuery = encodeRequest(range(onlyKey(INCOMING)));
const holdsQuery = encodeRequest(range(keysWith(holdKey(''))));
const rowsQuery = encodeRequest(range(rowsOf({ start: '' as ByteString, end: null })));
/** An upper bound for the memory usage of a row without its key and value. */
const ROW_BYTES = 200;

export class ShardOwners {
  /** Called when a step of a migration is committed: a shard has a new state or a new fencing token. */
  onStep: () => void = () => undefined;
  /**
   * The number of migration steps and compactions so far. After either, a scan may continue at a later
   * revision.
   */
  interruptions = 0;
  readonly #world: World<HostsPlan>;
  /** By group name: a function that queries the shard's committed state. */
  readonly #readers = new Map<string, (query: Uint8Array) => KvResult | undefined>();
  /** The owned key ranges, by group name. Shards without a range are omitted. */
  readonly #ranges = new Map<string, ShardRange>();
  /** The name of each shard's table, by group name. */
  readonly #tables = new Map<string, string | undefined>();
  readonly #tableOf: (id: number) => string | undefined;

  /** `tableOf` names the table of a shard that a host is opening. */
  constructor(world: World<HostsPlan>, tableOf: (id: number) => string | undefined) {
    this.#world = world;
    this.#tableOf = tableOf;
  }

  follow(group: WatchedGroup): void {
    if (!group.name.startsWith(SHARD_GROUP_PREFIX)) return;
    const { timeline } = this.#world;
    const machine = new NodeMachine(absentMachine, {
      nowMs: () => timeline.tick,
      defer: (task) => timeline.defer(null, task),
    });
    const read = (query: Uint8Array) => decodeResult(machine.localStore.query(query));
    this.#readers.set(group.name, read);
    this.#tableWith(group.name);
    let stepRevision = 0;
    group.onCommit = ({ kind, command }) => {
      if (kind !== 'command' || command.length === 0) return;
      const { firstWatchable } = machine.localStore.watchers;
      machine.apply(command);
      if (machine.localStore.watchers.firstWatchable !== firstWatchable) this.interruptions += 1;
      const [state, token] = [read(stateQuery), read(tokenQuery)];
      const revision = Math.max(changedAt(state), changedAt(token));
      if (revision === stepRevision) return;
      stepRevision = revision;
      this.interruptions += 1;
      this.#setRange(group.name, stateIn(state)?.places ?? null);
      this.onStep();
    };
  }

  /** The current size of a shard's rows. Undefined for a group that is not a shard. */
  liveBytesOf(name: string): number | undefined {
    const rows = this.#readers.get(name)?.(rowsQuery);
    if (rows?.kind !== 'range') return undefined;
    return rows.kvs.reduce((sum, { key, value }) => sum + key.length + value.length + ROW_BYTES, 0);
  }

  /** Whether a scan holds the shard's history. If its host has crashed, the hold lasts for minutes. */
  isHeld(name: string): boolean {
    const holds = this.#readers.get(name)?.(holdsQuery);
    return holds?.kind === 'range' && holds.kvs.length > 0;
  }

  ownsKeys(name: string): boolean {
    return this.#ranges.has(name);
  }

  hasStrayRows(name: string): boolean {
    const rows = this.#readers.get(name)?.(rowsQuery);
    const owned = this.#ranges.get(name) ?? null;
    return rows?.kind === 'range' && rows.kvs.some(({ key }) => !includes(owned, shardKeyOfRow(key)));
  }

  checkRemoval({ name, id }: Replica): void {
    if (!this.#ranges.has(name)) return;
    this.#world.fail('removal', id, `${name} is deleted although it owns a key range.`);
  }

  /** Undefined while only hosts that are still opening know the shard, as in a restore. */
  #tableWith(name: string): string | undefined {
    const table = this.#tables.get(name) ?? this.#tableOf(Number(name.slice(SHARD_GROUP_PREFIX.length)));
    this.#tables.set(name, table);
    return table;
  }

  #setRange(name: string, keyRange: ShardRange | null): void {
    this.#ranges.delete(name);
    if (keyRange === null) return;
    for (const [other, owned] of this.#ranges) {
      const table = this.#tableWith(name);
      if (table === undefined || table !== this.#tableWith(other)) continue;
      const shared = [owned.start, keyRange.start].find(
        (at) => includes(owned, at) && includes(keyRange, at),
      );
      if (shared !== undefined)
        this.#world.fail('two parts', null, `${other} and ${name} both own ${JSON.stringify(shared)}.`);
    }
    this.#ranges.set(name, keyRange);
  }
}

function changedAt(response: KvResult | undefined): number {
  return response?.kind === 'range' ? (response.kvs[0]?.modRevision ?? 0) : 0;
}
