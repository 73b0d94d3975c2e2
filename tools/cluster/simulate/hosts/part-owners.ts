/**
 * Checks that at most one part answers for a place. It applies the committed entries of each part to a store
 * of its own, so it knows the state of the part before any server acts on it.
 */

import { absentMachine } from '../../../../runtime/raft/absent-machine.ts';
import { NodeMachine } from '../../../../runtime/shared/node-machine.ts';
import { decodeAnswer } from '../../../../runtime/store/answer-encoding.ts';
import type { KvAnswer } from '../../../../runtime/store/answers.ts';
import { onlyKey, range } from '../../../../runtime/store/build-requests.ts';
import type { ByteString } from '../../../../runtime/store/byte-string.ts';
import { encodeRequest } from '../../../../runtime/store/request-encoding.ts';
import { PART } from '../../../../runtime/tables/host-tables.ts';
import { INCOMING, readState, rowsOf, stateIn } from '../../../../runtime/tables/part-state.ts';
import { includes, type Places } from '../../../../runtime/tables/table-record.ts';
import type { World } from '../world.ts';
import type { HostsPlan } from './hosts-plan.ts';
import type { Replica } from './replica.ts';
import type { WatchedGroup } from './watched-groups.ts';

const stateQuery = encodeRequest(readState);
const stampQuery = encodeRequest(range(onlyKey(INCOMING)));
const rowsQuery = encodeRequest(range(rowsOf({ start: '' as ByteString, end: null })));
/** The memory of a row beside its key and value, at most. */
const ROW_BYTES = 200;

export class PartOwners {
  /** Called when a step of a handover is committed: a part has a new state, or a new stamp. */
  onStep: () => void = () => undefined;
  /** Counts these steps, and compactions. After either, a scan goes on at a later revision. */
  interruptions = 0;
  readonly #world: World<HostsPlan>;
  /** Answers a query to the committed state of a part, by the name of its group. */
  readonly #readers = new Map<string, (query: Uint8Array) => KvAnswer | undefined>();
  /** By the name of the group. Parts without places are left out. */
  readonly #places = new Map<string, Places>();

  constructor(world: World<HostsPlan>) {
    this.#world = world;
  }

  follow(group: WatchedGroup): void {
    if (!group.name.startsWith(PART)) return;
    const { timeline } = this.#world;
    const machine = new NodeMachine(absentMachine, {
      nowMs: () => timeline.tick,
      defer: (task) => timeline.defer(null, task),
    });
    const read = (query: Uint8Array) => decodeAnswer(machine.localStore.query(query));
    this.#readers.set(group.name, read);
    let stepRevision = 0;
    group.onCommit = ({ kind, command }) => {
      if (kind !== 'command' || command.length === 0) return;
      const { firstWatchable } = machine.localStore.watchers;
      machine.apply(command);
      if (machine.localStore.watchers.firstWatchable !== firstWatchable) this.interruptions += 1;
      const [state, stamp] = [read(stateQuery), read(stampQuery)];
      const revision = Math.max(changedAt(state), changedAt(stamp));
      if (revision === stepRevision) return;
      stepRevision = revision;
      this.interruptions += 1;
      this.#take(group.name, stateIn(state)?.places ?? null);
      this.onStep();
    };
  }

  /** The size of the rows that the part has now. Undefined for other groups. */
  liveBytesOf(name: string): number | undefined {
    const rows = this.#readers.get(name)?.(rowsQuery);
    if (rows?.kind !== 'range') return undefined;
    return rows.kvs.reduce((sum, { key, value }) => sum + key.length + value.length + ROW_BYTES, 0);
  }

  refuteRemoval({ name, id }: Replica): void {
    if (!this.#places.has(name)) return;
    this.#world.fail('removal', id, `${name} is deleted, although it answers for places.`);
  }

  #take(name: string, places: Places | null): void {
    this.#places.delete(name);
    if (places === null) return;
    for (const [other, owned] of this.#places) {
      const shared = [owned.start, places.start].find((at) => includes(owned, at) && includes(places, at));
      if (shared !== undefined)
        this.#world.fail('two parts', null, `${other} and ${name} answer for ${JSON.stringify(shared)}.`);
    }
    this.#places.set(name, places);
  }
}

function changedAt(answer: KvAnswer | undefined): number {
  return answer?.kind === 'range' ? (answer.kvs[0]?.modRevision ?? 0) : 0;
}
