/** Explains a step: the branches that the chart could take, and the results of their guards. */

import type { Branch } from '../../../generated/branch.ts';
import type { Server, Timeout } from '../../../generated/server/role.ts';
import type { BootImage } from '../../../spec/boot.ts';
import type { ServerEvent } from '../../../spec/events.ts';
import { roleOfValue } from '../../../spec/machines/role-path.ts';
import { triggerOf } from '../../lib/chart/branch-table.ts';
import { followerTable, serverTable } from '../../trace/server-chart.ts';
import { type DecisionPoint, visitBootDecisions, visitDecisions } from './decision-points.ts';
import { evaluateGuard, type GuardResult } from './guard-result.ts';

/** The decisions that the charts made in one step, as plain data. */
export interface Explanation {
  /**
   * In order: the event, the eventless transitions that follow, and the same event again if a branch
   * reprocesses it. Decisions of a child follow the branch that sent it an event.
   */
  readonly decisions: readonly Decision[];
}

/** A chart selected a branch: the first candidate whose guard holds. */
export interface Decision {
  /** The chart that decided: '' for the server itself, 'follower:n2' for one of its children. */
  readonly child: string;
  /** The state at that point: 'follower.hearing'. */
  readonly role: string;
  /** 'AppendEntriesRequest', 'after electionTimeout', 'always': as in the table of branches. */
  readonly on: string;
  /** In the order of evaluation: first the active state, then its ancestors. */
  readonly candidates: readonly Candidate[];
}

export interface Candidate {
  readonly branch: Branch;
  /** `notReached`: an earlier candidate was taken. */
  readonly outcome: 'taken' | 'refused' | 'notReached';
  /**
   * Null: the branch has no guard. A branch that was not reached has the result that its guard would have
   * had.
   */
  readonly guard: GuardResult | null;
}

export type ExplainedEvent = ServerEvent | Timeout;

/** `before` is the server before the step. It is not changed. */
export function explain(before: Server, event: ExplainedEvent): Explanation {
  return { decisions: visitDecisions(before, event, judge) };
}

/** Explains the start of a server from this image. */
export function explainBoot(image: BootImage): Explanation {
  return { decisions: visitBootDecisions(image, judge) };
}

const tableOf = (child: string) => (child === '' ? serverTable : followerTable);

/** The branches of a server's chart ('') or of a child's chart. */
export const branchesOf = (child: string): readonly Branch[] => tableOf(child).rows;

function judge({ child, snapshot, event }: DecisionPoint): Decision {
  const table = tableOf(child);
  let isTaken = false;
  const candidates = table.candidates(snapshot, event).map(({ number, guard }): Candidate => {
    const truth = guard === undefined ? null : evaluateGuard(guard, snapshot, event);
    const holds = truth?.holds ?? true;
    const outcome = isTaken ? 'notReached' : holds ? 'taken' : 'refused';
    isTaken ||= holds;
    return { branch: table.rows[number] as Branch, outcome, guard: truth };
  });
  return { child, role: roleOfValue(snapshot.value), on: triggerOf(event?.type ?? ''), candidates };
}
