/**
 * The other lemmas are checked in clusters of a few servers. The number of voters matters to the proof only
 * through the quorums, so the rules that count them are checked on their own, for every size.
 */

import type { Configuration, NodeId } from '../vocabulary.ts';
import type { ModelGuarantee } from './model-lemma.ts';
import { isCommitQuorum, isElectionQuorum } from './quorums.ts';

/** Some servers have acknowledged index 1, or granted a vote, and the others have not. */
export interface QuorumView {
  readonly configuration: Configuration;
  readonly agreeing: ReadonlySet<NodeId>;
  /** What the rules make of that. */
  readonly isMajority: boolean;
  readonly majorityIndex: number;
}

export const largeClusters: ModelGuarantee<QuorumView> = {
  name: 'quorums of every size',
  meaning: 'The guarantees hold for any number of voters.',
  lemmas: [
    {
      id: 'I74',
      name: 'the rules count real quorums',
      meaning: 'Servers that the rules take for a majority are a quorum, however many voters there are.',
      paper: '§5.2, §5.3, §6',
      checkModel: ({ configuration, agreeing, isMajority, majorityIndex }) => {
        const agrees = (id: NodeId) => agreeing.has(id);
        if (isMajority && !isElectionQuorum(configuration, agrees)) return 'They would elect a leader.';
        return majorityIndex > 0 && !isCommitQuorum(configuration, agrees)
          ? 'They would commit an entry.'
          : null;
      },
    },
  ],
};
