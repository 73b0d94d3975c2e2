/** The generator's diagnostics. A refusal is one error in a specification, with its location and a fix. */

export interface Refusal {
  /** 'spec/machines/server.machine.ts:31' */
  readonly location: string;
  /** From 1. Undefined if only the line is known. */
  readonly column?: number | undefined;
  /** What is wrong, and why. */
  readonly problem: string;
  /** What to do next. Empty for a message of the compiler. */
  readonly fix: string;
}

export function textOf(refusals: readonly Refusal[]): string {
  const locationOf = ({ location, column }: Refusal) =>
    column === undefined ? location : `${location}:${column}`;
  return refusals
    .flatMap((refusal) => [
      locationOf(refusal),
      `  ${refusal.problem}`,
      ...(refusal.fix === '' ? [] : [`  Fix: ${refusal.fix}`]),
    ])
    .join('\n');
}

/** How a refusal is ranked and grouped with others. */
export interface Grouping {
  /**
   * A 'cause' makes other checks fail, so it hides all refusals of a lower rank. A 'secondary' refusal may be
   * a follow-up of any other error, so it is shown only if there is no other.
   */
  readonly rank?: 'cause' | 'secondary';
  /**
   * Refusals with the same topic have the same cause. Only the first is shown, with the others' locations.
   */
  readonly topic?: string;
}

type Found = Refusal & Grouping;

/** Collects refusals, so that one run shows all of them. */
export class Refusals {
  readonly #found: Found[] = [];

  add(
    location: string,
    problem: string,
    fix: string,
    grouping: Grouping & Pick<Refusal, 'column'> = {},
  ): void {
    const known = this.#found.some((refusal) => refusal.location === location && refusal.problem === problem);
    if (!known) this.#found.push({ location, problem, fix, ...grouping });
  }

  get all(): readonly Found[] {
    return this.#found;
  }

  /** The refusals of the highest rank that occurs; null if there are none. */
  get refused(): ChartRefused | null {
    const ranks = ['cause', undefined, 'secondary'] as const;
    const shown = ranks.map((rank) => this.#found.filter((found) => found.rank === rank));
    const first = shown.find((found) => found.length > 0);
    if (first === undefined) return null;
    return new ChartRefused(oneOfEachTopic(first), first === shown[2]);
  }

  /** Throws if there are refusals. */
  throwIfAny(): void {
    const { refused } = this;
    if (refused !== null) throw refused;
  }
}

function oneOfEachTopic(found: readonly Found[]): readonly Refusal[] {
  const shown = found.filter(
    ({ topic }, position) =>
      topic === undefined || found.findIndex((other) => other.topic === topic) === position,
  );
  return shown.map(({ location, column, problem, fix, topic }) => {
    const others = topic === undefined ? [] : found.filter((other) => other.topic === topic);
    return { location, column, problem: problem + sameAt(location, others), fix };
  });
}

/** The maximum number of other locations in a message. */
const MAX_LISTED_LOCATIONS = 3;

/** A sentence that lists the other locations of an error; empty if there are none. */
export function sameAt(location: string, others: readonly { readonly location: string }[]): string {
  const locations = [...new Set(others.map((other) => other.location))].filter((other) => other !== location);
  if (locations.length === 0) return '';
  const more =
    locations.length > MAX_LISTED_LOCATIONS ? ` and ${locations.length - MAX_LISTED_LOCATIONS} more` : '';
  return ` Also at ${locations.slice(0, MAX_LISTED_LOCATIONS).join(', ')}${more}.`;
}

/** The specification has errors, so nothing was generated. */
export class ChartRefused extends Error {
  override readonly name = 'ChartRefused';
  readonly refusals: readonly Refusal[];
  /** True if all refusals may result from errors that only the compiler finds. */
  readonly isSecondary: boolean;

  constructor(refusals: readonly Refusal[], isSecondary = false) {
    const count = refusals.length === 1 ? 'one error' : `${refusals.length} errors`;
    super(`Nothing was generated: spec/ has ${count}:\n${textOf(refusals)}`);
    this.refusals = refusals;
    this.isSecondary = isSecondary;
  }
}
