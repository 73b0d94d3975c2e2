/** The displayed part of an explanation: the transitions (`Branch`) that were tried, with their guards. */

import type { Branch } from '../../../generated/branch.ts';
import type { Candidate, Decision, Explanation } from './explain.ts';
import { decidingConditions, type GuardResult } from './guard-result.ts';
import type { Read } from './recorded-reads.ts';
import { twoSides } from './two-sides.ts';

export interface Attempt {
  readonly branch: Branch;
  /** '' for the server's own chart, 'follower:n2' for a child's. */
  readonly child: string;
  readonly isTaken: boolean;
  /**
   * True for a rejected branch whose rejection explains the step, because the taken branch is only its
   * fallback. For example, the guard of 'grantVote' explains why 'refuseVote' was taken.
   */
  readonly isDecisive: boolean;
  /** For a rejected branch, only the condition that made its guard false. */
  readonly conditions: readonly Condition[];
}

export interface Condition {
  /** 'voteIsFree', 'not mayDisruptLeader'. */
  readonly name: string;
  /** The names of the spec's rules that the condition consists of. */
  readonly rules: readonly string[];
  readonly holds: boolean;
  /** The values that it read from the event and from the server's state, formatted for display. */
  readonly event: string;
  readonly server: string;
}

/**
 * The branches that a step tried, in order. Eventless transitions and those of child charts are listed only
 * if they were taken.
 */
export function attemptsIn({ decisions }: Explanation): readonly Attempt[] {
  const attempts = decisions.flatMap((decision, position) =>
    decision.candidates
      .filter((candidate) => isShown(decision, candidate))
      .filter((candidate) => !isRevised(candidate, decisions.slice(position + 1)))
      .map((candidate) => ({
        branch: candidate.branch,
        child: decision.child,
        isTaken: candidate.outcome === 'taken',
        isDecisive: isDecisive(decision, candidate),
        conditions: conditionsOf(candidate),
      })),
  );
  return attempts.filter((attempt, position) => !isRepeated(attempt, position, attempts));
}

/** True for a rejected branch that the step tries again, for example after it has adopted a newer term. */
const isRevised = ({ branch, outcome }: Candidate, later: readonly Decision[]) =>
  outcome === 'refused' && later.some(({ candidates }) => candidates.some((one) => one.branch === branch));

/** '[termIsNewer] adoptTerm → follower' */
export function branchText({ guard, actions, target }: Branch): string {
  const effect = [actions.join(', '), target && `→ ${target}`].filter(Boolean).join(' ') || 'is ignored';
  return guard === null ? effect : `[${guard}] ${effect}`;
}

/** A description in the spec states what is so when the branch is taken, so otherwise it is quoted. */
export const untakenText = (description: string) =>
  description && `It is meant for this case: “${description}”`;

function isShown({ on, child }: Decision, { outcome, branch }: Candidate): boolean {
  if (outcome !== 'refused') return outcome === 'taken' && (child === '' || branch.actions.length > 0);
  return on !== 'always' && child === '';
}

/**
 * True for a rejected branch if the next one was taken and is a fallback: it has no guard, or its action
 * refuses a request.
 */
function isDecisive({ candidates }: Decision, candidate: Candidate): boolean {
  const next = candidates[candidates.indexOf(candidate) + 1];
  if (candidate.outcome !== 'refused' || next?.outcome !== 'taken') return false;
  return next.guard === null || next.branch.actions.some((action) => /^(refuse|reject)/.test(action));
}

/**
 * True for a rejection with the same reason as its neighbour, or a transition that several followers' charts
 * take.
 */
function isRepeated(attempt: Attempt, position: number, all: readonly Attempt[]): boolean {
  const { branch, child, isTaken, conditions } = attempt;
  if (child !== '') return all.some((other) => other.child !== child && other.branch === branch);
  if (isTaken) return false;
  const isSame = (other: Attempt | undefined) =>
    other?.isTaken === false && JSON.stringify(other.conditions) === JSON.stringify(conditions);
  const [before, after] = [all[position - 1], all[position + 1]];
  return isSame(after) && after?.isDecisive === true ? true : isSame(before) && !attempt.isDecisive;
}

export interface RankedAttempts {
  /** The attempts that explain the step, the most important one first. */
  readonly shown: readonly Attempt[];
  /** Branches that did not apply, and that do not help to explain the taken ones. */
  readonly others: readonly Attempt[];
}

/**
 * Orders the attempts for display. The main one is a role change if there is one, or else the first eventless
 * transition, or else the branch that handled the event.
 */
export function ranked(attempts: readonly Attempt[]): RankedAttempts {
  const own = attempts.filter(({ isTaken, child }) => isTaken && child === '');
  const main =
    own.findLast(({ branch }) => !branch.looksAgain && changesRole(branch)) ??
    own.find(({ branch }) => branch.on === 'always') ??
    own.at(-1);
  const decisive = attempts.filter((attempt) => attempt.isDecisive);
  const first = [...decisive, ...(main === undefined ? [] : [main])];
  const rest = attempts.filter((attempt) => !first.includes(attempt));
  return {
    shown: [...first, ...rest.filter(({ isTaken }) => isTaken)],
    others: rest.filter(({ isTaken }) => !isTaken),
  };
}

const changesRole = ({ state, target }: Branch) =>
  target !== null && target.split('.')[0] !== state.split('.')[0];

function conditionsOf({ guard, outcome }: Candidate): readonly Condition[] {
  if (guard === null) return [];
  const conditions = conditionsIn(guard);
  // A guard is evaluated up to the first condition that does not hold.
  return outcome === 'taken' ? conditions : conditions.filter(({ holds }) => !holds).slice(0, 1);
}

/** Flattens a guard into the conditions that must all hold. */
export function conditionsIn(guard: GuardResult): readonly Condition[] {
  if (guard.kind === 'and') return guard.operands.flatMap(conditionsIn);
  const conditions = guard.kind === 'atom' ? [guard] : decidingConditions(guard);
  const reads: readonly Read[] = conditions.flatMap((condition) => condition.reads);
  const rules = conditions.map(({ name }) => name);
  return [{ name: textOf(guard), rules, holds: guard.holds, ...twoSides(reads, rules[0]) }];
}

function textOf(guard: GuardResult): string {
  if (guard.kind === 'atom') return guard.name;
  const operands = guard.operands.map((operand) =>
    operand.kind === 'atom' ? operand.name : `(${textOf(operand)})`,
  );
  return guard.kind === 'not'
    ? `not ${operands.join('')}`
    : operands.join(guard.kind === 'or' ? ' or ' : ' and ');
}
