/** Uses the guards of the chart to answer why something has not happened. */

import { AskedCluster, type AskedMoment } from './asked-cluster.ts';
import { whyNotCommitted } from './commitment.ts';
import { whyNoLeader, whyNotElected } from './election.ts';
import type { Answer, Question } from './question.ts';
import { whyNoAnswer } from './waiting-client.ts';

export function answerTo(question: Question, asked: AskedMoment): Answer {
  const cluster = new AskedCluster(asked);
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
