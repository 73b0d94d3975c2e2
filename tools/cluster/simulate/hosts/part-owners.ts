/**
 * Checks that at most one part answers for a place. It applies the committed entries of each part to a store
 * of its own, so it knows the state of the part before any server acts on it.
 */

import { absentMachine } from '../../../../runtime/raft/absent-machine.ts';
import { NodeMachine } from '../../../../runtime/shared/node-machine.ts';
import { decodeAnswer } from '../../../../runtime/store/answer-encoding.ts';
import type { KvAnswer } from '../../../../runtime/store/answers.ts';
import { onlyKey, range } from '../../../../runtime/store/build-requests.ts';
import { encodeRequest } from '../../../../runtime/store/request-encoding.ts';
import { PART } from '../../../../runtime/tables/host-tables.ts';
import { INCOMING, readState, stateIn } from '../../../../runtime/tables/part-state.ts';
import { includes, type Places } from '../../../../runtime/tables/table-record.ts';
import type { World } from '../world.ts';
import type { HostsPlan } from './hosts-plan.ts';
import type { Replica } from './replica.ts';
import type { WatchedGroup } from './watched-groups.ts';

const stateQuery = encodeRequest(readState);
const stampQuery = encodeRequest(range(onlyKey(INCOMING)));

export class PartOwners {
  /** Called when a step of a handover is committed: a part has a new state, or a new stamp. */
  onStep: () => void = () => undefined;
  readonly #world: World<HostsPlan>;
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
    let stepRevision = 0;
    group.onCommit = ({ kind, command }) => {
      if (kind !== 'command' || command.length === 0) return;
      machine.apply(command);
      const [state, stamp] = [read(stateQuery), read(stampQuery)];
      const revision = Math.max(changedAt(state), changedAt(stamp));
      if (revision === stepRevision) return;
      stepRevision = revision;
      this.#take(group.name, stateIn(state)?.places ?? null);
      this.onStep();
    };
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
