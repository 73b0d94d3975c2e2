/** A server votes once per term (durability.ts), and two quorums share a voter (membership.ts). */

import {
  type ClusterHistory,
  type ClusterView,
  isLeader,
  type PreviousView,
  type ServerView,
} from '../properties/cluster-view.ts';
import { votingServers } from '../properties/majorities.ts';
import type { RecordedStep } from './history.ts';
import type { Guarantee } from './lemma.ts';
import { isElectionQuorum } from './quorums.ts';

export const electionSafety: Guarantee = {
  name: 'election safety',
  meaning: 'At most one leader is elected in a term.',
  lemmas: [
    {
      id: 'I20',
      name: 'a leader has the votes of a majority',
      meaning: 'A leader has the votes of a majority.',
      paper: '§5.2',
      check: leaderIsElected,
    },
    {
      id: 'I35',
      name: 'leaderId names the leader',
      meaning:
        'leaderId is null or the leader of the current term, and names a server itself only while it leads.',
      paper: '§5.2',
      checkHistory: leaderIdIsTrue,
    },
    {
      id: 'I76',
      name: 'a barred server does not campaign',
      meaning: 'A server that admission bars is neither a pre-candidate nor a candidate.',
      paper: '§5.2',
      checkHistory: barredServerFollows,
    },
  ],
};

/** True if the server became leader of this term in this step. */
export const hasWon = (own: ServerView, before: Readonly<PreviousView>) =>
  isLeader(own) && !(isLeader(before) && before.currentTerm === own.state.currentTerm);

/** Only durable votes count: those that were sent, and the leader's own vote on its disk. */
function leaderIsElected(
  own: ServerView,
  before: PreviousView,
  { step: { server } }: ClusterView,
  past: ClusterHistory,
): string | null {
  if (!hasWon(own, before)) return null;
  const { disk } = own;
  const { currentTerm, configuration } = own.state;
  const votes = past.votes.get(currentTerm);
  const hasOwn = disk.currentTerm === currentTerm && disk.votedFor === server;
  const granted = votingServers(configuration).filter((voter) =>
    voter === server ? hasOwn : votes?.get(voter) === server,
  );
  return isElectionQuorum(configuration, (voter) => granted.includes(voter))
    ? null
    : `It leads term ${currentTerm} with the votes of only: ${granted.join(', ') || 'none'}.`;
}

function leaderIdIsTrue({ id, role, state: { leaderId }, isLeader, term }: RecordedStep): string | null {
  if (leaderId !== null && leaderId !== term.leader)
    return `It follows ${leaderId}, which does not lead its term.`;
  return (leaderId === id) === isLeader ? null : `It is ${role}, but its leaderId is ${leaderId}.`;
}

/** Admission keeps two clusters from electing leaders of the same term, which this cluster cannot see. */
function barredServerFollows({ role, state: { campaignBar } }: RecordedStep): string | null {
  const isCampaigning = role.startsWith('preCandidate') || role.startsWith('candidate');
  return campaignBar !== null && isCampaigning ? `It is ${role}, although it ${campaignBar.reason}.` : null;
}
