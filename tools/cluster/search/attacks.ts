/** Scripted ends for a run, because random phases rarely combine their parts. */

import type { SeededRandom } from '../../explore/seeded-random.ts';
import { delayTransfer } from './delay-transfer.ts';
import { proposalFor } from './drawn-events.ts';
import { type Election, elect } from './elections.ts';
import { leads } from './harm-watch.ts';
import { interruptElection } from './interrupted-election.ts';
import { delaySnapshot } from './late-snapshot.ts';
import { leadInTurn } from './lead-in-turn.ts';
import { moveOn } from './move-on.ts';
import { deliverAmong, type EventMix } from './phases.ts';
import { replaceEnd } from './replace-end.ts';
import { findRivals, type Rival } from './rivals.ts';
import type { Run } from './run.ts';
import type { SearchedServer } from './searched-server.ts';
import { splitVotes } from './split-votes.ts';
import { surpassLeader } from './surpass-leader.ts';

export function attack(run: Run, random: SeededRandom, eventMix: EventMix): void {
  const kind = random.fraction();
  if (eventMix.kinds.includes('snapshot') && random.chance(0.2)) delaySnapshot(run, random, eventMix);
  else if (kind < 0.25) leadInTurn(run, random, eventMix);
  else if (kind < 0.4) splitVotes(run, random);
  else if (kind < 0.5) replaceEnd(run, random, eventMix);
  else if (kind < 0.65 && eventMix.kinds.includes('change')) moveOn(run, random);
  else if (kind < 0.75 && eventMix.kinds.includes('transfer')) delayTransfer(run, random);
  else if (kind < 0.85) interruptElection(run, random);
  else surpassLeader(run, random, eventMix);
  if (run.harm.violation === null) letRivalsWin(run, findRivals(run), random);
}

/**
 * Each rival wins if the protocol lets it, and commits something of its own. One that leads already begins,
 * because its followers may still need messages that are in flight.
 */
export function letRivalsWin(run: Run, rivals: readonly Rival[], random: SeededRandom): void {
  const isLeader = ({ candidate }: Rival) => leads((run.servers[candidate] as SearchedServer).live);
  for (const rival of [...rivals.filter(isLeader), ...rivals.filter((one) => !isLeader(one))]) {
    if (run.harm.violation !== null) return;
    const { candidate, supporters: connected, needsCrash } = rival;
    for (const server of needsCrash ? run.servers.keys() : [])
      if ((connected & (1 << server)) !== 0)
        run.take({ kind: 'crash', server, keptCount: 0, keepsSnapshot: false });
    if (isLeader(rival) && commitsAlone(run, { candidate, connected, random })) continue;
    run.take({ kind: 'loss' });
    if (elect(run, { candidate, connected, random })) commitsAlone(run, { candidate, connected, random });
  }
}

/** Returns false if too few of the connected servers follow the leader. */
function commitsAlone(run: Run, { candidate: server, connected, random }: Election): boolean {
  const commitIndex = () => (run.servers[server] as SearchedServer).live.commitIndex;
  const before = commitIndex();
  run.take(proposalFor({ run, server, random }));
  deliverAmong(run, connected, { random });
  return commitIndex() > before;
}
