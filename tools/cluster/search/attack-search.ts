/**
 * Searches for harm with short runs that all end with attacks. An attack takes hardly longer than a random
 * phase, and most need no rare state to begin with. Where the edit matters, several other attacks follow.
 */

import type { SeededRandom } from '../../explore/seeded-random.ts';
import { AttackChoice } from './attack-choice.ts';
import { hasFalseExpectation, hasInconsistentView } from './beliefs.ts';
import { exploit } from './exploits.ts';
import { type Finding, findingOf } from './finding.ts';
import type { PhaseComparison } from './phase-comparison.ts';
import { takePhase } from './phases.ts';
import { prepare } from './prepared-clusters.ts';
import { drawRound, type Round } from './rounds.ts';
import { Run, type RunContext } from './run.ts';

/** In a search of `npm run verify`. */
export const ATTACK_RUNS = 6000;
const RUNS_IN_ROUND = 100;
const MOST_PHASES = 3;
/** The attacks that follow a false belief, or a step in which the cores differ. */
const FOLLOWING_ATTACKS = 4;
/** After this many differences, only a share of the attacks is compared. */
const WELL_KNOWN = 300;
const COMPARED_SHARE = 0.2;

export interface AttackOptions {
  readonly context: RunContext;
  readonly random: SeededRandom;
  readonly comparison: PhaseComparison | null;
  /** Branches that the edit affects. Attacks that take none of them are rarely compared. */
  readonly affected: ReadonlySet<number>;
  /** Called before each run. */
  readonly mayContinue: () => boolean;
  readonly harmWithoutFaults: (run: Run) => Finding | null;
}

export class AttackSearch {
  readonly #options: AttackOptions;
  readonly #choice = new AttackChoice();
  /** Rounds in which the cores have differed. */
  readonly #changedRounds: Round[] = [];

  constructor(options: AttackOptions) {
    this.#options = options;
  }

  search(runs: number): Finding | null {
    const { context, random, mayContinue } = this.#options;
    for (let count = 0; count < runs; count += RUNS_IN_ROUND) {
      const isKnown = this.#changedRounds.length > 0 && random.chance(0.6);
      const round = isKnown ? random.pick(this.#changedRounds) : drawRound(random);
      const first = Run.start(round.settings, context);
      for (let place = 0; place < RUNS_IN_ROUND; place += 1) {
        if (!mayContinue()) return null;
        const run = this.#prepared(first, round);
        const harm = findingOf(run) ?? this.#attack(run, round, FOLLOWING_ATTACKS);
        if (harm !== null) return harm;
      }
    }
    return null;
  }

  #prepared(first: Run, { eventMix }: Round): Run {
    const { random } = this.#options;
    const run = first.copy();
    for (let phase = random.below(MOST_PHASES + 1); phase > 0 && run.harm.violation === null; phase -= 1)
      takePhase(run, random, eventMix);
    if (run.harm.violation === null) prepare(run, random);
    return run;
  }

  /** The run stays as it is. */
  #attack(run: Run, round: Round, following: number): Finding | null {
    const { random, harmWithoutFaults } = this.#options;
    const attacked = run.copy();
    const changed = this.#begin(run, attacked, round);
    if (attacked.harm.violation !== null) return findingOf(attacked);
    const exploited = attacked.copy();
    exploit(exploited, random);
    if (exploited.harm.violation !== null) return findingOf(exploited);
    if (changed !== null && following === FOLLOWING_ATTACKS) this.#changedRounds.push(round);
    const isWrong = hasInconsistentView(attacked) || hasFalseExpectation(attacked);
    const harm = isWrong ? harmWithoutFaults(attacked) : null;
    if (harm !== null || (!isWrong && changed === null)) return harm;
    for (let count = 0; count < following; count += 1) {
      const next = isWrong || random.chance(0.5) ? attacked : (changed ?? attacked);
      const found = this.#attack(next, round, 0);
      if (found !== null) return found;
    }
    return null;
  }

  /** Returns the run at the first step in which the cores differ, or null. */
  #begin(before: Run, attacked: Run, { eventMix }: Round): Run | null {
    const { random, context } = this.#options;
    const { branches } = context.effects;
    const takenBefore = branches.length;
    const attack = this.#choice.draw(attacked, random);
    this.#choice.begin(attack, attacked, random, eventMix);
    if (attacked.harm.violation !== null) return null;
    if (this.#hasAffected(branches.slice(takenBefore)))
      return this.#firstDifference(before, attacked, attack);
    this.#choice.learn(attack, false);
    return null;
  }

  #hasAffected(taken: readonly number[]): boolean {
    const { affected, random } = this.#options;
    return affected.size === 0 || taken.some((branch) => affected.has(branch)) || random.chance(0.05);
  }

  #firstDifference(before: Run, after: Run, attack: number): Run | null {
    const { comparison, random } = this.#options;
    if (comparison === null) return null;
    if (comparison.differences > WELL_KNOWN && !random.chance(COMPARED_SHARE)) return null;
    const changed = comparison.firstDifference(before, after);
    this.#choice.learn(attack, changed !== null);
    return changed;
  }
}
