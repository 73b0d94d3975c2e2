/**
 * Explains why a client is waiting: its entry is not committed or applied, or its ReadIndex is not confirmed.
 */

import type { Server } from '../../../../generated/server/role.ts';
import { allVoters } from '../../../../spec/rules/membership.ts';
import type { ClientRequest } from '../../run/what-happened.ts';
import { completeSince } from '../../timeline/complete-steps.ts';
import { guardHolds, supportersText, supportFor } from './ask-rule.ts';
import type { AskedCluster } from './asked-cluster.ts';
import { whyNotCommitted } from './commitment.ts';
import { type Answer, plainAnswer, type Question } from './question.ts';

const GUARD = 'oldestReadIsReady';

export function whyNoAnswer(cluster: AskedCluster, asked: Extract<Question, { kind: 'client' }>): Answer {
  const { run, moment, timeline } = cluster.asked;
  const { server, arrivedIn } = asked;
  // Of the commands that arrived together, the last one waits longest.
  const request = run.requests.findLast((one) => one.arrivedIn === arrivedIn && one.server === server);
  if (request === undefined) return plainAnswer('This request is no longer in the timeline.');
  const { respondedIn, outcome } = request;
  const hasEnded = respondedIn !== null && respondedIn <= moment;
  const isMissing = completeSince(timeline, server, hasEnded ? respondedIn : moment) > arrivedIn;
  if (isMissing && (!hasEnded || outcome === 'unknown'))
    return plainAnswer(`The trace does not tell whether ${server} has responded: steps are missing.`);
  if (hasEnded)
    return timeline.isRunningAt(server, respondedIn)
      ? plainAnswer(`${server} has responded to the client.`)
      : plainAnswer(`${server} went down before it responded, so the client must try again.`);
  if (timeline.isPausedAt(server, moment)) return plainAnswer(`${server} is paused.`);
  return request.kind === 'read' ? whyNoRead(cluster, request) : whyNotDone(cluster, request);
}

function whyNotDone(cluster: AskedCluster, { server, index, term, text }: ClientRequest): Answer {
  const { commitIndex = 0, lastApplied = 0 } = cluster.view(server) ?? {};
  if (index === null || term === null || lastApplied >= index)
    return plainAnswer(`${server} has not finished it yet.`);
  if (commitIndex >= index && cluster.has(server, { index, term }))
    return plainAnswer(`${text} is committed. ${server} responds when its state machine has applied it.`);
  const answer = whyNotCommitted(cluster, { index, term, text });
  const fate = cluster.fateOf({ index, term });
  if (fate === 'unknown') return answer;
  const when = fate === 'committed' ? 'when it learns that' : 'when';
  return { ...answer, text: `${server} responds ${when} ${text} is committed. ${answer.text}` };
}

function whyNoRead(cluster: AskedCluster, { server, arrivedIn }: ClientRequest): Answer {
  const state = cluster.asked.stateOf(server);
  if (state === null) return plainAnswer(`The trace does not contain enough of ${server}.`);
  const [arrived] = cluster.asked.timeline.moment(arrivedIn)?.facts?.requests ?? [];
  const read = state.pendingReads.find(({ token }) => token === arrived?.token);
  if (read === undefined) return plainAnswer(`${server} has not handled the read yet.`);
  // With only this read, and its index applied, only the confirmation can make the guard false.
  const asIfApplied: Server = { ...state, pendingReads: [read], lastApplied: read.readIndex };
  const isConfirmed = guardHolds(GUARD, asIfApplied);
  if (isConfirmed)
    return {
      ...plainAnswer(`${server} must first apply its log up to entry ${read.readIndex}.`),
      rule: GUARD,
    };
  const support = supportFor(GUARD, asIfApplied);
  return {
    text:
      `${server} responds when a majority has confirmed its leadership (ReadIndex): ` +
      `${supportersText(support)}; ${support.needed}.`,
    more: 'Another server could lead a newer term, and have newer values.',
    servers: allVoters(state.configuration).map((voter) => {
      const counts = support.supporters.has(voter);
      const waits =
        voter === server ? 'first waits for an earlier read to be confirmed' : 'has not confirmed it yet';
      const text = counts ? 'confirms it' : (cluster.obstacle(server, voter) ?? waits);
      return { server: voter, counts, text, moment: null };
    }),
    rule: GUARD,
  };
}
