/**
 * Finds dead messages, which the search may drop. A message is dead in a local state if it would cause no
 * change and no response there or in any state reachable from it. Only the transitions found so far are
 * known, so this is an assumption that must be confirmed when the search ends.
 */

import { budgetOf } from '../bounds.ts';
import type { Cluster } from '../cluster.ts';
import type { Action, Actions } from './memoized-steps.ts';

/**
 * Indexed by message id: a bit set of the local states in which the message is dead. Only messages to the
 * first server have an entry.
 */
type DeadBits = (Uint8Array | undefined)[];

const restarts = budgetOf('restarts');

const mayCrash = 0;
const crashesNoMore = 1;

export class DeadMessages {
  readonly #cluster: Cluster;
  readonly #actions: Actions;
  /** For each server, a permutation that maps it to the first one, whose dead messages are computed. */
  readonly #toFirst: readonly number[];
  /** Indexed by phase: while a crash is still possible, and afterwards, when more messages are dead. */
  #dead: readonly DeadBits[] = [[], []];
  /** The entries of `#dead` that the search has relied on since they were computed. */
  #relied: readonly DeadBits[] = [[], []];

  constructor(cluster: Cluster, actions: Actions) {
    this.#cluster = cluster;
    this.#actions = actions;
    this.#toFirst = cluster.servers.map((_, server) =>
      cluster.permutations.findIndex(({ indexes }) => indexes[server] === 0),
    );
  }

  /** Returns the phase, which says whether a server may still crash. */
  phaseOf(spent: number): number {
    return this.#cluster.spending.canSpend(spent, restarts) ? mayCrash : crashesNoMore;
  }

  /** True if the message is assumed to be dead in this local state of its receiver. */
  isDead(message: number, local: number, phase: number): boolean {
    const dead = this.#dead[phase] as DeadBits;
    if (dead.length === 0) return false;
    const permutation = this.#toFirst[this.#cluster.receiverOf(message)] as number;
    const first = this.#cluster.messages.renamed(message, permutation);
    const bits = dead[first];
    if (bits === undefined) return false;
    const bit = this.#cluster.locals.renamed(local, permutation);
    if (bit >>> 3 >= bits.length || !hasBit(bits, bit)) return false;
    setBit((this.#relied[phase] as DeadBits)[first] as Uint8Array, bit);
    return true;
  }

  /**
   * Recomputes the dead messages from all known local states. Returns true if every assumption that the
   * search relied on still holds.
   */
  learn(): boolean {
    const relied = this.#relied;
    const { messages, permutations } = this.#cluster;
    for (let message = messages.size - 1; message >= 0; message -= 1) {
      for (const permutation of permutations.keys()) messages.renamed(message, permutation);
    }
    this.#dead = [
      this.#deadIn(this.#actions.list),
      this.#deadIn(this.#actions.list.filter(({ isCrash }) => !isCrash)),
    ];
    this.#relied = this.#dead.map((all) => all.map((bits) => bits && new Uint8Array(bits.length)));
    return relied.every((bits, phase) => isWithin(bits, this.#dead[phase] as DeadBits));
  }

  #deadIn(actions: readonly Action[]): DeadBits {
    const { messages, locals } = this.#cluster;
    const sources = sourcesPerLocal(this.#cluster, actions);
    const known = [...sources.keys()];
    const dead: DeadBits = [];
    for (let message = 0; message < messages.size; message += 1) {
      if (this.#cluster.receiverOf(message) !== 0) continue;
      const alive = new Set(known.filter((local) => this.#actions.wouldChange(local, message)));
      for (const local of alive) for (const source of sources.get(local) ?? []) alive.add(source);
      const bits = new Uint8Array((locals.size >>> 3) + 1);
      for (const local of known) {
        if (!alive.has(local)) setBit(bits, local);
      }
      dead[message] = bits;
    }
    return dead;
  }
}

const hasBit = (bits: Uint8Array, bit: number) => (((bits[bit >>> 3] as number) >>> (bit & 7)) & 1) === 1;

function setBit(bits: Uint8Array, bit: number): void {
  bits[bit >>> 3] = (bits[bit >>> 3] as number) | (1 << (bit & 7));
}

/** True if every bit that is set in `one` is set in `other`. */
function isWithin(one: DeadBits, other: DeadBits): boolean {
  return one.every((bits, message) => {
    const others = other[message];
    return bits === undefined || bits.every((byte, at) => (byte & ~(others?.[at] ?? 0)) === 0);
  });
}

/** The predecessors of each local state of the first server. Steps of others count too, after renaming. */
function sourcesPerLocal(
  { permutations, locals }: Cluster,
  actions: readonly Action[],
): ReadonlyMap<number, readonly number[]> {
  const sources = new Map<number, number[]>();
  const sourcesOf = (local: number) => {
    const known = sources.get(local) ?? [];
    sources.set(local, known);
    return known;
  };
  for (const { server, before, after } of actions) {
    for (const [permutation, { indexes }] of permutations.entries()) {
      if (indexes[server] !== 0) continue;
      const from = locals.renamed(before, permutation);
      sourcesOf(from);
      if (after !== before) sourcesOf(locals.renamed(after, permutation)).push(from);
    }
  }
  return sources;
}
