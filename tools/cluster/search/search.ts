/**
 * Searches small clusters for harm, in rounds. Each round has a cluster and a selection of events of its own,
 * because a few kinds of events reach rarer states than all kinds together.
 */

import type { ServerCore } from '../../../runtime/raft/server-core.ts';
import { invariants } from '../../../spec/invariants.ts';
import { SeededRandom } from '../../explore/seeded-random.ts';
import { listActions } from './actions.ts';
import { AttackSearch } from './attack-search.ts';
import { attack, letRivalsWin } from './attacks.ts';
import { hasFalseBelief } from './beliefs.ts';
import { DesignRules, violationOf } from './design-rules.ts';
import { elect } from './elections.ts';
import { type Finding, findingOf, repeat, repeatActions, STANDSTILL, standstillAfter } from './finding.ts';
import { KeptRuns } from './kept-runs.ts';
import { findLockHarm, type LockFinding } from './locks/find-lock-harm.ts';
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
  /** Asked after each phase: the number of phases so far. */
  readonly mayContinue: (phases: number) => boolean;
  /** The core from before the edit. The search continues from phases in which the two differ. */
  readonly oldCore?: ServerCore | null;
  /** Branches of the charts that an edit affects. Runs that have taken one are continued more often. */
  readonly affectedBranches?: ReadonlySet<number>;
  /**
   * A cluster that stands still may also lose data, so the search goes on for this many phases. Default:
   * 40,000.
   */
  readonly phasesAfterStandstill?: number;
  /** The number of short runs with attacks before the other ones, see attack-search.ts. Default: none. */
  readonly attackRuns?: number;
  /** The search begins with these runs, see known-runs.ts. */
  readonly knownRuns?: readonly Pick<Finding, 'settings' | 'actions'>[];
}

export interface SearchResult {
  readonly harm: Finding | LockFinding | null;
  /** A run for each design rule that was broken. */
  readonly brokenRules: readonly Finding[];
  readonly phases: number;
  /** The branches that were taken, by their numbers in searched-branches.ts. */
  readonly branches: ReadonlySet<number>;
  /** How often branches were taken that the edit affects. */
  readonly affectedCount: number;
  /** Null without an old core. */
  readonly comparison: Comparison | null;
}

const ROUND_PHASES = 400;
/** Runs of requests for a lock in each round. A hundred times more if an edit affects locks. */
const LOCK_RUNS = 30;
/** The share of the new kinds of states whose runs are checked against the design rules. */
const RULES_SHARE = 0.1;
/** The same, if the old core has done something else before. */
const RULES_SHARE_AFTER_CHANGE = 0.3;
/** Of the states in which a server without the committed entries could lead, the share in which it tries. */
const RIVAL_SHARE = 0.6;
/** The share of the new kinds of states in which a server restarts, to see whether it forgets something. */
const RESTART_SHARE = 0.3;
/** The number of steps in a run that people can follow easily. */
const SHORT_RUN = 15;
const SIMPLER_ROUNDS = 6;
/** If an edit affects only locks. */
const PHASES_BESIDE_LOCKS = 200;
/** Phases after a broken rule of the design. */
const FOLLOWING_PHASES = 1000;
const PHASES_AFTER_STANDSTILL = 40_000;
/** Phases after one in which the edited core has done something else than the old one. */
const CHANGED_PHASES = 150;
/** After this many differences, fewer phases are compared. */
const WELL_KNOWN = 300;
/** The share of the phases without affected branches that are compared. */
const COMPARED_SHARE = 0.1;

interface SearchedRound extends Round {
  /** Instead of the usual share of runs that are checked against the design rules. */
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
  /** Rounds in which affected branches were taken. */
  readonly #affectedRounds: Round[] = [];
  /** Rounds in which the cores have differed. */
  readonly #changedRounds: Round[] = [];
  /** How often each coarse kind of state was new in a round. */
  readonly #seenKinds = new Map<number, number>();
  readonly #comparison: PhaseComparison | null;
  /** Runs before and after a phase in which the cores differ. */
  readonly #changedRuns: KeptRuns;
  /** Runs in which a server is wrong about something. */
  readonly #doubtfulRuns: KeptRuns;
  #phases = 0;
  #rounds = 0;
  /** The number of the round in which the present runs began, see kept-runs.ts. */
  #family = 0;
  #maxPhases = Number.POSITIVE_INFINITY;
  /** The first run whose cluster stands still. */
  #standstill: Finding | null = null;
  /** How often affected branches were taken. */
  #affectedCount = 0;
  /** The search goes on from a broken rule. */
  #isFollowing = false;
  /** The harm is known. */
  #isSimplifying = false;

  constructor(options: SearchOptions) {
    this.#options = options;
    this.#random = new SeededRandom(options.seed, 'search');
    this.#changedRuns = new KeptRuns(this.#random);
    this.#doubtfulRuns = new KeptRuns(this.#random);
    this.#context = { core: options.core, effects: this.#effects };
    this.#rules = new DesignRules(this.#context);
    this.#affected = options.affectedBranches ?? new Set();
    this.#comparison = options.oldCore ? new PhaseComparison(options.oldCore, options.core) : null;
  }

  run(): SearchResult {
    let harm: SearchResult['harm'] = this.#repeatKnownRuns() ?? this.#searchWithAttacks();
    while (harm === null && this.#mayContinue()) harm = this.#searchLocks() ?? this.#searchRound();
    harm ??= this.#standstill;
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
      const harm = findingOf(run) ?? this.#harmWithoutFaults(run);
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
      harmWithoutFaults: (run) => this.#harmWithoutFaults(run),
    });
    return attacks.search(attackRuns);
  }

  #searchLocks(): LockFinding | null {
    const isAffected = [...this.#affected].some(isLockBranch);
    return findLockHarm(this.#random, isAffected ? LOCK_RUNS * 100 : LOCK_RUNS, this.#taken);
  }

  /** A long run is hard to follow, so the search looks for a shorter one in simpler clusters. */
  #simplest(harm: Finding): Finding {
    const shortened = (found: Finding) => shorten(found, (fewer) => repeat(fewer, this.#context));
    let shortest = shortened(harm);
    this.#isSimplifying = true;
    for (let round = 0; round < SIMPLER_ROUNDS && shortest.actions.length > SHORT_RUN; round += 1) {
      const simpler = simplerRound(harm.settings, this.#random);
      this.#standstill = null;
      const first = Run.start(simpler.settings, this.#context);
      const found = this.#continue(first, simpler, ROUND_PHASES) ?? this.#standstill;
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
   * Half of the rounds repeat, with other random runs, those in which the cores have differed or affected
   * branches were taken.
   */
  #searchRound(): Finding | null {
    const random = this.#random;
    for (const runs of [this.#doubtfulRuns, this.#changedRuns])
      if (!runs.isEmpty && random.chance(0.4)) return this.#continueKept(runs.draw());
    this.#rounds += 1;
    this.#family = this.#rounds;
    const known = this.#changedRounds.length > 0 ? this.#changedRounds : this.#affectedRounds;
    const isRepeated = known.length > 0 && random.chance(0.5);
    const round = isRepeated ? random.pick(known) : drawRound(random);
    const [countBefore, differencesBefore] = [this.#affectedCount, this.#comparison?.differences];
    const isBesideLocks = this.#affected.size > 0 && [...this.#affected].every(isLockBranch);
    const phases = isBesideLocks ? PHASES_BESIDE_LOCKS : ROUND_PHASES;
    const harm = this.#continue(Run.start(round.settings, this.#context), round, phases);
    if (this.#affectedCount > countBefore && !isRepeated) this.#affectedRounds.push(round);
    if (this.#comparison?.differences !== differencesBefore && !isRepeated) this.#changedRounds.push(round);
    return harm;
  }

  /** Random phases, from this run and all that follow from it. */
  #continue(first: Run, round: SearchedRound, phases: number): Finding | null {
    if (first.harm.violation !== null) return findingOf(first);
    const random = this.#random;
    const pool = new RunPool(first, random, this.#affected);
    for (let phase = 0; phase < phases; phase += 1) {
      this.#phases += 1;
      if (!this.#mayContinue()) return null;
      const before = pool.draw();
      const run = before.copy();
      takePhase(run, random, round.habits);
      this.#compare(before, run);
      const isNewGroup =
        run.harm.violation === null && pool.add(run, this.#effects.branches) && this.#isRare(run);
      const harm = findingOf(run) ?? this.#judge(run, round, isNewGroup);
      this.#countBranches();
      if (harm !== null) return harm;
    }
    return null;
  }

  /** Most kinds of states are new in many rounds. It is enough to judge some of them. */
  #isRare(run: Run): boolean {
    const { coarse } = kindOfState(run);
    const count = this.#seenKinds.get(coarse) ?? 0;
    this.#seenKinds.set(coarse, count + 1);
    return count < 3 || this.#random.chance(0.25);
  }

  /** Other events than in the round that has found the run may do harm. */
  #continueKept({ run, round: family }: ReturnType<KeptRuns['draw']>): Finding | null {
    this.#family = family;
    const { kinds, loss } = drawRound(this.#random).habits;
    const hasChanged = run.servers.some(({ live }) => live.configurations.length > 1);
    const habits = { kinds: hasChanged ? [...kinds, 'change'] : kinds, loss };
    const round = { settings: run.settings, habits, rulesShare: RULES_SHARE_AFTER_CHANGE };
    return this.#continue(run, round, CHANGED_PHASES);
  }

  /**
   * Keeps the run if a server is wrong about something. If the cores differ, keeps the run at that step, and
   * the one before it, because it may also go on otherwise.
   */
  #compare(before: Run, after: Run): void {
    if (after.harm.violation !== null) return;
    if (hasFalseBelief(after)) this.#doubtfulRuns.add(after, this.#family);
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

  /** Tries what may follow from the run. It stays as it is. */
  #judge(run: Run, round: SearchedRound, isNewGroup: boolean): Finding | null {
    const random = this.#random;
    const rivals = findRivals(run);
    if (rivals.length > 0 && random.chance(RIVAL_SHARE)) {
      const replaced = run.copy();
      letRivalsWin(replaced, rivals, random);
      if (replaced.harm.violation !== null) return findingOf(replaced);
    }
    if (isNewGroup || random.chance(0.1)) {
      const attacked = run.copy();
      attack(attacked, random, round.habits);
      if (attacked.harm.violation !== null) return findingOf(attacked);
      this.#compare(run, attacked);
    }
    if (!isNewGroup) return null;
    const forgetful = random.chance(RESTART_SHARE) ? forgetfulRestart(run, random) : null;
    if (forgetful?.harm.violation) return findingOf(forgetful);
    if (forgetful) this.#doubtfulRuns.add(forgetful, this.#family);
    const isLed = random.chance(0.5);
    const harm = random.chance(0.5) ? this.#harmWithoutFaults(isLed ? this.#withLeader(run) : run) : null;
    return harm ?? (random.chance(round.rulesShare ?? RULES_SHARE) ? this.#judgeRules(run, round) : null);
  }

  /** Keeps the first run that stands still, and goes on. */
  #harmWithoutFaults(run: Run): Finding | null {
    const found = standstillAfter(run);
    if (found?.violation.id !== STANDSTILL) return found;
    const { phasesAfterStandstill = PHASES_AFTER_STANDSTILL } = this.#options;
    if (this.#standstill === null) this.#maxPhases = this.#phases + phasesAfterStandstill;
    this.#standstill ??= found;
    return null;
  }

  /** Whether a cluster recovers may depend on who leads. */
  #withLeader(run: Run): Run {
    const led = run.copy();
    const candidate = this.#random.below(run.servers.length);
    elect(led, { candidate, connected: everyone(run), random: this.#random });
    return led;
  }

  /** Harm may follow from a broken rule of the design, so the search goes on from there. */
  #judgeRules(run: Run, round: SearchedRound): Finding | null {
    if (this.#isFollowing) return null;
    const broken = this.#rules.judge(run.settings, listActions(run.lastAction));
    if (broken === null) return null;
    this.#isFollowing = true;
    const harm = this.#continue(repeatActions(broken, this.#context), round, FOLLOWING_PHASES);
    this.#isFollowing = false;
    return harm;
  }
}
