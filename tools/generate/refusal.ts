/** The mistakes in a specification, each with its place and a fix. */

export interface Refusal {
  /** 'spec/machines/server.machine.ts:31' */
  readonly place: string;
  /** From 1. Undefined if only the line is known. */
  readonly column?: number | undefined;
  /** What is wrong, and why. */
  readonly problem: string;
  /** What to do next. Empty for a message of the compiler. */
  readonly fix: string;
}

export function textOf(refusals: readonly Refusal[]): string {
  const placeOf = ({ place, column }: Refusal) => (column === undefined ? place : `${place}:${column}`);
  return refusals
    .flatMap((refusal) => [
      placeOf(refusal),
      `  ${refusal.problem}`,
      ...(refusal.fix === '' ? [] : [`  Fix: ${refusal.fix}`]),
    ])
    .join('\n');
}

/** The relation of a refusal to others. */
export interface Bearing {
  /**
   * A cause makes other checks fail, so it is shown without their refusals. A leftover can be a result of any
   * other mistake, so it is shown only if there is no other.
   */
  readonly rank?: 'cause' | 'leftover';
  /**
   * Refusals with the same topic have the same cause. Only the first is shown, with the places of the others.
   */
  readonly topic?: string;
}

type Found = Refusal & Bearing;

/** Collects refusals, so that one run shows all of them. */
export class Refusals {
  readonly #found: Found[] = [];

  add(place: string, problem: string, fix: string, bearing: Bearing & Pick<Refusal, 'column'> = {}): void {
    const known = this.#found.some((refusal) => refusal.place === place && refusal.problem === problem);
    if (!known) this.#found.push({ place, problem, fix, ...bearing });
  }

  get all(): readonly Found[] {
    return this.#found;
  }

  /** Only the causes, if there are any; null if there are no refusals. */
  get refused(): ChartRefused | null {
    const ranks = ['cause', undefined, 'leftover'] as const;
    const shown = ranks.map((rank) => this.#found.filter((found) => found.rank === rank));
    const first = shown.find((found) => found.length > 0);
    if (first === undefined) return null;
    return new ChartRefused(oneOfEachTopic(first), first === shown[2]);
  }

  /** Throws if there are refusals. */
  settle(): void {
    const { refused } = this;
    if (refused !== null) throw refused;
  }
}

function oneOfEachTopic(found: readonly Found[]): readonly Refusal[] {
  const shown = found.filter(
    ({ topic }, position) =>
      topic === undefined || found.findIndex((other) => other.topic === topic) === position,
  );
  return shown.map(({ place, column, problem, fix, topic }) => {
    const others = topic === undefined ? [] : found.filter((other) => other.topic === topic);
    return { place, column, problem: problem + sameAt(place, others), fix };
  });
}

/** The maximum number of other places in a message. */
const NAMED_PLACES = 3;

/** A sentence about the other places of a mistake; empty if there are none. */
export function sameAt(place: string, others: readonly { readonly place: string }[]): string {
  const places = [...new Set(others.map((other) => other.place))].filter((other) => other !== place);
  if (places.length === 0) return '';
  const more = places.length > NAMED_PLACES ? ` and ${places.length - NAMED_PLACES} more` : '';
  return ` The same at ${places.slice(0, NAMED_PLACES).join(', ')}${more}.`;
}

/** The specification has mistakes, so nothing was generated. */
export class ChartRefused extends Error {
  override readonly name = 'ChartRefused';
  readonly refusals: readonly Refusal[];
  /** True if all refusals can be results of mistakes that only the compiler finds. */
  readonly isLeftover: boolean;

  constructor(refusals: readonly Refusal[], isLeftover = false) {
    const count = refusals.length === 1 ? 'one mistake' : `${refusals.length} mistakes`;
    super(`Nothing was generated: spec/ has ${count}:\n${textOf(refusals)}`);
    this.refusals = refusals;
    this.isLeftover = isLeftover;
  }
}
