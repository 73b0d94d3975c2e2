/**
 * Finds operations that no other operation depends on. The search does not need to try every order of them.
 */
import type { Model, Nature } from './model.ts';
import type { Operation } from './operation.ts';
import type { Timeline } from './sorted-operations.ts';

type Dependence<Input, Output> = Pick<Model<unknown, Input, Output>, 'dependsOn'>;

export class Relevance<Input, Output> {
  readonly #timeline: Timeline<Input, Output>;
  readonly #model: Dependence<Input, Output>;
  readonly #natures: readonly Nature[];
  /** Caches the results of `isUnseen`. */
  readonly #unseen: (boolean | undefined)[] = [];
  /** Caches the results of `#causesOf`. */
  readonly #causes: (readonly number[] | undefined)[] = [];
  #groupsWithDependents: readonly number[] | undefined;

  constructor(
    timeline: Timeline<Input, Output>,
    model: Dependence<Input, Output>,
    natures: readonly Nature[],
  ) {
    this.#timeline = timeline;
    this.#model = model;
    this.#natures = natures;
  }

  /** True if no operation of the partition depends on this operation, whose outcome is known. */
  isUnseen(operation: number): boolean {
    this.#unseen[operation] ??= !this.#hasDependent(operation);
    return this.#unseen[operation];
  }

  /**
   * `next` holds the operations with a known outcome that can be placed next. Returns the groups of unknown
   * operations (see `Timeline.unknown`) that can change the result of one of those, directly or through
   * another unknown operation.
   */
  groupsFor(next: readonly number[]): readonly number[] {
    const groups = new Set<number>();
    for (const operation of next) {
      if (this.#natures[operation] === 'builds') return this.#allGroups();
      for (const group of this.#causesOf(operation)) groups.add(group);
    }
    if (groups.size > 0) for (const group of this.#groupsWithUnknownDependents()) groups.add(group);
    return [...groups];
  }

  /** Scans later operations first, because a dependent one usually follows soon. */
  #hasDependent(operation: number): boolean {
    const { known, unknown } = this.#timeline;
    const cause = known[operation] as Operation<Input, Output>;
    for (let after = operation + 1; after < known.length; after++) {
      if (this.#model.dependsOn(known[after] as Operation<Input, Output>, cause)) return true;
    }
    for (let before = operation - 1; before >= 0; before--) {
      const effect = known[before] as Operation<Input, Output>;
      if ((effect.return ?? cause.call) >= cause.call && this.#model.dependsOn(effect, cause)) return true;
    }
    return unknown.some((effect) => this.#model.dependsOn(effect, cause));
  }

  #causesOf(operation: number): readonly number[] {
    const known = this.#causes[operation];
    if (known !== undefined) return known;
    const effect = this.#timeline.known[operation] as Operation<Input, Output>;
    const causes = this.#allGroups().filter((group) => this.#model.dependsOn(effect, this.#firstOf(group)));
    this.#causes[operation] = causes;
    return causes;
  }

  /** The groups that an operation with an unknown outcome depends on. */
  #groupsWithUnknownDependents(): readonly number[] {
    const groups = this.#allGroups();
    this.#groupsWithDependents ??= groups.filter((cause) =>
      groups.some((effect) => this.#model.dependsOn(this.#firstOf(effect), this.#firstOf(cause))),
    );
    return this.#groupsWithDependents;
  }

  #allGroups(): readonly number[] {
    return Array.from({ length: this.#timeline.groups.length - 1 }, (_, group) => group);
  }

  /** All operations of a group have the same input, so the first one represents them. */
  #firstOf(group: number): Operation<Input, Output> {
    return this.#timeline.unknown[this.#timeline.groups[group] as number] as Operation<Input, Output>;
  }
}
