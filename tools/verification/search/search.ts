/**
 * Searches small clusters for broken lemmas, and for safety and liveness violations. An unsafe edit breaks a
 * lemma in the step in which it goes wrong, so random runs need only reach that step.
 */

import type { ServerCore } from '../../../runtime/raft/server-core.ts';
import { SeededRandom } from '../../lib/seeded-random.ts';
import type { CorePaths } from '../../paths/server/core-paths.ts';
import { listActions } from './actions.ts';
import { CheckedRuns } from './checked-runs.ts';
import { Run, type RunContext } from './cluster-run.ts';
import { clusterVersions } from './cluster-versions.ts';
import { takeEndgame } from './endgames.ts';
import { FeatureCounts } from './feature-counts.ts';
import {
  checkFailures,
  checkLiveness,
  checkQuiescence,
  checkSuccession,
  type Finding,
  findingIn,
  findingOf,
  isFinal,
  rankOf,
  repeat,
  repeatActions,
  severityOf,
} from './finding.ts';
import { followPath } from './follow-path.ts';
import { messageTypeOf } from './invented-messages.ts';
import { type Lead, LeadPool } from './lead-pool.ts';
import { designInvariants, LemmaChecker } from './lemma-checker.ts';
import { FURTHER_RUNS } from './models/random-runs.ts';
import { type ModelFinding, searchAdmission, searchModels, searchQuorums } from './models.ts';
import { type Comparison, PhaseComparison } from './phase-comparison.ts';
import { replayVaried, restartAll, takePhase } from './phases.ts';
import { type Prefix, PrefixPool } from './prefix-pool.ts';
import { takeOutcomes } from './probe.ts';
import { drawDeepMix, drawLimits, drawRound, messageTypes, type Round } from './rounds.ts';
import { RunEffects } from './run-effects.ts';
import { RunPool } from './run-pool.ts';
import { leads } from './safety-checker.ts';
import { allCharts, type ChartName, chartOf, searchedBranches } from './searched-branches.ts';
import { shorten } from './shorten.ts';
import { classOfState } from './state-classes.ts';

export interface SearchOptions {
  readonly core: ServerCore;
  readonly seed: number;
  /** The charts to check. Default: all. */
  readonly charts?: readonly ChartName[];
  /** Looks for a violation that users would see. Only a final finding ends it early. */
  readonly isDeep?: boolean;
  /** Gets each finding that is worse than all before, shortened, unless it is a safety violation. */
  readonly onFinding?: (finding: Finding | ModelFinding) => void;
  /** Called before each phase with the number of phases so far. Without a cluster, a run counts as one. */
  readonly mayContinue: (phases: number) => boolean;
  /** The core from before the edit. The search continues from steps in which the two differ. */
  readonly oldCore?: ServerCore | null;
  /** Runs that have taken one of these transitions are continued more often. Default: the rare ones. */
  readonly affectedBranches?: ReadonlySet<number>;
  /** True if the edit has changed a message. Then all checked runs and explorations use a codec. */
  readonly editsMessages?: boolean;
  /** The paths of the model-based tests, which servers follow now and then. */
  readonly paths?: CorePaths;
  /**
   * After a broken lemma or a liveness violation, the search looks for a safety violation for at most this
   * many phases. Default: 2,000.
   */
  readonly phasesAfterFinding?: number;
  /** A run of an earlier search that breaks a lemma. This search goes on from its last step. */
  readonly brokenRun?: Finding | null;
}

export interface SearchResult {
  /** The most severe finding, shortened: a safety violation, a liveness violation, or a broken lemma. */
  readonly finding: Finding | ModelFinding | null;
  /** A run of a cluster that breaks a lemma, shortened, even if there is a worse finding. */
  readonly brokenRun: Finding | null;
  /** One run for each design invariant that was broken. */
  readonly brokenInvariants: readonly Finding[];
  readonly phases: number;
  /** The transitions that were taken, by their numbers in searched-branches.ts. */
  readonly branches: ReadonlySet<number>;
  /** The outcomes of the probes that have occurred: see probe.ts. */
  readonly outcomes: ReadonlySet<number>;
  /** How often transitions were taken that the edit affects. */
  readonly affectedCount: number;
  /** Null without an old core. */
  readonly comparison: Comparison | null;
}

/** A round has this many checked runs, and then explores one cluster for EXPLORED_PHASES. */
const CHECKED_RUNS = 15;
const RUN_PHASES = 30;
const EXPLORED_PHASES = 300;
/** The phases that a checked run adds to a prefix. */
const CONTINUED_PHASES = 10;
/** The share of the phases that end with a path of the model-based tests. */
const PATH_SHARE = 0.2;
/** The runs of each model per round, which take a few milliseconds, and if the edit is in its chart. */
const MODEL_RUNS = 50;
const EDITED_MODEL_RUNS = 400;
/** The same for admission, whose runs are longer. Without a cluster to search, it gets the above. */
const ADMISSION_RUNS = 50;
const EDITED_ADMISSION_RUNS = 300;
/** While a model has a finding, the clusters get one of this many rounds, and so half of the time. */
const ROUNDS_PER_CLUSTERS = 10;
/** Until this many divergences are known, half of the phases with an affected transition are compared. */
const WANTED_DIVERGENCES = 300;
/** The first phases that take an affected transition are all compared, up to this many. */
const RARE_COUNT = 100;
/** After a broken lemma, a round has fewer checked runs. */
const CHECKED_AFTER_LEMMA = 5;
/** Once there are leads, a round also continues them for this many phases. */
const LEAD_PHASES = 4000;
/** The share of those phases that are endgames. */
const ENDGAME_SHARE = 0.25;
/** Two servers are too few for most violations, and five are rarely needed. */
const LEAD_SIZES = [2, 3, 3, 3, 4, 4, 4, 5];
/** A replay takes about as long as this many phases. */
const REPLAY_PHASES = 3;
/** A deep search that has broken no lemma in this many phases follows leads nevertheless. */
const PHASES_FOR_LEMMAS = 10_000;
/** About a second: a violation that is this near spares the user the report of a lemma. */
const PHASES_AFTER_FINDING = 2000;

/** Deterministic, if `mayContinue` is. */
export function search(options: SearchOptions): SearchResult {
  return new Search(options).run();
}

class Search {
  readonly #options: SearchOptions;
  readonly #random: SeededRandom;
  readonly #outages: SeededRandom;
  readonly #context: RunContext;
  readonly #affected: ReadonlySet<number>;
  /** The message types of the affected transitions, and of the invented messages that broke a lemma. */
  readonly #editedTypes: string[];
  readonly #comparison: PhaseComparison | null;
  readonly #checked = new CheckedRuns();
  readonly #features = new FeatureCounts();
  /** The transitions to which paths lead: the affected ones, if there are any. */
  readonly #pathGoals: readonly number[];
  /** Runs up to a step in which the cores diverge. */
  readonly #divergences: PrefixPool;
  /** Runs up to an affected transition or a rare feature. A faulty step may be close to them. */
  readonly #approaches: PrefixPool;
  /** Null until a lemma breaks, or a deep search gives up waiting for that. */
  #leads: LeadPool | null = null;
  /**
   * For each broken condition and kind of cluster, the shortest run to it. In the pool of leads, their own
   * continuations would soon displace them.
   */
  readonly #brokenRuns = new Map<string, Lead>();
  /** How often each coarse state class was new in an exploration. */
  readonly #classCounts = new Map<number, number>();
  /** Of the clusters and all models, simplified. */
  #worst: Finding | ModelFinding | null = null;
  #brokenRun: Finding | null = null;
  readonly #brokenInvariants = new Map<string, Finding>();
  #phases = 0;
  #maxPhases = Number.POSITIVE_INFINITY;
  #affectedCount = 0;

  constructor(options: SearchOptions) {
    this.#options = options;
    this.#random = new SeededRandom(options.seed, 'search');
    this.#outages = new SeededRandom(options.seed, 'outages');
    this.#context = { core: options.core, effects: new RunEffects() };
    this.#divergences = new PrefixPool(this.#random);
    this.#approaches = new PrefixPool(this.#random);
    this.#affected = options.affectedBranches ?? new Set();
    const goals = this.#affected.size > 0 ? this.#affected : searchedBranches.keys();
    this.#pathGoals = [...goals].filter((branch) => options.paths?.has(branch));
    const events = [...this.#affected].map((branch) => searchedBranches[branch]?.on);
    this.#editedTypes = messageTypes.filter((type) => events.includes(type));
    this.#comparison = options.oldCore ? new PhaseComparison(options.oldCore, options.core) : null;
  }

  run(): SearchResult {
    const { charts = allCharts, brokenRun } = this.#options;
    if (brokenRun) this.#record(brokenRun, this.#emptyPrefix());
    this.#runRounds(charts);
    const finding = this.#worst;
    this.#forgetFeatures();
    const inQuorums = finding === null && charts.includes('server') ? searchQuorums(this.#random) : null;
    this.#countFeatures();
    return {
      finding: finding ?? inQuorums,
      // Shortening often removes the invented messages, and only a run without them can lead to harm.
      brokenRun: this.#brokenRun && this.#shortened(this.#brokenRun),
      brokenInvariants: finding
        ? []
        : [...this.#brokenInvariants.values()].map((one) => this.#shortened(one)),
      phases: this.#phases,
      branches: this.#features.branches,
      outcomes: this.#features.outcomes,
      affectedCount: this.#affectedCount,
      comparison: this.#comparison && {
        steps: this.#comparison.steps,
        differences: this.#comparison.differences,
      },
    };
  }

  #runRounds(charts: readonly ChartName[]): void {
    const edited = searchedBranches.filter(({ number }) => this.#affected.has(number)).map(chartOf);
    const runs = edited.some((chart) => chart !== 'server') ? EDITED_MODEL_RUNS : MODEL_RUNS;
    const beside =
      edited.length > 0 && edited.every((chart) => chart === 'admission')
        ? EDITED_ADMISSION_RUNS
        : ADMISSION_RUNS;
    const ofAdmission = {
      random: this.#random.fork('admission'),
      runs: charts.includes('server') ? beside : runs,
    };
    const taken = {
      add: (branch: number) => {
        this.#features.branches.add(branch);
        if (this.#affected.has(branch)) this.#affectedCount += 1;
      },
    };
    for (let round = 0; this.#mayContinue(); round += 1) {
      this.#forgetFeatures();
      const found = [
        ...searchModels(charts, { random: this.#random, runs, taken }),
        charts.includes('admission') ? searchAdmission({ ...ofAdmission, taken }) : null,
      ].filter((finding) => finding !== null);
      this.#countFeatures();
      for (const finding of found) this.#keepIfWorst(finding);
      if (found.some((finding) => !this.#options.isDeep || severityOf(finding) === 'safety')) return;
      this.#phases += found.length * FURTHER_RUNS;
      if (!charts.includes('server')) this.#phases += runs;
      else if (found.length === 0 || round % ROUNDS_PER_CLUSTERS === 0) this.#searchClusters();
    }
  }

  #searchClusters(): void {
    for (let count = this.#brokenRun ? CHECKED_AFTER_LEMMA : CHECKED_RUNS; count > 0; count -= 1)
      this.#check(this.#drawPrefix());
    this.#explore(this.#drawPrefix(this.#random.chance(0.5) && this.#brokenRun === null));
    if (this.#options.isDeep && this.#phases > PHASES_FOR_LEMMAS) this.#leads ??= new LeadPool(this.#random);
    if (this.#leads !== null) this.#followLeads(this.#leads);
  }

  #mayContinue(): boolean {
    return this.#phases < this.#maxPhases && this.#options.mayContinue(this.#phases);
  }

  #shortened(finding: Finding): Finding {
    return shorten(finding, (fewer) => repeat(fewer, this.#context));
  }

  /** A report names these settings, which would mislead if the violation did not need them. */
  #withUsualSettings(finding: Finding): Finding {
    for (const usual of [{ clusterVersion: undefined }, { otherLimits: undefined }, { isRestored: false }])
      finding = repeat({ ...finding, settings: { ...finding.settings, ...usual } }, this.#context) ?? finding;
    return finding;
  }

  /** A run may spend most of its steps on adding voters. Without them it often needs only its last steps. */
  #simplified(finding: Finding | ModelFinding): Finding | ModelFinding {
    if (finding.kind === 'model') return finding;
    const shortest = this.#withUsualSettings(this.#shortened(finding));
    const { actions, settings } = shortest;
    if (settings.voters === settings.size) return shortest;
    const allVoters = { ...settings, voters: settings.size, firstVoter: 0 };
    for (let from = actions.length - 1; from > 0; from -= 1) {
      const found = repeat({ ...shortest, settings: allVoters, actions: actions.slice(from) }, this.#context);
      if (found !== null) return this.#shortened(found);
    }
    return shortest;
  }

  /** An empty run, or one that ends at a divergence, at an affected transition, or a few actions before. */
  #drawPrefix(mayInvent = this.#brokenRun === null): Prefix {
    const random = this.#random;
    const known = this.#divergences.draw(0.5, mayInvent) ?? this.#approaches.draw(0.3, mayInvent);
    const { actions, ...round } = known ? this.#remixed(known) : this.#emptyPrefix();
    // The same divergence may matter only with other limits, for example with leases.
    const settings =
      known && random.chance(0.3)
        ? { ...round.settings, ...drawLimits(random, round.settings.size) }
        : round.settings;
    // A new tag has the latest version, so it matters most in the one before, and in the raise from it.
    const isUpgrade = this.#options.editsMessages && settings.clusterVersion === undefined;
    const upgrade = isUpgrade && random.chance(0.5) && { raises: 0, upgrades: 0.3 };
    return {
      settings: isUpgrade ? { ...settings, clusterVersion: clusterVersions.at(-2) } : settings,
      eventMix: { ...round.eventMix, ...upgrade, inventions: mayInvent ? random.pick([0, 0.3, 0.6]) : 0 },
      actions: actions.slice(0, Math.max(0, actions.length - random.pick([0, 0, 1, 4, 16]))),
    };
  }

  /** Only a deep mix makes logs as in the paper's Figure 8, where an entry of a later term is replaced. */
  #emptyPrefix(): Prefix {
    const random = this.#random;
    const { settings, eventMix } = drawRound(random, this.#editedTypes);
    return {
      settings,
      eventMix: random.chance(0.25) ? drawDeepMix(random, this.#editedTypes) : eventMix,
      actions: [],
    };
  }

  /** What follows a prefix may need other kinds of events than those that led to it. */
  #remixed(prefix: Prefix): Prefix {
    const { eventMix } = this.#random.chance(0.3) ? prefix : drawRound(this.#random, this.#editedTypes);
    return { ...prefix, eventMix: { ...eventMix, inventions: 0 } };
  }

  /** Replays the prefix and adds random phases, with all lemmas checked after every step. */
  #check(prefix: Prefix): void {
    const random = this.#random;
    const isReal = !prefix.eventMix.inventions && !hasInventions(prefix);
    const observer = new LemmaChecker(
      isReal ? designInvariants.filter(({ id }) => !this.#brokenInvariants.has(id)) : [],
    );
    this.#forgetFeatures();
    const run = this.#replay(prefix, observer);
    // A prefix was counted when it was new.
    if (prefix.actions.length === 0) this.#countFeatures();
    const affected: number[] = [];
    let phases = prefix.actions.length === 0 ? RUN_PHASES : CONTINUED_PHASES;
    let finding = findingOf(run, observer);
    for (; phases > 0 && finding === null && this.#mayContinue(); phases -= 1) {
      this.#takePhase(run, prefix.eventMix);
      const features = this.#countFeatures();
      affected.push(...features);
      if (this.#affected.size === 0) this.#keepApproaches(run, features, prefix);
      finding = findingOf(run, observer) ?? checkSuccession(run);
    }
    const { brokenInvariant } = observer;
    if (brokenInvariant !== null) this.#record(findingIn(run, 'invariant', brokenInvariant), prefix);
    if (isReal) finding ??= this.#checkProgress(run);
    if (finding !== null) return this.#record(finding, prefix);
    this.#checked.add(run);
    if (this.#isCompared(affected)) this.#compare(repeatActions(prefix, this.#context), run, prefix);
    // Frequent crashes would keep runs from getting far, but at the end they cost nothing.
    this.#forgetFeatures();
    restartAll(run, random);
    this.#countFeatures();
    const afterRestart = findingOf(run, observer);
    if (afterRestart !== null) this.#record(afterRestart, prefix);
  }

  #takePhase(run: Run, eventMix: Round['eventMix']): void {
    const random = this.#random;
    this.#phases += 1;
    this.#forgetFeatures();
    takePhase(run, random, eventMix);
    if (this.#pathGoals.length === 0 || !random.chance(PATH_SHARE)) return;
    const rarest = Array.from({ length: 4 }, () => random.pick(this.#pathGoals)).reduce((one, other) =>
      this.#features.countOf(one) <= this.#features.countOf(other) ? one : other,
    );
    followPath(run, random, this.#options.paths?.get(rarest) ?? []);
  }

  #replay(prefix: Prefix, observer: LemmaChecker): Run {
    const { core, effects } = this.#context;
    const run = Run.start(prefix.settings, { core, effects, observer });
    const checked = this.#checked.countIn(prefix);
    for (const [index, action] of prefix.actions.entries()) {
      if (run.safety.violation !== null || observer.brokenLemma !== null) break;
      observer.isRepeating = index < checked;
      run.take(action);
    }
    observer.isRepeating = false;
    return run;
  }

  /**
   * Grows runs from the prefix, each from any earlier one that reached a new class of states. Copies of runs
   * have no history, so lemmas are checked only by replaying some runs that have reached a rare class.
   */
  #explore(prefix: Prefix): void {
    const random = this.#random;
    const pool = new RunPool(repeatActions(prefix, this.#context), random, this.#affected);
    for (let phase = 0; phase < EXPLORED_PHASES && this.#mayContinue(); phase += 1) {
      const before = pool.draw();
      const run = before.copy();
      this.#takePhase(run, prefix.eventMix);
      const isRare =
        run.safety.violation === null && pool.add(run, this.#context.effects.branches) && this.#isRare(run);
      const affected = this.#countFeatures();
      const finding = findingOf(run) ?? (isRare ? this.#checkRare(run) : null);
      if (finding !== null) this.#record(finding, prefix);
      if (finding !== null) continue;
      if (isRare) this.#follow(run, prefix, 'nothing');
      const isNewApproach = this.#keepApproaches(run, affected, prefix) && this.#comparison === null;
      const isNewDivergence = this.#isCompared(affected) && this.#compare(before, run, prefix);
      if (isNewApproach || isNewDivergence || (isRare && random.chance(0.05)))
        this.#check({ ...prefix, actions: listActions(run.lastAction) });
    }
  }

  #checkRare(run: Run): Finding | null {
    if (run.hasInventions) return null;
    return (this.#random.chance(0.5) ? this.#checkProgress(run) : null) ?? checkSuccession(run);
  }

  /** Checks liveness with all servers, and often also without a minority that tends to include the leader. */
  #checkProgress(run: Run): Finding | null {
    const random = this.#outages;
    const { length } = run.servers;
    const finding = checkLiveness(run);
    if (finding !== null || length < 3 || random.chance(0.5)) return finding;
    const leader = run.servers.findIndex(({ live }) => leads(live));
    const first = leader >= 0 && random.chance(0.6) ? leader : random.below(length);
    return checkFailures(run, length < 5 ? [first] : [first, random.below(length)]);
  }

  /** Continues the runs that are closest to a violation, in many short branches. */
  #followLeads(leads: LeadPool): void {
    const random = this.#random;
    for (const end = this.#phases + LEAD_PHASES; this.#phases < end && this.#mayContinue(); ) {
      const lead = this.#drawLead(leads);
      const eventMix = random.chance(0.5) ? lead.eventMix : drawDeepMix(random, this.#editedTypes);
      const start = random.chance(0.25) ? this.#varied({ ...lead, eventMix }, leads) : { ...lead, eventMix };
      const run = this.#branchOff(start, leads);
      const round = { settings: run.settings, eventMix };
      const finding =
        findingOf(run) ?? checkQuiescence(run) ?? (random.chance(0.02) ? this.#checkProgress(run) : null);
      if (finding !== null) this.#record(finding, round);
      // Most lemmas need the history of a run, which only a replay has.
      else if (random.chance(0.005)) this.#check({ ...round, actions: listActions(run.lastAction) });
    }
  }

  /** Some are new clusters, because the first leads may all have settings in which the edit is safe. */
  #drawLead(leads: LeadPool): Lead {
    const random = this.#random;
    const broken = random.chance(0.2) ? this.#drawBroken() : null;
    const known = broken ?? (random.chance(0.05) ? null : leads.draw(random.pick(LEAD_SIZES)));
    if (known !== null) return known;
    const { settings, eventMix } = drawRound(random, this.#editedTypes);
    return { run: Run.start(settings, this.#context), eventMix, cause: 'nothing', age: 0 };
  }

  #drawBroken(): Lead | null {
    return this.#brokenRuns.size === 0 ? null : this.#random.pick([...this.#brokenRuns.values()]);
  }

  /** The faulty step may not happen in the varied run, so only its state counts. */
  #varied({ run, eventMix }: Lead, leads: LeadPool): Lead {
    const random = this.#random;
    const limits = random.chance(0.3) ? drawLimits(random, run.servers.length) : {};
    const start = Run.start({ ...run.settings, ...limits }, this.#context);
    replayVaried(start, listActions(run.lastAction), random, eventMix);
    this.#phases += REPLAY_PHASES;
    const lead: Lead = { run: start, eventMix, cause: 'nothing', age: 0 };
    if (start.safety.violation === null) leads.add(lead);
    return lead;
  }

  /** Takes a few phases, and offers the state after each as a lead. Returns the last state. */
  #branchOff({ run, eventMix, cause, age }: Lead, leads: LeadPool): Run {
    const random = this.#random;
    const phases = random.between(1, 3);
    for (let phase = 1; phase <= phases && this.#mayContinue(); phase += 1) {
      this.#phases += 1;
      const before = run;
      run = before.copy(this.#context);
      this.#forgetFeatures();
      if (random.chance(ENDGAME_SHARE))
        takeEndgame(run, random, eventMix, listActions(this.#drawBroken()?.run.lastAction ?? null));
      else takePhase(run, random, eventMix);
      if (run.safety.violation !== null) break;
      if (this.#countFeatures().length > 0 && random.chance(0.5))
        this.#compare(before, run, { settings: run.settings, eventMix });
      leads.add({ run, eventMix, cause, age: age + phase });
    }
    return run;
  }

  /** What follows an invented message is no safety violation. */
  #follow(run: Run, { eventMix }: Round, cause: Lead['cause']): Lead {
    const lead = { run, eventMix: { ...eventMix, inventions: 0 }, cause, age: 0 };
    if (!run.hasInventions) this.#leads?.add(lead);
    return lead;
  }

  /** Returns true if the run reaches one of the features in a way that is new. */
  #keepApproaches(run: Run, features: readonly number[], round: Round): boolean {
    return features.filter((feature) => this.#approaches.add(run, feature, round)).length > 0;
  }

  /** Most classes recur in many rounds, so only their first occurrences and a sample count as rare. */
  #isRare(run: Run): boolean {
    const { coarse } = classOfState(run);
    const count = this.#classCounts.get(coarse) ?? 0;
    this.#classCounts.set(coarse, count + 1);
    return count < 3 || this.#random.chance(0.25);
  }

  /** `affected` are the transitions of the phase. Once many divergences are known, few phases add one. */
  #isCompared(affected: readonly number[]): boolean {
    if (this.#comparison === null) return false;
    if (affected.some((branch) => this.#features.countOf(branch) <= RARE_COUNT)) return true;
    const isWanted = affected.length > 0 && this.#divergences.size < WANTED_DIVERGENCES;
    return this.#random.chance(isWanted ? 0.5 : 0.1);
  }

  /** Returns true if the cores diverge between the two runs in a way that is new. */
  #compare(before: Run, after: Run, round: Round): boolean {
    let isNew = false;
    for (const { run, branches } of this.#comparison?.divergences(before, after) ?? []) {
      this.#follow(run, round, 'divergence');
      const affected = branches.find((branch) => this.#affected.has(branch));
      if (this.#divergences.add(run, affected ?? branches[0] ?? -1, round)) isNew = true;
    }
    return isNew;
  }

  /** Counts what has run since `#forgetFeatures`. Returns the features from which runs should continue. */
  #countFeatures(): readonly number[] {
    const branches = this.#context.effects.branches.splice(0);
    const rare = this.#features.add(new Set(branches), this.#phases);
    if (this.#affected.size === 0) return rare;
    const affected = branches.filter((branch) => this.#affected.has(branch));
    this.#affectedCount += affected.length;
    return [...new Set(affected)];
  }

  /** Code does not count as exercised if it has only run in a liveness check, where no lemma sees it. */
  #forgetFeatures(): void {
    this.#context.effects.branches.length = 0;
    takeOutcomes();
  }

  #keepIfWorst(found: Finding | ModelFinding): void {
    if (this.#worst !== null && !isWorse(found, this.#worst)) return;
    // This may remove an invented message, and so turn a broken lemma into a safety violation.
    const finding = this.#simplified(found);
    this.#worst = finding;
    if (finding.kind === 'cluster') this.#limitPhasesAfter(finding);
    if (severityOf(finding) !== 'safety') this.#options.onFinding?.(finding);
  }

  #limitPhasesAfter(finding: Finding): void {
    const { isDeep, phasesAfterFinding = PHASES_AFTER_FINDING } = this.#options;
    const further = isFinal(finding) ? 0 : isDeep ? Infinity : phasesAfterFinding;
    this.#maxPhases = Math.min(this.#maxPhases, this.#phases + further);
  }

  #record(finding: Finding, round: Round): void {
    const { severity, violation } = finding;
    if (severity === 'invariant') return void this.#brokenInvariants.set(violation.id, finding);
    const known = this.#brokenRun;
    this.#limitPhasesAfter(finding);
    const isReal = severity === 'lemma' && !hasInventions(finding);
    const isFirstReal = isReal && (known === null || hasInventions(known));
    const kind = `${violation.name} ${finding.settings.size} ${finding.settings.voters}`;
    const isNewKind = isReal && !this.#brokenRuns.has(kind);
    const kept = isNewKind ? this.#shortened(finding) : finding;
    this.#keepIfWorst(kept);
    if (severity !== 'lemma') return;
    if (known === null || isFirstReal) this.#brokenRun = kept;
    this.#leads ??= new LeadPool(this.#random);
    if (isReal) {
      const run = repeatActions(kept, this.#context);
      const lead = this.#follow(run, round, 'broken lemma');
      if (isNewKind) this.#brokenRuns.set(kind, lead);
      return;
    }
    // A safety violation needs a real message in the place of the invented one.
    const invention = kept.actions.findLast((action) => action.kind === 'invention');
    if (invention !== undefined) this.#editedTypes.push(messageTypeOf(invention));
  }
}

const hasInventions = ({ actions }: Pick<Prefix, 'actions'>) =>
  actions.some(({ kind }) => kind === 'invention');

/** Of two equally severe findings, a run without invented messages shows better what the edit does. */
function isWorse(one: Finding | ModelFinding, other: Finding | ModelFinding): boolean {
  const isInvented = (finding: Finding | ModelFinding) =>
    finding.kind === 'cluster' && hasInventions(finding);
  const difference = rankOf(severityOf(one)) - rankOf(severityOf(other));
  return difference < 0 || (difference === 0 && isInvented(other) && !isInvented(one));
}
