/** Describes a step of a Raft server by the most important thing that happened in it. */

import { roleOf } from '../server-status.ts';
import { roleWords, startWords, voteWords } from './elections.ts';
import { requestWords } from './requests.ts';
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
