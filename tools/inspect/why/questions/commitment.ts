/**
 * Explains why an entry is not committed, by evaluating the leader's commit guard for that entry alone.
 *
 * @paper §5.3, §5.4.2
 */

import type { Server } from '../../../../generated/server/role.ts';
import { allVoters } from '../../../../spec/rules/membership.ts';
import type { LogIndex, Term } from '../../../../spec/vocabulary.ts';
import type { EntryPosition } from '../../timeline/commits.ts';
import { guardHolds, type Support, supportersText, supportFor } from './ask-rule.ts';
import type { AskedCluster } from './asked-cluster.ts';
import { type Answer, type AskedEntry, plainAnswer, type ServerAnswer } from './question.ts';

const GUARD = 'majorityHoldsNewEntry';

export function whyNotCommitted(cluster: AskedCluster, entry: AskedEntry): Answer {
  const committer = cluster.servers
    .filter((server) => cluster.isRunning(server) && cluster.has(server, entry))
    .find((server) => (cluster.view(server)?.commitIndex ?? 0) >= entry.index);
  if (committer !== undefined) return plainAnswer(`It is committed: ${committer} knows it.`);
  const fate = cluster.fateOf(entry);
  if (fate === 'committed') return plainAnswer('It is committed, but no running server knows that.');
  if (fate === 'unknown') return whyUnknown(cluster, entry);
  if (fate === 'lost') return whyLost(cluster, entry);
  // A leader that is cut off may still try to commit it.
  const leader = cluster.inRole('leader').find((server) => cluster.has(server, entry));
  if (leader === undefined) return withoutLeader(cluster, entry);
  const state = cluster.asked.stateOf(leader);
  if (state === null) return plainAnswer(`The trace does not contain enough of ${leader}.`);
  return answerOf(cluster, entry, state);
}

function whyUnknown({ asked: { timeline, moment } }: AskedCluster, { index }: AskedEntry): Answer {
  return plainAnswer(
    index <= timeline.commits.indexAt(moment)
      ? `The trace does not tell which entry is committed at index ${index}.`
      : 'The trace does not tell whether it is committed: steps are missing.',
  );
}

function whyLost({ asked: { timeline, moment } }: AskedCluster, { index }: AskedEntry): Answer {
  const reason =
    index <= timeline.commits.indexAt(moment)
      ? `Another entry is committed at index ${index}`
      : 'An entry of a later term is committed before it';
  return plainAnswer(
    `${reason}, so this one never will be.`,
    'The leader replaces it as soon as it reaches the servers that still have it.',
  );
}

/** Answers if no leader has the entry. */
function withoutLeader(cluster: AskedCluster, { index }: AskedEntry): Answer {
  const [leader] = cluster.inRole('leader');
  if (leader === undefined) return plainAnswer('Only a leader commits entries, and there is no leader now.');
  const isReplaced = (cluster.view(leader)?.lastLogIndex ?? 0) >= index;
  return plainAnswer(
    `${leader} leads, but does not have it. Only a leader that has an entry can commit it.`,
    isReplaced ? `${leader} has another entry at index ${index}, which can replace this one.` : '',
  );
}

function answerOf(cluster: AskedCluster, entry: AskedEntry, leader: Server): Answer {
  const known = upTo(leader, entry.index, () => false);
  // Responses may be in flight, so the leader may know of fewer replicas than exist.
  const asked = upTo(leader, entry.index, (voter) => isDurable(cluster, voter, entry));
  // If the entry were from the leader's own term, only the number of replicas would matter.
  const asNew: Server = { ...asked, currentTerm: entry.term as Term };
  const support = supportFor(GUARD, asNew);
  const knownSupport = supportFor(GUARD, { ...known, currentTerm: entry.term as Term });
  const servers = allVoters(leader.configuration).map((voter): ServerAnswer => {
    const counts = support.supporters.has(voter);
    const isKnown = knownSupport.supporters.has(voter);
    const text = counts ? replicaText(leader.id, isKnown) : absence(cluster, entry, leader.id, voter);
    return { server: voter, counts, text, moment: null };
  });
  const answer = { servers, rule: GUARD };
  const replicas = replicasText(support);
  if (!guardHolds(GUARD, asNew))
    return { ...answer, text: `${replicas}; ${support.needed}.`, more: rivalOf(cluster, leader) };
  if (!guardHolds(GUARD, asked))
    return {
      ...answer,
      text:
        `${replicas}, but it is from term ${entry.term}: ` +
        `${leader.id} commits only entries of its own term ${leader.currentTerm} by counting replicas.`,
      more: nextChance(cluster, leader, entry.index),
    };
  const isKnown = guardHolds(GUARD, known);
  const reason = isKnown
    ? `so ${leader.id} commits it now`
    : `but ${leader.id} knows only of ${knownSupport.share}`;
  return { ...answer, text: `${replicas}, ${reason}.`, more: '' };
}

/**
 * A hypothetical leader whose log ends at this index, with everything before it committed. `hasReplica` adds
 * replicas that the leader does not know of.
 */
function upTo(leader: Server, index: number, hasReplica: (voter: string) => boolean): Server {
  const end = index as LogIndex;
  const followers = new Map(
    [...leader.followers].map(([id, one]) => [
      id,
      { ...one, matchIndex: hasReplica(id) ? end : (Math.min(one.matchIndex, end) as LogIndex) },
    ]),
  );
  return {
    ...leader,
    followers,
    log: leader.log.slice(0, index - leader.logStart.index),
    durableIndex: Math.min(leader.durableIndex, end) as LogIndex,
    commitIndex: (index - 1) as LogIndex,
  };
}

const isDurable = (cluster: AskedCluster, server: string, entry: EntryPosition) =>
  cluster.has(server, entry) && (cluster.view(server)?.durableIndex ?? 0) >= entry.index;

const replicaText = (leader: string, isKnown: boolean) =>
  isKnown ? 'has it' : `has it, but ${leader} does not know that yet`;

function absence(cluster: AskedCluster, entry: EntryPosition, leader: string, voter: string): string {
  if (!cluster.servers.includes(voter)) return 'is not traced';
  if (cluster.has(voter, entry))
    return cluster.isRunning(voter) ? 'is still writing it to its disk' : 'went down while it was writing it';
  const obstacle = cluster.obstacle(leader, voter);
  return obstacle === null ? 'does not have it yet' : `does not have it: it ${obstacle}`;
}

/** An old entry is committed together with a later one of the leader's own term. @paper §5.4.2 */
function nextChance(cluster: AskedCluster, leader: Server, index: number): string {
  const later = leader.log.find((entry) => entry.index > index && entry.term === leader.currentTerm);
  const together = 'and all entries before it with it';
  if (later === undefined)
    return `The next entry of term ${leader.currentTerm} will be committed by counting, ${together}.`;
  const asked = upTo(leader, later.index, (voter) => isDurable(cluster, voter, later));
  const replicas = replicasText(supportFor(GUARD, asked));
  const name = cluster.asked.run.entryOf(leader.id, later)?.text ?? `at index ${later.index}`;
  return `The later entry ${name} is from term ${leader.currentTerm}, and ${replicas}. A majority commits it, ${together}.`;
}

const replicasText = (support: Support) => `${supportersText(support)} it`;

/** Describes a leader of a newer term that this leader has not heard of. */
function rivalOf(cluster: AskedCluster, leader: Server): string {
  const [rival] = cluster.inRole('leader');
  const term = cluster.view(rival ?? '')?.currentTerm ?? 0;
  if (term <= leader.currentTerm) return '';
  return `${rival} leads the newer term ${term}, and will replace the entry when it reaches ${leader.id}.`;
}
