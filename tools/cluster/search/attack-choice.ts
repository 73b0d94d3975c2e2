/**
 * Chooses attacks. An edit may matter only in some of them, so those in which the core does something else
 * than the one from before the edit are chosen more often.
 */

import type { SeededRandom } from '../../explore/seeded-random.ts';
import { delayTransfer } from './delay-transfer.ts';
import { takeEarlySnapshot } from './early-snapshot.ts';
import { interruptElection } from './interrupted-election.ts';
import { delaySnapshot } from './late-snapshot.ts';
import { leadInTurn } from './lead-in-turn.ts';
import { moveOn } from './move-on.ts';
import { returnOldLeader } from './old-leader.ts';
import { overlapChanges } from './overlapping-changes.ts';
import type { EventMix } from './phases.ts';
import { tryPromises } from './promises.ts';
import { replaceEnd } from './replace-end.ts';
import type { Run } from './run.ts';
import { decideDuringWrites } from './slow-disks.ts';
import { splitVotes } from './split-votes.ts';
import { surpassLeader } from './surpass-leader.ts';

interface Attack {
  readonly begin: (run: Run, random: SeededRandom, eventMix: EventMix) => void;
  /** It is useless in clusters without leases. */
  readonly needsLeases?: true;
}

const attacks: readonly Attack[] = [
  { begin: leadInTurn },
  { begin: splitVotes },
  { begin: replaceEnd },
  { begin: surpassLeader },
  { begin: decideDuringWrites },
  { begin: returnOldLeader },
  { begin: delaySnapshot },
  { begin: takeEarlySnapshot },
  { begin: moveOn },
  { begin: overlapChanges },
  { begin: delayTransfer },
  { begin: interruptElection, needsLeases: true },
  { begin: tryPromises, needsLeases: true },
];

/** The weight of the attack with the highest share of differences. Attacks without any have 1. */
const MOST = 8;

export class AttackChoice {
  readonly #tried = attacks.map(() => 1);
  readonly #differed = attacks.map(() => 0);

  /** Returns the place of an attack. */
  draw({ settings }: Run, random: SeededRandom): number {
    const shares = attacks.map((_, place) => (this.#differed[place] ?? 0) / (this.#tried[place] ?? 1));
    const highest = Math.max(...shares, Number.MIN_VALUE);
    const weights = attacks.map(({ needsLeases }, place) =>
      needsLeases && !settings.limits.leaseLimits ? 0 : 1 + ((MOST - 1) * (shares[place] ?? 0)) / highest,
    );
    let rest = random.fraction() * weights.reduce((sum, weight) => sum + weight, 0);
    const drawn = weights.findIndex((weight) => {
      rest -= weight;
      return rest < 0;
    });
    return Math.max(0, drawn);
  }

  begin(place: number, run: Run, random: SeededRandom, eventMix: EventMix): void {
    attacks[place]?.begin(run, random, eventMix);
  }

  /** Whether the cores have differed in this attack. */
  learn(place: number, hasDiffered: boolean): void {
    this.#tried[place] = (this.#tried[place] ?? 0) + 1;
    if (hasDiffered) this.#differed[place] = (this.#differed[place] ?? 0) + 1;
  }
}
