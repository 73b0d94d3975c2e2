/** The state of a simulation at one time, and the means to compare a sentence of the inspector with it. */

import type { Server, Timeout } from '../../../../generated/server/role.ts';
import type { ServerEvent } from '../../../../spec/events.ts';
import type { EffectCall } from '../../../../tools/lib/chart/effect-call.ts';
import type { ScenarioCluster } from '../../../../tools/verification/scenario/scenario-cluster.ts';

export interface TrueStep {
  readonly server: string;
  readonly moment: number;
  /** Null for a start. */
  readonly event: ServerEvent | Timeout | null;
  readonly calls: readonly EffectCall[];
  /** The state in which each branch of the server's own chart was selected. */
  readonly states: readonly Server[];
  readonly after: Server;
}

export interface Position {
  readonly index: number;
  readonly term: number;
}

export class Truth {
  readonly ids: readonly string[];
  readonly running: readonly string[];
  /** Running, and not paused. */
  readonly awake: readonly string[];
  readonly steps: readonly TrueStep[];
  /** The term of each committed entry, from index 1. */
  readonly committed: readonly number[];
  readonly #cuts: ReadonlySet<string>;

  constructor(
    { servers, network }: ScenarioCluster,
    steps: readonly TrueStep[],
    committed: readonly number[],
  ) {
    const all = [...servers.values()];
    this.ids = all.map(({ id }) => id);
    this.running = all.filter(({ running }) => running).map(({ id }) => id);
    this.awake = all.filter(({ running, isPaused }) => running && !isPaused).map(({ id }) => id);
    this.steps = steps;
    this.committed = committed;
    const links = all.flatMap(({ id: from }) => all.map(({ id: to }) => ({ from, to })));
    this.#cuts = new Set(links.filter((link) => network.isCut(link)).map(({ from, to }) => `${from} ${to}`));
  }

  get majority(): number {
    return Math.floor(this.ids.length / 2) + 1;
  }

  /** For a server that is down, its state at the crash. */
  state(id: string): Server {
    return (this.steps.findLast(({ server }) => server === id) as TrueStep).after;
  }

  /** The running servers with this role, highest term first. */
  inRole(role: string): readonly string[] {
    return this.running
      .filter((id) => this.state(id).role.startsWith(role))
      .sort((one, other) => this.state(other).currentTerm - this.state(one).currentTerm);
  }

  isCut(from: string, to: string): boolean {
    return this.#cuts.has(`${from} ${to}`);
  }

  isCommitted({ index, term }: Position): boolean {
    return this.committed[index - 1] === term;
  }

  /** True if no log can contain both this entry and the committed ones. */
  isLost({ index, term }: Position): boolean {
    const there = this.committed[index - 1];
    return there === undefined ? term < (this.committed.at(-1) ?? 0) : there !== term;
  }

  has(id: string, entry: Position): boolean {
    const { logStart, log } = this.state(id);
    if (entry.index <= logStart.index) return this.isCommitted(entry);
    return log.some(({ index, term }) => index === entry.index && term === entry.term);
  }

  hasDurably(id: string, entry: Position): boolean {
    return this.has(id, entry) && this.state(id).durableIndex >= entry.index;
  }
}

/** A pattern for a statement, and whether the statement is true. It gets the groups of the pattern. */
export type Claim = readonly [pattern: RegExp, isTrue: (...groups: string[]) => boolean];

/** Throws unless the text consists of statements that are true. So a new sentence needs a new claim. */
export function checkText(subject: string, text: string, claims: readonly Claim[]): void {
  for (let rest = text.trim(); rest !== ''; ) {
    const claim = claims.find(([pattern]) => rest.search(pattern) === 0);
    if (claim === undefined) throw new Error(`${subject}: no claim covers "${rest}"`);
    const [statement, ...groups] = claim[0].exec(rest) as RegExpExecArray;
    check(claim[1](...groups), `${subject}: "${statement}" in "${text}"`);
    rest = rest.slice(statement.length).trim();
  }
}

export function check(isTrue: boolean, statement: string): void {
  if (!isTrue) throw new Error(`Not true: ${statement}`);
}
