/** The properties of a system, evaluated on numbered local states. */

import type { InternedValues } from '../../../verification/explore/engine/interned-values.ts';
import type { Now, System } from '../system.ts';
import { SystemMistake } from '../system-mistake.ts';
import type { SystemViolation } from '../violation.ts';
import { Condition, type Snapshots } from './condition.ts';

/** In a list of agreed values: no actor has had a value yet. */
export const undecided = -1;

export interface Judgement {
  readonly violation: SystemViolation | null;
  /** For each `agree` property, the number of its value. */
  readonly agreed: readonly number[];
  /** True if `until` holds. */
  readonly isOver: boolean;
}

export interface LeadsTo {
  readonly trigger: Condition<boolean>;
  readonly goal: Condition<boolean>;
}

type AnyNow = Now<System['actors']>;

export class Properties {
  readonly leadsTo: readonly LeadsTo[];
  /** The titles of the conditions that returned nothing but `undefined`, or of `agree` no value. */
  readonly silent = new Set<string>();
  /** The titles of the `agree` properties for which an actor has had a value, and then none. */
  readonly forgotten = new Set<string>();
  readonly #never: readonly Condition<boolean>[];
  readonly #agree: readonly Condition<readonly number[]>[];
  readonly #until: Condition<boolean>;
  readonly #values: InternedValues<unknown>;

  constructor(given: System, snapshots: Snapshots, values: InternedValues<unknown>) {
    const { never = {}, agree = {}, leadsTo = {}, until = () => false } = given;
    const predicate = (title: string, holds: (now: AnyNow, before: AnyNow) => unknown) => {
      this.silent.add(title);
      return new Condition(title, (now, before) => this.#truthOf(title, holds(now, before)), snapshots);
    };
    this.#values = values;
    this.#never = Object.entries(never).map(([title, happens]) => predicate(title, happens));
    this.#agree = Object.entries(agree).map(([title, valuesIn]) => {
      this.silent.add(title);
      return new Condition(title, (now) => this.#numbersOf(title, valuesIn(now)), snapshots);
    });
    this.#until = new Condition('until', (now) => Boolean(until(now)), snapshots);
    this.leadsTo = Object.entries(leadsTo).map(([title, [trigger, goal]]) => ({
      trigger: predicate(title, trigger),
      goal: predicate(`${title} (its second condition)`, goal),
    }));
  }

  get readSeveralSnapshots(): boolean {
    const live = this.leadsTo.flatMap(({ trigger, goal }) => [trigger, goal]);
    return [...this.#never, ...this.#agree, ...live].some(({ readsSeveral }) => readsSeveral);
  }

  /** `slots` has the local states after a step, followed by those before it. */
  judge(slots: readonly number[], past: readonly number[], isMidStep = false): Judgement {
    const resultOf = <Result>(condition: Condition<Result>) =>
      isMidStep ? condition.withinStep(slots) : condition.in(slots);
    const violated = (kind: 'never' | 'agree', title: string, values: readonly unknown[]) => ({
      violation: { kind, title, values, ending: null },
      agreed: past,
      isOver: false,
    });
    for (const condition of this.#never)
      if (resultOf(condition)) return violated('never', condition.title, []);
    const agreed: number[] = [];
    for (const [index, condition] of this.#agree.entries()) {
      const values = resultOf(condition) ?? [];
      if (!isMidStep && values.length < condition.in(slots.slice(slots.length / 2)).length)
        this.forgotten.add(condition.title);
      const earlier = past[index] ?? undecided;
      const first = earlier === undecided ? (values[0] ?? undecided) : earlier;
      const other = values.find((value) => value !== first);
      if (other !== undefined)
        return violated('agree', condition.title, [this.#values.valueOf(first), this.#values.valueOf(other)]);
      agreed.push(first);
    }
    return { violation: null, agreed, isOver: !isMidStep && this.#until.in(slots) };
  }

  #truthOf(title: string, result: unknown): boolean {
    if (result instanceof Promise || typeof result === 'function')
      throw new SystemMistake(
        `The condition '${title}' returns a ${result instanceof Promise ? 'promise' : 'function'}.`,
        'Return true or false.',
      );
    if (result !== undefined) this.silent.delete(title);
    return Boolean(result);
  }

  #numbersOf(title: string, values: readonly unknown[]): readonly number[] {
    const defined = values.filter((value) => value !== undefined);
    if (defined.length > 0) this.silent.delete(title);
    return defined.map((value) => this.#values.numberOf(value));
  }
}
