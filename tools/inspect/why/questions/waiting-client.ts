/**
 * Explains why a client is waiting: its entry is not committed or applied, or its ReadIndex is not confirmed.
 */

import type { Server } from '../../../../generated/server/role.ts';
import { allVoters } from '../../../../spec/rules/membership.ts';
import type { ClientRequest } from '../../run/what-happened.ts';
import { guardHolds, supportersText, supportFor } from './ask-rule.ts';
import type { AskedCluster } from './asked-cluster.ts';
import { whyNotCommitted } from './commitment.ts';
import { type Answer, plainAnswer, type Question } from './question.ts';

const GUARD = 'oldestReadIsReady';

export function whyNoAnswer(cluster: AskedCluster, asked: Extract<Question, { kind: 'client' }>): Answer {
  const { run, moment, timeline } = cluster.asked;
  const { server, arrivedIn } = asked;
  const request = run.requests.find((one) => one.arrivedIn === arrivedIn && one.server === server);
  if (request === undefined) return plainAnswer('This request is no longer in the timeline.');
  const { respondedIn } = request;
  if (!cluster.isRunning(server))
    return plainAnswer(`${server} is down, so the client must try another server.`);
  if (respondedIn !== null && respondedIn <= moment)
    return plainAnswer(`${server} has responded to the client.`);
  if (timeline.isPausedAt(server, moment)) return plainAnswer(`${server} is paused.`);
  return request.kind === 'read' ? whyNoRead(cluster, server) : whyNotDone(cluster, request);
}

function whyNotDone(cluster: AskedCluster, { server, index, term, text }: ClientRequest): Answer {
  if (index === null || term === null) return plainAnswer(`${server} has not finished it yet.`);
  const { commitIndex = 0, lastApplied = 0 } = cluster.view(server) ?? {};
  if (commitIndex >= index && cluster.has(server, { index, term }) && lastApplied < index)
    return plainAnswer(`${text} is committed. ${server} responds when its state machine has applied it.`);
  const answer = whyNotCommitted(cluster, { index, term, text });
  return { ...answer, text: `${server} responds when ${text} is committed. ${answer.text}` };
}

function whyNoRead(cluster: AskedCluster, server: string): Answer {
  const state = cluster.asked.stateOf(server);
  const [read] = state?.pendingReads ?? [];
  if (state === null || read === undefined) return plainAnswer(`${server} has not handled the read yet.`);
  const isConfirmed = guardHolds(GUARD, { ...state, lastApplied: read.readIndex });
  if (isConfirmed)
    return {
      ...plainAnswer(`${server} must first apply its log up to entry ${read.readIndex}.`),
      rule: GUARD,
    };
  const support = supportFor(GUARD, asIfApplied(state));
  return {
    text:
      `${server} responds when a majority has confirmed its leadership (ReadIndex): ` +
      `${supportersText(support)}; ${support.needed}.`,
    more: 'Another server could lead a newer term, and have newer values.',
    servers: allVoters(state.configuration).map((voter) => {
      const counts = support.supporters.has(voter);
      const text = counts ? 'confirms it' : (cluster.obstacle(server, voter) ?? 'has not responded yet');
      return { server: voter, counts, text, moment: null };
    }),
    rule: GUARD,
  };
}

/**
 * The state with all pending read indexes applied, so that only the confirmation of leadership can make the
 * guard false.
 */
function asIfApplied(state: Server): Server {
  const last = state.pendingReads.at(-1)?.readIndex ?? state.lastApplied;
  return { ...state, lastApplied: last };
}
