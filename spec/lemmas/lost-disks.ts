/**
 * All other guarantees assume that a disk keeps what was made durable. A peer records what it has seen of a
 * disk, and an intact disk never loses any of that. So a disk that lacks some of it is not the intact one.
 */

import { firstOf } from './lemma.ts';
import type { ModelGuarantee } from './model-lemma.ts';

/** A disk, when a server has just been started on it or while one runs. */
export interface DiskFacts {
  /** Says in a report which disk this is. */
  readonly name: string;
  readonly diskId: string;
  /** The ids of all starts, the current one last. */
  readonly starts: readonly string[];
  readonly currentTerm: number;
  readonly lastLogIndex: number;
}

/** What a peer has learned about a disk. */
export interface SeenDisk {
  readonly diskId: string;
  /** The latest start, and its number. */
  readonly start: string;
  readonly startCount: number;
  readonly currentTerm: number;
  /** The last committed entry that the server has reported or acknowledged. */
  readonly heldIndex: number;
}

/** A server and one of its peers after a step, once the peer has admitted a disk. */
export interface DisksView<Disk extends DiskFacts = DiskFacts> {
  /** A history variable: everything that the peer has been told. */
  readonly seen: SeenDisk;
  /** What the rules have made of it. */
  readonly record: SeenDisk;
  /** How many of its latest starts a server lists when it describes its disk. */
  readonly listedStarts: number;
  /** The disk that the peer has admitted: as it is, and after a crash and a restart. Empty if it was lost. */
  readonly intact: readonly Disk[];
  /** Disks with which the server has returned, or could return: blank ones, and older copies. */
  readonly replacements: readonly Disk[];
  /** Whether the peer would refuse a server with this disk. */
  refuses(disk: Disk): boolean;
}

export const lostDisks: ModelGuarantee<DisksView> = {
  name: 'detection of lost disks',
  meaning:
    'A server that returns with a blank disk or an older copy is refused by every peer that has seen ' +
    'more of its disk. Otherwise it could vote twice in a term, or help to elect a leader that lacks ' +
    'committed entries.',
  lemmas: [
    {
      id: 'I65',
      name: 'a peer forgets nothing about a disk',
      meaning:
        'A peer records the id of a disk, and the latest start, term and committed entry that it has seen.',
      paper: 'Figure 2',
      checkModel: ({ seen, record }) => {
        const field =
          (['diskId', 'start', 'startCount'] as const).find((name) => record[name] !== seen[name]) ??
          (['currentTerm', 'heldIndex'] as const).find((name) => !(record[name] >= seen[name]));
        return field === undefined
          ? null
          : `It has recorded the ${field} ${record[field]}, but has seen ${seen[field]}.`;
      },
    },
    {
      id: 'I66',
      name: 'a disk that has lost data is refused',
      meaning:
        'A peer refuses another disk, and one that lacks a start, a term or an entry that it has seen.',
      paper: '§5.2, §5.4.3',
      checkModel: (view) =>
        firstOf(view.replacements, (disk) => {
          const missing = missingFrom(disk, view);
          return missing === null || view.refuses(disk) ? null : `It would admit ${disk.name}, ${missing}.`;
        }),
    },
    {
      id: 'I67',
      name: 'an intact disk is admitted',
      meaning:
        'A peer admits an intact disk, even after a crash and after uncommitted entries were replaced.',
      paper: '§5.3, Figure 2',
      checkModel: (view) =>
        firstOf(view.intact, (disk) => (view.refuses(disk) ? `It would refuse ${disk.name}.` : null)),
    },
  ],
};

/** How the peer can tell that this is not the intact disk; null if it cannot. */
export function missingFrom(
  { diskId, starts, currentTerm, lastLogIndex }: DiskFacts,
  { seen, listedStarts }: Pick<DisksView, 'seen' | 'listedStarts'>,
): string | null {
  if (diskId !== seen.diskId) return `which is not the disk ${seen.diskId}`;
  const isListed = starts.length - seen.startCount < listedStarts;
  if (isListed && starts[seen.startCount - 1] !== seen.start) return `which lacks the start ${seen.start}`;
  if (currentTerm < seen.currentTerm) return `which lacks term ${seen.currentTerm}`;
  return lastLogIndex < seen.heldIndex ? `which lacks the committed entry ${seen.heldIndex}` : null;
}
