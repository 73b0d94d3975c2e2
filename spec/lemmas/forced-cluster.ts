/**
 * Forcing a cluster is what a leader would do that had won a new term alone, and appended a configuration
 * with itself as the only member. The old members never agreed to that, so they are all shut out.
 */

import type { Configuration, LogEntry, NodeId } from '../vocabulary.ts';
import type { ModelGuarantee } from './model-lemma.ts';

/** The disk of a server after a step, and what the rules would do if a cluster were forced now. */
export interface ForcedClusterView {
  readonly id: NodeId;
  readonly address: string;
  /** The latest term anywhere on the disk, the snapshot included. */
  readonly lastTerm: number;
  /** The last entry in the log or the snapshot. */
  readonly lastIndex: number;
  /** The configuration of the snapshot and those after it, the latest one last. */
  readonly configurations: readonly Configuration[];
  readonly forced: {
    readonly termAndVote: { readonly currentTerm: number; readonly votedFor: NodeId };
    readonly entry: LogEntry;
    /** The configuration whose quorum must be down; undefined if the disk counts as empty. */
    readonly replaced: Configuration | undefined;
    /** The servers that the new cluster rejects. */
    readonly formerMembers: readonly NodeId[];
  };
}

export const forcedClusters: ModelGuarantee<ForcedClusterView> = {
  name: 'forced clusters',
  meaning: 'A forced cluster keeps every entry of its server, and no former member takes part in it.',
  lemmas: [
    {
      id: 'I68',
      name: 'a forced cluster begins a term of its own',
      meaning: 'The server votes for itself in a later term than any on its disk, and appends in that term.',
      paper: '§5.2, §5.3',
      checkModel: ({ id, lastTerm, forced: { termAndVote, entry } }) => {
        const { currentTerm, votedFor } = termAndVote;
        if (!(currentTerm > lastTerm))
          return `It would use term ${currentTerm}, but has seen term ${lastTerm}.`;
        if (votedFor !== id) return `It would vote for ${votedFor}.`;
        return entry.term === currentTerm
          ? null
          : `It would append an entry of term ${entry.term} in term ${currentTerm}.`;
      },
    },
    {
      id: 'I69',
      name: 'a forced cluster keeps all entries',
      meaning: 'The new configuration directly follows the last entry, because any entry may be committed.',
      paper: '§5.4.2',
      checkModel: ({ lastIndex, forced: { entry } }) =>
        entry.index === lastIndex + 1
          ? null
          : `It would append at index ${entry.index}, but its last entry is ${lastIndex}.`,
    },
    {
      id: 'I70',
      name: 'a forced cluster has one member',
      meaning: 'The new configuration makes the server the only member, and does not raise the version.',
      paper: '§6',
      checkModel: hasOneMember,
    },
    {
      id: 'I71',
      name: 'the latest configuration is replaced',
      meaning: 'The quorum that must be down is that of the latest configuration, committed or not.',
      paper: '§6',
      checkModel: ({ configurations, forced: { replaced } }) => {
        const [latest, asked] = [configurations.at(-1), replaced].map((one) => JSON.stringify(one) ?? 'none');
        return asked === latest ? null : `It would replace the configuration ${asked}, but has ${latest}.`;
      },
    },
    {
      id: 'I72',
      name: 'all former members are rejected',
      meaning:
        'The new cluster rejects every other member of the configurations on the disk. Each of them ' +
        'may have a later term or other entries at the same indexes.',
      paper: '§5.3, §6',
      checkModel: ({ id, configurations, forced: { formerMembers } }) => {
        if (formerMembers.includes(id)) return 'It would reject itself.';
        const admitted = configurations
          .flatMap(membersIn)
          .find((member) => member !== id && !formerMembers.includes(member));
        return admitted === undefined ? null : `It would not reject the former member ${admitted}.`;
      },
    },
  ],
};

const membersIn = ({ voters, oldVoters, learners, futureVoters }: Configuration): readonly NodeId[] => [
  ...voters,
  ...oldVoters,
  ...learners,
  ...futureVoters,
];

function hasOneMember({ id, address, forced: { entry } }: ForcedClusterView): string | null {
  const { kind, configuration, command } = entry;
  if (kind !== 'configuration' || configuration === null) return 'Its entry would not be a configuration.';
  if (command.length > 0) return 'Its entry would raise the version.';
  const members = membersIn(configuration);
  if (members.length !== 1 || configuration.voters[0] !== id)
    return `The members would be [${members}], and the voters [${configuration.voters}].`;
  const saved = configuration.addresses.find((known) => known.id === id)?.address;
  return saved === address ? null : `Its address would be "${saved}" instead of "${address}".`;
}
