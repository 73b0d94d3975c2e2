/** The servers of a cluster of any size agree one by one, and the rules say when they are a majority. */

import {
  type Configuration,
  isMajority,
  type LogIndex,
  majorityIndex,
  type NodeId,
} from '../../../../generated/vocabulary.ts';
import { largeClusters } from '../../../../spec/lemmas/large-clusters.ts';
import { nameOfServer } from '../cluster-settings.ts';
import type { RandomModel } from './random-runs.ts';

/** As many as a configuration can have. */
const SERVERS = Array.from({ length: 64 }, (_, index) => nameOfServer(index));

/** An action is the server that agrees. */
export const quorumModel: RandomModel<Configuration, NodeId> = {
  name: 'quorum',
  draw(random) {
    const servers = SERVERS.slice(0, random.between(1, random.pick([10, 20, SERVERS.length])));
    // Some servers are in neither list, and must not count.
    const drawVoters = () => servers.filter((_, index) => index === 0 || random.chance(0.9)).sort();
    const oldVoters = random.chance(0.3) ? drawVoters().slice(random.below(servers.length)) : [];
    return {
      settings: { voters: drawVoters(), oldVoters, learners: [], futureVoters: [], addresses: [] },
      actions: servers.map(() => random.pick(servers)),
    };
  },
  start(configuration, journal) {
    const { voters, oldVoters } = configuration;
    const agreeing = new Set<NodeId>();
    journal.lines?.push(
      `The ${voters.length} voters are ${voters.join(' ')}. The old voters are ${oldVoters.join(' ') || 'none'}.`,
    );
    return {
      take(id) {
        agreeing.add(id);
        journal.lines?.push(`${id} agrees`);
        journal.check(largeClusters, id, {
          configuration,
          agreeing,
          isMajority: isMajority(configuration, agreeing),
          majorityIndex: majorityIndex(configuration, (voter) => (agreeing.has(voter) ? 1 : 0) as LogIndex),
        });
      },
    };
  },
};
