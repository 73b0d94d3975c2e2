/**
 * The runs from which the search looks for a safety violation, once a lemma has broken. It prefers runs that
 * break lemmas further up in the proof and, among those, runs that end in a rare class of states.
 */

import type { SeededRandom } from '../../lib/seeded-random.ts';
import type { Run } from './cluster-run.ts';
import type { EventMix } from './phases.ts';
import { brokenLemmaRank, situationsOf } from './violation-distance.ts';

export interface Lead {
  /** Must not be modified. */
  readonly run: Run;
  readonly eventMix: EventMix;
  /** What has happened `age` phases ago. A divergence is a step that differs from the unedited core's. */
  readonly cause: keyof typeof levelAfter;
  readonly age: number;
}

/** The runs that end in one situation, at one level. */
interface Group {
  /** How often runs were continued from it. In ordinary states, also how often they have reached it. */
  visits: number;
  /** Each unit doubles its share of the visits. */
  readonly weight: number;
  readonly leads: Lead[];
}

const levelAfter = { nothing: 0, divergence: 1, 'broken lemma': 2 };

const LEADS_PER_GROUP = 6;
/** After this many phases, the cluster has usually recovered from a faulty step. */
const MAX_AGE = 6;
/** The most promising of this many random runs is continued. */
const CONTESTANTS = 16;

/** After this many draws, the share of a level is halved. It stays above MIN_SHARE. */
const PATIENCE = 500;
const MIN_SHARE = 0.15;

/** Short runs are faster to continue, and further from the limits on terms and logs. */
const costOf = ({ run, age }: Lead, level: number) => (50 + run.sent.length) * (level === 0 ? 1 : 1.5 ** age);

/** Small clusters reach each situation sooner and more cheaply, and would displace all others in one pool. */
export class LeadPool {
  readonly #random: SeededRandom;
  readonly #bySize: LeadsOfSize[] = [];

  constructor(random: SeededRandom) {
    this.#random = random;
  }

  add(lead: Lead): void {
    const { size } = lead.run.settings;
    this.#bySize[size] ??= new LeadsOfSize(this.#random);
    this.#bySize[size].add(lead);
  }

  /** Null if no run has this many servers. */
  draw(size: number): Lead | null {
    return this.#bySize[size]?.draw() ?? null;
  }
}

class LeadsOfSize {
  readonly #random: SeededRandom;
  readonly #groups = new Map<string, Group>();
  /** By level: first those of `levelAfter`, and then those of `brokenLemmaRank`. */
  readonly #levels: Group[][] = [];
  /** By level. */
  readonly #draws: number[] = [];

  constructor(random: SeededRandom) {
    this.#random = random;
  }

  add(given: Lead): void {
    const rank = brokenLemmaRank(given.run);
    const lead = rank > 0 ? { ...given, age: 0 } : given;
    const afterCause = lead.age > MAX_AGE ? 0 : levelAfter[lead.cause];
    const level = rank > 0 ? levelAfter['broken lemma'] + rank : afterCause;
    // Followers matter on the way to the faulty step. After it, the rivals do.
    for (const [situation, weight] of situationsOf(lead.run, level <= levelAfter.divergence)) {
      const group = this.#groupOf(level, situation, weight);
      if (level === 0) group.visits += 1;
      const index =
        group.leads.length < LEADS_PER_GROUP ? group.leads.length : this.#random.below(LEADS_PER_GROUP);
      const rival = group.leads[index];
      // Some slack keeps a group from ending up with runs that are cheap, but lead nowhere.
      const slack = 1 + this.#random.fraction() / 2;
      if (rival === undefined || costOf(lead, level) <= slack * costOf(rival, level))
        group.leads[index] = lead;
    }
  }

  /** Ordinary states get their share, because a violation may need a rare state before the faulty step. */
  draw(): Lead {
    const random = this.#random;
    const levels = [...this.#levels.keys()].filter((level) => this.#levels[level] !== undefined);
    // A level that has not led to a violation after many tries may be a dead end.
    const shareOf = (level: number) => Math.max(MIN_SHARE, 0.6 / (1 + (this.#draws[level] ?? 0) / PATIENCE));
    const level = levels.findLast((one) => random.chance(shareOf(one))) ?? (levels[0] as number);
    this.#draws[level] = (this.#draws[level] ?? 0) + 1;
    const contestants = Array.from({ length: CONTESTANTS }, () => {
      const group = random.pick(this.#levels[level] as Group[]);
      const lead = random.pick(group.leads);
      return { group, lead, cost: ((1 + group.visits) * costOf(lead, level) ** 2) / 2 ** group.weight };
    });
    const { group, lead } = contestants.reduce((best, one) => (one.cost < best.cost ? one : best));
    group.visits += 1;
    return lead;
  }

  #groupOf(level: number, situation: string, weight: number): Group {
    const known = this.#groups.get(`${level} ${situation}`);
    if (known !== undefined) return known;
    const group: Group = { visits: 0, weight, leads: [] };
    this.#groups.set(`${level} ${situation}`, group);
    this.#levels[level] ??= [];
    this.#levels[level].push(group);
    return group;
  }
}
