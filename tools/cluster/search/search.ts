/**
 * Searches small clusters for safety and liveness violations, in rounds. Each round has its own cluster and a
 * subset of the event kinds, because a subset reaches rarer states than all kinds together.
 */

import type { ServerCore } from '../../../runtime/raft/server-core.ts';
import { invariants } from '../../../spec/invariants.ts';
import { SeededRandom } from '../../explore/seeded-random.ts';
import { listActions } from './actions.ts';
import { AttackSearch } from './attack-search.ts';
import { attack, letRivalsWin } from './attacks.ts';
import { hasInconsistentView } from './beliefs.ts';
import { DesignRules, violationOf } from './design-rules.ts';
import { elect } from './elections.ts';
import { checkLiveness, type Finding, findingOf, repeat, repeatActions, STANDSTILL } from './finding.ts';
import { KeptRuns } from './kept-runs.ts';
import { findLockViolation, type LockFinding } from './locks/find-lock-harm.ts';
import { type Comparison, PhaseComparison } from './phase-comparison.ts';
import { everyone, takePhase } from './phases.ts';
import { forgetfulRestart } from './restart.ts';
import { findRivals } from './rivals.ts';
import { drawRound, type Round, simplerRound } from './rounds.ts';
import { Run, type RunContext } from './run.ts';
import { RunEffects } from './run-effects.ts';
import { RunPool } from './run-pool.ts';
import { isLockBranch } from './searched-branches.ts';
import { shorten } from './shorten.ts';
import { kindOfState } from './state-kinds.ts';

export interface SearchOptions {
  readonly core: ServerCore;
  readonly seed: number;
  /** Called after each phase with the number of phases so far. */
  readonly mayContinue: (phases: number) => boolean;
  /** The core from before the edit. The search continues from phases in which the two differ. */
  readonly oldCore?: ServerCore | null;
  /** Transitions of the charts that an edit affects. Runs that have taken one are continued more often. */
  readonly affectedBranches?: ReadonlySet<number>;
  /**
   * After a liveness violation, the search continues for this many phases, because the same bug may also lose
   * data. Default: 40,000.
   */
  readonly phasesAfterStandstill?: number;
  /** The number of short runs with attacks that precede the rounds: see attack-search.ts. Default: 0. */
  readonly attackRuns?: number;
  /** The search begins with these runs, see known-runs.ts. */
  readonly knownRuns?: readonly Pick<Finding, 'settings' | 'actions'>[];
}

export interface SearchResult {
  readonly harm: Finding | LockFinding | null;
  /** One run for each internal invariant that was broken. */
  readonly brokenRules: readonly Finding[];
  readonly phases: number;
  /** The transitions that were taken, by their numbers in searched-branches.ts. */
  readonly branches: ReadonlySet<number>;
  /** How often transitions were taken that the edit affects. */
  readonly affectedCount: number;
  /** Null without an old core. */
  readonly comparison: Comparison | null;
}

const ROUND_PHASES = 400;
/** The number of lock runs per round. It is multiplied by 100 if the edit affects the lock request chart. */
const LOCK_RUNS = 30;
/** The fraction of new state classes whose runs are checked against the internal invariants. */
const RULES_SHARE = 0.1;
/** Replaces RULES_SHARE for runs that continue from a divergence or a suspicious state. */
const RULES_SHARE_AFTER_CHANGE = 0.3;
/** The probability that a server which could be elected without a committed entry is made to campaign. */
const RIVAL_SHARE = 0.6;
/** The fraction of new state classes in which a server is restarted to check that it loses no state. */
const RESTART_SHARE = 0.3;
/** A counterexample of at most this many actions is not simplified further. */
const SHORT_RUN = 15;
const SIMPLER_ROUNDS = 6;
/** The phases per round if an edit affects only locks. */
const LOCK_ONLY_PHASES = 200;
/** How many phases the search continues from a run that broke an internal invariant. */
const FOLLOWING_PHASES = 1000;
const PHASES_AFTER_STANDSTILL = 40_000;
/** How many phases the search continues from a divergence or a suspicious state. */
const CHANGED_PHASES = 150;
/**
 * Once the cores have diverged this often, only COMPARED_SHARE of all phases are replayed on the old core.
 */
const WELL_KNOWN = 300;
/** The probability that a phase is replayed on the old core although it took no affected transition. */
const COMPARED_SHARE = 0.1;

interface SearchedRound extends Round {
  /** Overrides the fraction of runs that are checked against the internal invariants. */
  readonly rulesShare?: number;
}

/** Deterministic, if `mayContinue` is. */
export function search(options: SearchOptions): SearchResult {
  return new Search(options).run();
}

class Search {
  readonly #options: SearchOptions;
  readonly #random: SeededRandom;
  readonly #context: RunContext;
  readonly #effects = new RunEffects();
  readonly #rules: DesignRules;
  readonly #taken = new Set<number>();
  readonly #affected: ReadonlySet<number>;
  /** Rounds in which affected transitions were taken. */
  readonly #affectedRounds: Round[] = [];
  /** Rounds in which the cores have differed. */
  readonly #changedRounds: Round[] = [];
  /** How often each coarse state class was new in a round. */
  readonly #seenKinds = new Map<number, number>();
  readonly #comparison: PhaseComparison | null;
  /** Runs before and after a phase in which the cores differ. */
  readonly #changedRuns: KeptRuns;
  /** Runs in a suspicious state, see beliefs.ts. */
  readonly #suspiciousRuns: KeptRuns;
  #phases = 0;
  #rounds = 0;
  /** The number of the round in which the current runs began, see kept-runs.ts. */
  #family = 0;
  #maxPhases = Number.POSITIVE_INFINITY;
  /** The first liveness violation. */
  #livenessViolation: Finding | null = null;
  /** How often affected transitions were taken. */
  #affectedCount = 0;
  /** True while the search continues from a broken internal invariant. */
  #isFollowing = false;
  /** True while the search looks for a shorter counterexample. */
  #isSimplifying = false;

  constructor(options: SearchOptions) {
    this.#options = options;
    this.#random = new SeededRandom(options.seed, 'search');
    this.#changedRuns = new KeptRuns(this.#random);
    this.#suspiciousRuns = new KeptRuns(this.#random);
    this.#context = { core: options.core, effects: this.#effects };
    this.#rules = new DesignRules(this.#context);
    this.#affected = options.affectedBranches ?? new Set();
    this.#comparison = options.oldCore ? new PhaseComparison(options.oldCore, options.core) : null;
  }

  run(): SearchResult {
    let harm: SearchResult['harm'] = this.#repeatKnownRuns() ?? this.#searchWithAttacks();
    while (harm === null && this.#mayContinue()) harm = this.#searchLocks() ?? this.#searchRound();
    harm ??= this.#livenessViolation;
    return {
      harm: harm?.kind === 'cluster' ? this.#simplest(harm) : harm,
      brokenRules: [...this.#rules.broken.values()].map((rule) => this.#shortenRule(rule)),
      phases: this.#phases,
      branches: this.#taken,
      affectedCount: this.#affectedCount,
      comparison: this.#comparison && {
        steps: this.#comparison.steps,
        differences: this.#comparison.differences,
      },
    };
  }

  #mayContinue(): boolean {
    if (this.#isSimplifying) return true;
    return this.#phases < this.#maxPhases && this.#options.mayContinue(this.#phases);
  }

  #repeatKnownRuns(): Finding | null {
    for (const known of this.#options.knownRuns ?? []) {
      const run = repeatActions(known, this.#context);
      const harm = findingOf(run) ?? this.#checkFaultFree(run);
      if (harm !== null) return harm;
    }
    return null;
  }

  #searchWithAttacks(): Finding | null {
    const { seed, attackRuns = 0 } = this.#options;
    const attacks = new AttackSearch({
      context: this.#context,
      random: new SeededRandom(seed, 'attacks'),
      comparison: this.#comparison,
      affected: this.#affected,
      mayContinue: () => {
        this.#phases += 1;
        this.#countBranches();
        return this.#mayContinue();
      },
      harmWithoutFaults: (run) => this.#checkFaultFree(run),
    });
    return attacks.search(attackRuns);
  }

  #searchLocks(): LockFinding | null {
    const isAffected = [...this.#affected].some(isLockBranch);
    return findLockViolation(this.#random, isAffected ? LOCK_RUNS * 100 : LOCK_RUNS, this.#taken);
  }

  /** A long run is hard to follow, so the search looks for a shorter one in simpler clusters. */
  #simplest(harm: Finding): Finding {
    const shortened = (found: Finding) => shorten(found, (fewer) => repeat(fewer, this.#context));
    let shortest = shortened(harm);
    this.#isSimplifying = true;
    for (let round = 0; round < SIMPLER_ROUNDS && shortest.actions.length > SHORT_RUN; round += 1) {
      const simpler = simplerRound(harm.settings, this.#random);
      this.#livenessViolation = null;
      const first = Run.start(simpler.settings, this.#context);
      const found = this.#continue(first, simpler, ROUND_PHASES) ?? this.#livenessViolation;
      const other = found?.violation.id === harm.violation.id ? shortened(found) : shortest;
      if (other.actions.length < shortest.actions.length) shortest = other;
    }
    return shortest;
  }

  #shortenRule(broken: Finding): Finding {
    const rules = invariants.filter(({ id }) => id === broken.violation.id);
    return shorten(broken, (fewer) => violationOf(rules, fewer, this.#context));
  }

  /**
   * Half of the rounds reuse the settings of an earlier round in which the cores diverged or affected
   * transitions were taken.
   */
  #searchRound(): Finding | null {
    const random = this.#random;
    for (const runs of [this.#suspiciousRuns, this.#changedRuns])
      if (!runs.isEmpty && random.chance(0.4)) return this.#continueKept(runs.draw());
    this.#rounds += 1;
    this.#family = this.#rounds;
    const known = this.#changedRounds.length > 0 ? this.#changedRounds : this.#affectedRounds;
    const isRepeated = known.length > 0 && random.chance(0.5);
    const round = isRepeated ? random.pick(known) : drawRound(random);
    const [countBefore, differencesBefore] = [this.#affectedCount, this.#comparison?.differences];
    const isLockOnly = this.#affected.size > 0 && [...this.#affected].every(isLockBranch);
    const phases = isLockOnly ? LOCK_ONLY_PHASES : ROUND_PHASES;
    const harm = this.#continue(Run.start(round.settings, this.#context), round, phases);
    if (this.#affectedCount > countBefore && !isRepeated) this.#affectedRounds.push(round);
    if (this.#comparison?.differences !== differencesBefore && !isRepeated) this.#changedRounds.push(round);
    return harm;
  }

  /** Runs random phases from this run and its descendants. */
  #continue(first: Run, round: SearchedRound, phases: number): Finding | null {
    if (first.harm.violation !== null) return findingOf(first);
    const random = this.#random;
    const pool = new RunPool(first, random, this.#affected);
    for (let phase = 0; phase < phases; phase += 1) {
      this.#phases += 1;
      if (!this.#mayContinue()) return null;
      const before = pool.draw();
      const run = before.copy();
      takePhase(run, random, round.eventMix);
      this.#compare(before, run);
      const isNewGroup =
        run.harm.violation === null && pool.add(run, this.#effects.branches) && this.#isRare(run);
      const harm = findingOf(run) ?? this.#probe(run, round, isNewGroup);
      this.#countBranches();
      if (harm !== null) return harm;
    }
    return null;
  }

  /**
   * True if the run deserves the expensive checks. Most state classes recur in many rounds, so only the first
   * three occurrences and a sample of the later ones are checked.
   */
  #isRare(run: Run): boolean {
    const { coarse } = kindOfState(run);
    const count = this.#seenKinds.get(coarse) ?? 0;
    this.#seenKinds.set(coarse, count + 1);
    return count < 3 || this.#random.chance(0.25);
  }

  /** Continues a kept run with other event kinds than those of the round that found it. */
  #continueKept({ run, round: family }: ReturnType<KeptRuns['draw']>): Finding | null {
    this.#family = family;
    const { kinds, loss } = drawRound(this.#random).eventMix;
    const hasChanged = run.servers.some(({ live }) => live.configurations.length > 1);
    const eventMix = { kinds: hasChanged ? [...kinds, 'change'] : kinds, loss };
    const round = { settings: run.settings, eventMix, rulesShare: RULES_SHARE_AFTER_CHANGE };
    return this.#continue(run, round, CHANGED_PHASES);
  }

  /**
   * Keeps the run if its state is suspicious. If the cores diverge, keeps the run at that step and also the
   * one before the phase, which may diverge in other ways.
   */
  #compare(before: Run, after: Run): void {
    if (after.harm.violation !== null) return;
    if (hasInconsistentView(after)) this.#suspiciousRuns.add(after, this.#family);
    const changed = this.#isCompared() ? this.#comparison?.firstDifference(before, after) : null;
    if (!changed) return;
    this.#changedRuns.add(before, this.#family);
    this.#changedRuns.add(changed, this.#family);
  }

  #isCompared(): boolean {
    if (this.#comparison === null) return false;
    const isAffected = this.#effects.branches.some((branch) => this.#affected.has(branch));
    const isWellKnown = this.#comparison.differences > WELL_KNOWN;
    return (isAffected && !isWellKnown) || this.#random.chance(COMPARED_SHARE);
  }

  #countBranches(): void {
    const { branches } = this.#effects;
    for (const branch of branches) {
      this.#taken.add(branch);
      if (this.#affected.has(branch)) this.#affectedCount += 1;
    }
    branches.length = 0;
  }

  /** Tries continuations that may expose a violation. The run itself is not modified. */
  #probe(run: Run, round: SearchedRound, isNewGroup: boolean): Finding | null {
    const random = this.#random;
    const rivals = findRivals(run);
    if (rivals.length > 0 && random.chance(RIVAL_SHARE)) {
      const replaced = run.copy();
      letRivalsWin(replaced, rivals, random);
      if (replaced.harm.violation !== null) return findingOf(replaced);
    }
    if (isNewGroup || random.chance(0.1)) {
      const attacked = run.copy();
      attack(attacked, random, round.eventMix);
      if (attacked.harm.violation !== null) return findingOf(attacked);
      this.#compare(run, attacked);
    }
    if (!isNewGroup) return null;
    const forgetful = random.chance(RESTART_SHARE) ? forgetfulRestart(run, random) : null;
    if (forgetful?.harm.violation) return findingOf(forgetful);
    if (forgetful) this.#suspiciousRuns.add(forgetful, this.#family);
    const isLed = random.chance(0.5);
    const harm = random.chance(0.5) ? this.#checkFaultFree(isLed ? this.#withLeader(run) : run) : null;
    return (
      harm ??
      (random.chance(round.rulesShare ?? RULES_SHARE) ? this.#checkInternalInvariants(run, round) : null)
    );
  }

  /**
   * Checks a fault-free continuation. Returns a safety violation; the first liveness violation is only
   * recorded, so that the search continues.
   */
  #checkFaultFree(run: Run): Finding | null {
    const found = checkLiveness(run);
    if (found?.violation.id !== STANDSTILL) return found;
    const { phasesAfterStandstill = PHASES_AFTER_STANDSTILL } = this.#options;
    if (this.#livenessViolation === null) this.#maxPhases = this.#phases + phasesAfterStandstill;
    this.#livenessViolation ??= found;
    return null;
  }

  /**
   * Tries to elect a random server in a copy of the run, because recovery may depend on which server leads.
   */
  #withLeader(run: Run): Run {
    const led = run.copy();
    const candidate = this.#random.below(run.servers.length);
    elect(led, { candidate, connected: everyone(run), random: this.#random });
    return led;
  }

  /** A broken internal invariant may lead to a violation, so the search continues from it. */
  #checkInternalInvariants(run: Run, round: SearchedRound): Finding | null {
    if (this.#isFollowing) return null;
    const broken = this.#rules.judge(run.settings, listActions(run.lastAction));
    if (broken === null) return null;
    this.#isFollowing = true;
    const harm = this.#continue(repeatActions(broken, this.#context), round, FOLLOWING_PHASES);
    this.#isFollowing = false;
    return harm;
  }
}
