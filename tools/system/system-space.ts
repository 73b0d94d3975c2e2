/** The state space of a system. Actors with the same machine and settings are treated as symmetric. */

import { canonicalForm } from '../explore/canonical-form.ts';
import { Spending } from '../explore/spending.ts';
import { StateSpace } from '../explore/state-space.ts';
import { inputOf } from './actor-input.ts';
import type { ActorState } from './actor-state.ts';
import type { Agreed } from './conditions.ts';
import type { OutsideEvents } from './outside-events.ts';
import type { System } from './system.ts';
import type { Message } from './system-event.ts';

export type SystemSpace = StateSpace<ActorState, Message, Agreed>;

/** The indexes of the fault budgets. */
const faults = { duplicate: 0, crash: 1, drop: 2 };

/**
 * The maximum number of equal messages in flight. Senders may retransmit without limit, so further copies are
 * dropped to keep the state space finite.
 */
const maxCopies = 2;

/** `named` lists the actors that are excluded from symmetry reduction. */
export function systemSpace(given: System, outside: OutsideEvents, named: ReadonlySet<string>): SystemSpace {
  const names = Object.keys(given.actors);
  const keys = names.map((name) => (named.has(name) ? name : symmetryKeyOf(given, outside, name)));
  const firsts = keys.map((key) => keys.indexOf(key));
  // Symmetric actors must be adjacent.
  const order = [...names.keys()].sort(
    (one, other) => (firsts[one] as number) - (firsts[other] as number) || one - other,
  );
  return new StateSpace<ActorState, Message, Agreed>({
    actors: order.map((index) => names[index] as string),
    kinds: order.map((index) => firsts[index] as number),
    spending: new Spending([given.network?.duplicates ?? 0, given.crashes ?? 0, 0]),
    faults,
    maxCopies,
    sortsLists: false,
    noHistory: new Map(),
    ownerOf: ({ actor }) => actor,
  });
}

const machineNumbers = new WeakMap<object, number>();
let machineCount = 0;

/** A key that is equal for actors that differ only in their names. */
function symmetryKeyOf(given: System, outside: OutsideEvents, name: string): string {
  const { actors, disk = {} } = given;
  const machine = actors[name] as object;
  const number = machineNumbers.get(machine) ?? machineCount++;
  machineNumbers.set(machine, number);
  const fields = (disk as Readonly<Record<string, unknown>>)[name] ?? [];
  return canonicalForm(
    [number, fields, inputOf(given, name), outside.get(name) ?? []],
    new Map([[name, 'self']]),
  );
}
