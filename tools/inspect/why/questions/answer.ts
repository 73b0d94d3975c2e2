/** Uses the guards of the chart to answer why something has not happened. */

import { AskedCluster, type AskedMoment } from './asked-cluster.ts';
import { whyNotCommitted } from './commitment.ts';
import { whyNoLeader, whyNotElected } from './election.ts';
import type { Answer, Question } from './question.ts';
import { whyNoAnswer } from './waiting-client.ts';

export function answerTo(question: Question, asked: AskedMoment): Answer {
  const cluster = new AskedCluster(asked);
  const answer = answerIn(cluster, question);
  const unseen = cluster.servers.find((server) => !cluster.isCompleteSince(server));
  if (unseen === undefined) return answer;
  return {
    ...answer,
    text: `The trace of ${unseen} does not arrive, so the present state is unknown.`,
    more: `Last known: ${answer.text} ${answer.more}`.trim(),
  };
}

function answerIn(cluster: AskedCluster, question: Question): Answer {
  switch (question.kind) {
    case 'entry':
      return whyNotCommitted(cluster, question);
    case 'noLeader':
      return whyNoLeader(cluster);
    case 'candidate':
      return whyNotElected(cluster, question.server);
    case 'client':
      return whyNoAnswer(cluster, question);
  }
}
