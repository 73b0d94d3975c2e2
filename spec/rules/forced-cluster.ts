/**
 * Forces a new single-server cluster after the old cluster has lost its majority forever. An operator decides
 * this: if the other servers could still elect a leader, two clusters would continue from the same data.
 */

import type { BootImage } from '../boot.ts';
import { bootBallot } from '../boot.ts';
import type { Configuration, LogEntry, LogIndex, NodeId, Term } from '../vocabulary.ts';
import { configurationWith, membersOf } from './membership.ts';

/** The disk of the server that is left. */
export type SurvivingDisk = Pick<BootImage, 'id' | 'currentTerm' | 'votedFor' | 'snapshot' | 'log'>;

/** To be saved in this order, before the server starts. */
export interface ForcedCluster {
  readonly termAndVote: { readonly currentTerm: Term; readonly votedFor: NodeId };
  readonly entry: LogEntry;
}

/**
 * Returns a configuration entry for the end of the log that makes the server the only member. It overrides
 * every earlier configuration, including an uncommitted one and C-old,new. The server appends it as the
 * leader of a new term in which only it votes. It keeps all entries, because any of them may be committed:
 * the next leader, which is the server itself, commits them with its first entry. @paper §5.4.2, §6
 */
export function forcedCluster(disk: SurvivingDisk, address: string): ForcedCluster {
  const { id, snapshot, log } = disk;
  const lastIndex = Math.max(log.at(-1)?.index ?? 0, snapshot?.lastIncludedIndex ?? 0);
  const term = (bootBallot(disk).currentTerm + 1) as Term;
  return {
    termAndVote: { currentTerm: term, votedFor: id },
    entry: {
      term,
      index: (lastIndex + 1) as LogIndex,
      kind: 'configuration',
      configuration: configurationWith([id], [], [{ id, address }]),
      command: new Uint8Array(0),
    },
  };
}

/**
 * The configurations that are in the snapshot and in the log, the latest one last. Empty if the server has
 * not received any data. @paper §6, §7
 */
export function savedConfigurations({ snapshot, log }: SurvivingDisk): readonly Configuration[] {
  const later = log.flatMap(({ configuration }) => (configuration === null ? [] : [configuration]));
  return snapshot === null ? later : [snapshot.configuration, ...later];
}

/** All other servers that may still have a configuration with this server, and ask it for votes. @paper §6 */
export function formerMembers(disk: SurvivingDisk): readonly NodeId[] {
  const members = new Set(savedConfigurations(disk).flatMap(membersOf));
  members.delete(disk.id);
  return [...members].sort();
}
