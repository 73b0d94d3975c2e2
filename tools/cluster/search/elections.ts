/** Scripted elections for attacks. */

import type { SeededRandom } from '../../explore/seeded-random.ts';
import { nameOfServer, serverTimers } from './cluster-settings.ts';
import { crashFor } from './drawn-events.ts';
import { leads } from './harm-watch.ts';
import { deliver, deliverAmong, everyone, type Moment } from './phases.ts';
import type { Run } from './run.ts';
import type { SearchedServer } from './searched-server.ts';

const ELECTIONS = 3;
export const electionTimer = serverTimers.indexOf('electionTimeout');
/** When it fires, a leader checks its quorum, and may step down or start an automatic transfer. */
export const quorumTimer = serverTimers.indexOf('minimumElectionTimeout');

export interface Election {
  readonly candidate: number;
  readonly connected: number;
  readonly random: SeededRandom;
  readonly endsWith?: Moment | null;
}

/** Voters reject a candidate whose term they have already seen, so it may need several elections. */
export function elect(run: Run, { candidate, connected, random, endsWith = null }: Election): boolean {
  const candidateLeads = () => leads((run.servers[candidate] as SearchedServer).live);
  if ((run.servers[candidate] as SearchedServer).live.role.startsWith('candidate')) {
    deliverAmong(run, connected, { random, endsWith });
    if (candidateLeads()) return true;
  }
  // An old leader stands for election only after a restart.
  if (candidateLeads()) run.take(crashFor({ run, server: candidate, random }));
  for (let count = 0; count < ELECTIONS && run.harm.violation === null; count += 1) {
    startElection(run, { candidate, connected, random });
    deliverAmong(run, connected, { random, endsWith });
    if (candidateLeads()) return true;
  }
  return false;
}

/** The leader of the newest term. If there is none, a server that wins an election now, or null. */
export function anyLeader(run: Run, random: SeededRandom): number | null {
  const { servers, harm } = run;
  const known = servers.findIndex(({ live }) => leads(live) && live.currentTerm === harm.ledTerm);
  if (known >= 0) return known;
  const candidate = random.below(servers.length);
  return elect(run, { candidate, connected: everyone(run), random }) ? candidate : null;
}

/** Delivers the candidate's vote requests and their responses ahead of all other messages. */
export function deliverVotes(run: Run, candidate: number): void {
  const name = nameOfServer(candidate);
  for (const type of ['RequestVoteRequest', 'RequestVoteResponse'])
    for (let count = 0; count < run.servers.length; count += 1) {
      const isVote = ({ to, message }: Run['messages'][number]) =>
        message.type === type && (message.from === name || to === name);
      const index = run.messages.findIndex(isVote);
      if (index >= 0) deliver(run, index);
    }
}

/**
 * With leases, leader stickiness must expire first. Sometimes it expires only on the candidate, and the
 * others keep refusing to vote.
 */
function startElection(run: Run, { candidate, connected, random }: Election): void {
  const hasLeases = run.settings.limits.leaseLimits !== null;
  const isAlone = hasLeases && random.chance(0.4);
  if (hasLeases) forgetLeaders(run, isAlone ? 1 << candidate : connected);
  if (hasLeases && !isAlone) run.take({ kind: 'timer', server: candidate, timer: electionTimer });
  else run.take({ kind: 'event', server: candidate, event: { type: 'ElectionRequested' } });
}

export function forgetLeaders(run: Run, servers: number): void {
  for (const timer of serverTimers.keys())
    for (const server of run.servers.keys())
      if (timer !== electionTimer && (servers & (1 << server)) !== 0)
        run.take({ kind: 'timer', server, timer });
}
