/** The actors of a system, and the interned local states, messages and histories seen so far. */

import { namelessForm } from './canonical-form.ts';
import { InternedValues, type Permutation, permutationsOf } from './interned-values.ts';
import type { Spending } from './spending.ts';

export interface Addressed {
  /** The name of the receiver. */
  readonly to: string;
}

/** The indexes in `spending` of the budgets for the faults that the model checker injects. */
export interface Faults {
  /**
   * The budget for explicit message loss. Even if it is 0, the search covers runs that never deliver a
   * message.
   */
  readonly drop: number;
  /** The budget for duplication: deliveries that leave a copy of the message in flight. */
  readonly duplicate: number;
  readonly crash: number;
}

export interface SpaceOptions<Local, History> {
  /** All actors are interchangeable. */
  readonly actors: readonly string[];
  readonly spending: Spending;
  readonly faults: Faults;
  /** The maximum number of equal messages in flight, a small integer. Further ones are lost. */
  readonly maxCopies: number;
  /** The initial history. */
  readonly noHistory: History;
  /** The name of the actor that is in this state. */
  ownerOf(local: Local): string;
}

export class StateSpace<Local = unknown, Message extends Addressed = Addressed, History = unknown> {
  readonly actors: readonly string[];
  readonly spending: Spending;
  readonly faults: Faults;
  readonly maxCopies: number;
  readonly permutations: readonly Permutation[];
  readonly locals: InternedValues<Local>;
  readonly messages: InternedValues<Message>;
  readonly histories: InternedValues<History>;
  readonly #options: SpaceOptions<Local, History>;
  readonly #shapes: number[] = [];
  readonly #shapeNumbers = new Map<string, number>();
  readonly #receivers: number[] = [];

  constructor(options: SpaceOptions<Local, History>) {
    const { actors, noHistory } = options;
    this.actors = actors;
    this.spending = options.spending;
    this.faults = options.faults;
    this.maxCopies = options.maxCopies;
    this.permutations = permutationsOf(actors);
    this.locals = new InternedValues(this.permutations);
    this.messages = new InternedValues(this.permutations);
    this.histories = new InternedValues(this.permutations);
    this.histories.numberOf(noHistory);
    this.#options = options;
  }

  /** The index of the actor that is in this state. */
  actorIndexOf(local: Local): number {
    return this.actors.indexOf(this.#options.ownerOf(local));
  }

  /**
   * The shape of a local state: a number that is equal for states that differ only in actor names. States
   * that differ in other ways may have the same shape too.
   */
  shapeOf(local: number): number {
    const known = this.#shapes[local];
    if (known !== undefined) return known;
    for (let number = this.#shapes.length; number <= local; number += 1)
      this.#shapes.push(this.#findShape(number));
    return this.#shapes[local] as number;
  }

  /** The index of the receiver in `actors`. */
  receiverOf(message: number): number {
    const known = this.#receivers[message];
    if (known !== undefined) return known;
    for (let number = this.#receivers.length; number <= message; number += 1) {
      this.#receivers.push(this.actors.indexOf(this.messages.valueOf(number).to));
    }
    return this.#receivers[message] as number;
  }

  #findShape(local: number): number {
    const value = this.locals.valueOf(local);
    const form = namelessForm(value, this.#options.ownerOf(value), this.actors);
    const shape = this.#shapeNumbers.get(form) ?? this.#shapeNumbers.size;
    this.#shapeNumbers.set(form, shape);
    return shape;
  }
}
