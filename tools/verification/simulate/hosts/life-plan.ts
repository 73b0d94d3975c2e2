/** Draws the whole life of a cluster: hosts join, retire and are lost, until no founder is left. */

import type { SeededRandom } from '../../../lib/seeded-random.ts';

/** What a release of the application uses, besides its own groups. */
export interface Release {
  readonly usesTable: boolean;
  /** Locks, maps and typed machines, and the port for clients. */
  readonly usesShared: boolean;
}

/**
 * `host` is an index. `lose` is a power loss, after which the host is started only by `revive`, once it was
 * removed. `deploy` restarts one member after the other. `cleanUp` removes the groups that no release opens.
 */
export type LifeStep =
  | { readonly kind: 'join' | 'retire' | 'lose' | 'remove' | 'revive'; readonly host: number }
  | { readonly kind: 'configure'; readonly copies: number }
  | { readonly kind: 'deploy'; readonly release: Release }
  | { readonly kind: 'drop' | 'cleanUp' };

export interface LifePlan {
  /** The number of hosts that found the cluster. The others join it. */
  readonly founders: number;
  readonly steps: readonly LifeStep[];
}

export const DEFAULT_COPIES = 3;

export function drawLife(random: SeededRandom): LifePlan {
  const founders = random.pick([1, 3, 3, 4]);
  const life = new Life(founders);
  for (let host = 0; host < founders; host += 1) {
    if (random.chance(0.3)) life.configure(random.pick([1, 2, 3, 4]));
    if (random.chance(0.3)) life.steps.push({ kind: 'drop' });
    if (random.chance(0.3)) life.growTo(life.size + random.between(1, 2));
    if (random.chance(0.5)) life.retire(host);
    else life.lose(host, random.pick([[], [], ['remove'], ['remove', 'revive']] as const));
  }
  life.growTo(Math.max(DEFAULT_COPIES, life.copies));
  return { founders, steps: life.steps };
}

/** Rolling deploys that end with `last`. They begin to use features, and some are rolled back. */
export function drawReleases(random: SeededRandom, last: Release) {
  const first = {
    usesTable: last.usesTable && random.chance(0.3),
    usesShared: last.usesShared && random.chance(0.3),
  };
  const later = random.chance(0.5) ? [last] : [last, first, last];
  const steps: LifeStep[] = later.map((release) => ({ kind: 'deploy', release }));
  if (random.chance(0.3)) steps.push({ kind: 'cleanUp' });
  return { release: first, steps };
}

/** A cluster of nodes replaces some of its founders. */
export function drawReplacements(random: SeededRandom, founders: number): readonly LifeStep[] {
  return Array.from({ length: random.between(1, Math.min(2, founders)) }, (_, host) => [
    { kind: 'join', host: founders + host } as const,
    { kind: 'retire', host } as const,
  ]).flat();
}

/** The number of hosts that ever take part. */
export function hostCountOf({ founders, steps }: LifePlan): number {
  return founders + steps.filter(({ kind }) => kind === 'join').length;
}

/** Adds the steps that make each departure one that the cluster must survive. */
class Life {
  readonly steps: LifeStep[] = [];
  copies = DEFAULT_COPIES;
  /** The number of hosts that are running. */
  size: number;
  #nextHost: number;

  constructor(founders: number) {
    this.size = founders;
    this.#nextHost = founders;
  }

  growTo(size: number): void {
    for (; this.size < size; this.size += 1) this.steps.push({ kind: 'join', host: this.#nextHost++ });
  }

  configure(copies: number): void {
    this.copies = copies;
    this.steps.push({ kind: 'configure', copies });
  }

  retire(host: number): void {
    // Three hosts remain, because a host that was lost earlier may still be one of three voters.
    this.growTo(Math.max(DEFAULT_COPIES, this.copies) + 1);
    this.steps.push({ kind: 'retire', host });
    this.size -= 1;
  }

  lose(host: number, next: readonly ('remove' | 'revive')[]): void {
    if (this.copies < DEFAULT_COPIES) this.configure(DEFAULT_COPIES);
    this.growTo(this.copies);
    this.steps.push({ kind: 'lose', host }, ...next.map((kind) => ({ kind, host })));
    this.size -= 1;
  }
}
