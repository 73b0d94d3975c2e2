/** Explains the steps on a timeline. It indexes the trace lines lazily. */

import type { Branch } from '../../../generated/branch.ts';
import type { Server } from '../../../generated/server/role.ts';
import type { RunHistory } from '../run/run-history.ts';
import type { Moment } from '../timeline/moment.ts';
import type { Timeline } from '../timeline/timeline.ts';
import { branchText } from './attempts.ts';
import { CauseIndex, type ServerStep } from './cause.ts';
import {
  branchesOf,
  type Candidate,
  type Decision,
  type Explanation,
  explain,
  explainBoot,
} from './explain.ts';
import { type ConditionResult, decidingConditions } from './guard-result.ts';
import { answerTo } from './questions/answer.ts';
import type { Answer, Question } from './questions/question.ts';
import { ServerReplay } from './replay.ts';
import { stateAfter } from './traced-server.ts';

/** The cause of a step. `moment` is the causing step, or null if that is not on the timeline. */
export interface StepCause {
  readonly kind: ReturnType<CauseIndex['causeOf']>['kind'];
  readonly moment: number | null;
}

/**
 * How many moments to index beyond the one that is explained. With clock skew, the send of a message can
 * appear later than its arrival.
 */
const LATER_MOMENTS = 500;

export class Explainer {
  /** The branches of the specification that this class explains. */
  static readonly branchesOf = branchesOf;

  readonly #timeline: Timeline;
  readonly #replays = new Map<string, ServerReplay>();
  readonly #causes = new CauseIndex();
  /** The moment of each step, by `keyOf` the step. The map is in chronological order. */
  readonly #moments = new Map<string, number>();
  readonly #steps = new Map<number, ServerStep>();
  #next = 0;
  /** Caches the last explanation, which is requested on every render. */
  #answer: { readonly moment: number; readonly explanation: Explanation | string } | null = null;

  constructor(timeline: Timeline) {
    this.#timeline = timeline;
  }

  /** Explains the step at this moment. If it cannot, returns a string with the reason. */
  explanationOf(moment: number): Explanation | string {
    this.#follow(moment);
    if (this.#answer?.moment !== moment) this.#answer = { moment, explanation: this.#explain(moment) };
    return this.#answer.explanation;
  }

  #explain(moment: number): Explanation | string {
    if (this.#timeline.moment(moment)?.event?.type === 'Gap')
      return 'The server reports its state here. The steps that led to it were not recorded.';
    const step = this.#steps.get(moment);
    const before = step === undefined ? undefined : this.#replays.get(step.server)?.before(step);
    if (before === undefined) return 'This moment is not a step of a Raft server.';
    if (before.kind === 'unknown') return before.reason;
    return before.kind === 'boot' ? explainBoot(before.image) : explain(before.server, before.event);
  }

  /** Why the step did or did not take this branch. Returns a string with the reason if that is unknown. */
  whyNot(moment: number, branch: number, child = ''): WhyNot | string {
    const explanation = this.explanationOf(moment);
    return typeof explanation === 'string' ? explanation : whyNot(explanation, branch, child);
  }

  /** Answers a question about why something has not happened by that moment. */
  answerTo(question: Question, moment: number, run: RunHistory): Answer {
    this.#follow(moment);
    const stateOf = (server: string) => this.#stateOf(server, moment);
    return answerTo(question, { timeline: this.#timeline, run, moment, stateOf });
  }

  /** The whole state of a server at that moment. */
  #stateOf(server: string, moment: number): Server | null {
    const step = this.#steps.get(this.#timeline.lastChangeAt(server, moment));
    const before = step === undefined ? undefined : this.#replays.get(server)?.before(step);
    return before === undefined ? null : stateAfter(before);
  }

  /** The causes of a moment, the nearest one first. */
  causesOf(moment: number): readonly StepCause[] {
    this.#follow(moment);
    const step = this.#steps.get(moment);
    if (step === undefined) return [];
    return this.#causes.chainOf(step).map((cause) => ({
      kind: cause.kind,
      moment: 'server' in cause ? (this.#moments.get(keyOf(cause)) ?? null) : null,
    }));
  }

  /** The number of moments that must be indexed before this one can be explained. */
  unreadBefore(moment: number): number {
    return moment - Math.max(this.#next, this.#timeline.first);
  }

  /** Indexes the next moments in advance, so that a later explanation is fast. */
  readOn(count: number): void {
    this.#follow(Math.max(this.#next, this.#timeline.first) + count - LATER_MOMENTS);
  }

  /** Reads the timeline up to this moment, and a little further. */
  #follow(moment: number): void {
    const { first, last } = this.#timeline;
    const end = Math.min(last, moment + LATER_MOMENTS);
    this.#next = Math.max(this.#next, first);
    for (; this.#next <= end; this.#next += 1) this.#take(this.#timeline.moment(this.#next) as Moment);
    for (const [key, moment] of this.#moments) {
      if (moment >= first) break;
      this.#moments.delete(key);
      this.#steps.delete(moment);
    }
  }

  #take({ number, timeMs, actor, snapshot }: Moment): void {
    if (actor === null || snapshot === null) return;
    const replay = this.#replays.get(actor) ?? new ServerReplay();
    this.#replays.set(actor, replay);
    for (const line of snapshot.lines) {
      replay.take(line);
      // Uses the time of the moment, which unlike that of the line is corrected for clock skew.
      this.#causes.take(actor, line.kind === 'step' ? { ...line, time: timeMs } : line);
      if (line.kind !== 'step') continue;
      const step: ServerStep = { server: actor, life: replay.life, step: line.step };
      this.#steps.set(number, step);
      this.#moments.set(keyOf(step), number);
    }
  }
}

const keyOf = ({ server, life, step }: ServerStep) => `${server} ${life} ${step}`;

type WhyNot = {
  readonly branch: Branch;
  /** One sentence. */
  readonly text: string;
} & (
  | { readonly kind: 'taken'; readonly decision: Decision }
  /** These conditions made the guard false. */
  | { readonly kind: 'refused'; readonly decision: Decision; readonly atoms: readonly ConditionResult[] }
  | { readonly kind: 'notReached'; readonly decision: Decision; readonly by: Branch }
  /** The branch belongs to another state or another event. */
  | { readonly kind: 'notAsked' }
);

/**
 * `child` is '' for a branch of the server's own chart, and 'follower:n2' for one of a child's. Throws if the
 * chart has no such branch.
 */
export function whyNot({ decisions }: Explanation, branchNumber: number, child = ''): WhyNot {
  const branch = branchesOf(child)[branchNumber];
  if (branch === undefined)
    throw new RangeError(`Cannot explain branch ${branchNumber}: the chart has no branch with this number.`);
  const own = decisions.filter((decision) => decision.child === child);
  const asked = own.flatMap((decision) =>
    decision.candidates.flatMap((candidate) =>
      candidate.branch.number === branchNumber ? [{ decision, candidate }] : [],
    ),
  );
  // A step may try a branch again, for example after it has adopted a newer term. The last try decides.
  const found = asked.find(({ candidate }) => candidate.outcome === 'taken') ?? asked.at(-1);
  if (found === undefined) return notAsked(branch, own);
  return answer(found.decision, found.candidate, own.slice(own.indexOf(found.decision) + 1));
}

/** `later` are the decisions of the same chart in the rest of the step. */
function answer(
  decision: Decision,
  { branch, outcome, guard }: Candidate,
  later: readonly Decision[],
): WhyNot {
  if (outcome === 'taken') return { kind: 'taken', branch, decision, text: 'It was taken.' };
  const candidates = [decision, ...later].flatMap((each) => each.candidates);
  const by = candidates.find((candidate) => candidate.outcome === 'taken')?.branch ?? branch;
  if (outcome === 'notReached') {
    const text = `“${branchText(by)}” in ${stateText(by)} comes before it and was taken.`;
    return { kind: 'notReached', branch, decision, by, text };
  }
  const atoms = guard === null ? [] : decidingConditions(guard);
  const facts = atoms.map(({ name, holds }) => `${name} ${holds ? 'holds' : 'does not hold'}`).join(', ');
  const isOutdated = by !== branch && later.some(({ on }) => on === decision.on);
  const when = isOutdated ? `It is tried only before “${branchText(by)}”, when its` : 'Its';
  return { kind: 'refused', branch, decision, atoms, text: `${when} guard is false: ${facts}.` };
}

function notAsked(branch: Branch, decisions: readonly Decision[]): WhyNot {
  // A state that the step enters after it has handled the event does not get that event.
  const handling = decisions.filter(({ on }) => on === branch.on);
  const roles = [...new Set((handling.length > 0 ? handling : decisions).map(({ role }) => role))];
  if (roles.length === 0) return { kind: 'notAsked', branch, text: 'This chart got no event in this step.' };
  const isActive = roles.some((role) => branch.state === '' || `${role}.`.startsWith(`${branch.state}.`));
  const triggers = [...new Set(decisions.map(({ on }) => on))].filter((on) => on !== 'always');
  const text = isActive
    ? `It handles ${branch.on}, but the event was ${triggers.join(', ') || 'none'}.`
    : `It belongs to ${branch.state}, but the chart was in ${roles.join(', then ')}.`;
  return { kind: 'notAsked', branch, text };
}

const stateText = ({ state }: Branch) => (state === '' ? 'every state' : state);
