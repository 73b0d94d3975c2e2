/** Describes a step of a Raft server by the most important thing that happened in it. */

import type { StepResponse } from '../../timeline/step-facts.ts';
import { roleOf } from '../server-status.ts';
import type { ClientRequest } from '../what-happened.ts';
import { roleWords, startWords, voteWords } from './elections.ts';
import { routineWords } from './routine.ts';
import { type Step, subjectOf, textsOf, type Words } from './step.ts';

export const raftWords = (step: Step): Words =>
  startWords(step) ??
  roleWords(step) ??
  voteWords(step) ??
  requestWords(step) ??
  logWords(step) ??
  routineWords(step);

/** Describes changes to the log. */
function logWords({ id, moment, after, before, log, newlyCommitted, isBack }: Step): Words | null {
  const { from, message } = moment;
  if (log.removed.length > 0) {
    const verb = log.appended.length > 0 ? 'overwrites' : 'removes';
    return [`${id} ${verb} ${textsOf(log.removed)}`, 'headline'];
  }
  const isFollowing = after.leaderId === from && message?.type === 'AppendEntriesRequest';
  if (isFollowing && isBack) return [`${id} is back and follows ${from}`, 'headline'];
  if (log.appended.length > 0) return [`${id} stores ${textsOf(log.appended)}`, 'step'];
  if (log.committed.length > 0) {
    if (roleOf(after.role) === 'leader' && newlyCommitted.length > 0)
      return [`${subjectOf(newlyCommitted)} committed`, 'step'];
    return [`${id} learns that ${subjectOf(log.committed)} committed`, 'routine'];
  }
  return isFollowing && before?.leaderId !== from ? [`${id} follows ${from}`, 'step'] : null;
}

const reasons: Readonly<Record<string, string>> = {
  diskFull: 'its disk is full',
  restoring: 'the restored data has not reached enough servers',
  changeUnderWay: 'another membership change is in progress',
  termNotCommitted: 'it has committed nothing in its term yet',
  impossibleChange: 'the current membership does not allow it',
  learnerLags: 'the learner must catch up first',
  transferring: 'it is transferring leadership',
  unfitTarget: 'the target cannot lead',
  targetLags: 'the target did not take over in time',
  backlogFull: 'too many entries are uncommitted',
};

/** Describes the requests of clients and operators. */
function requestWords({ id, arrived, completed, moment }: Step): Words | null {
  const [response] = moment.facts?.responses ?? [];
  if (response !== undefined && completed.length > 0) return responseWords(id, completed, response);
  const [first] = arrived;
  if (first === undefined) return null;
  if (first.kind === 'other') return [`${id} is asked to ${textsOf(arrived)}`, 'step'];
  // A trace does not tell the reads of clients from those of the server itself.
  return [`${id} gets ${namesOf(arrived)}${first.kind === 'read' ? '' : ' from a client'}`, 'step'];
}

function responseWords(id: string, completed: readonly ClientRequest[], response: StepResponse): Words {
  const names = namesOf(completed);
  const verb = completed.length === 1 ? 'is' : 'are';
  if (response.outcome === 'unknown') return [`${id} cannot tell whether ${names} ${verb} done`, 'step'];
  if (response.outcome === 'readable') return [`${id} may serve ${names}`, 'step'];
  if (response.outcome !== 'refused') return [`${id} responds to the client: ${names} ${verb} done`, 'step'];
  const { reason = '', leaderId = null } = response;
  const weight = completed[0]?.kind === 'read' ? 'routine' : 'step';
  if (reason !== 'notLeader') return [`${id} refuses ${names}: ${reasons[reason] ?? reason}`, weight];
  // The request has not failed: a real server forwards it, and waits for a leader if it knows none.
  if (leaderId === null) return [`${id} knows no leader for ${names}`, weight];
  return [`${id} redirects ${names} to the leader, ${leaderId}`, weight];
}

/** 'x=1 and y=2', 'a read', '12 reads'. */
function namesOf(requests: readonly ClientRequest[]): string {
  if (requests[0]?.kind !== 'read') return textsOf(requests);
  return requests.length === 1 ? 'a read' : `${requests.length} reads`;
}
