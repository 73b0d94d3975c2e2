/**
 * The server n2 works, crashes, loses its disk and is restored from backups. Its peer n1 sees some of that,
 * and decides by spec/disks.ts whether to admit it.
 */

import {
  type DiskDescription,
  lossOf,
  type RememberedDisk,
  rememberDisk,
  withAcknowledged,
} from '../../../../generated/disk-vocabulary.ts';
import type { LogIndex, Term } from '../../../../generated/vocabulary.ts';
import {
  type DiskFacts,
  type DisksView,
  lostDisks,
  missingFrom,
  type SeenDisk,
} from '../../../../spec/lemmas/lost-disks.ts';
import { nameOfServer } from '../cluster-settings.ts';
import { drawKinds, type Journal, type RandomModel } from './random-runs.ts';

const usualActions = ['connect', 'connect', 'newTerm', 'append', 'save', 'commit', 'restart'] as const;
const optionalActions = ['apply', 'acknowledge', 'truncate', 'backUp', 'restore', 'wipe'] as const;

interface DiskAction {
  readonly kind: (typeof usualActions | typeof optionalActions)[number];
  /** The number of terms, entries or starts. */
  readonly count: number;
  /** The disk that the lemmas try after this action. */
  readonly probe: Probe;
}

/**
 * A disk by its difference from what n1 has seen. n2 can get any such disk: it restores a copy, and then
 * works with other servers while n1 is away. Runs rarely get there by themselves.
 */
interface Probe {
  readonly origin: 'copy' | 'copy from an earlier start' | 'new disk';
  readonly starts: number;
  readonly terms: number;
  readonly entries: number;
}

const ACTIONS = 30;
/** Mostly small, to meet the boundaries. The large ones reach a rule that has a threshold. */
const COUNTS = [1, 1, 1, 1, 1, 1, 2, 2, 3, 40, 20_000];
/** More than any server lists. */
const MAX_RESTARTS = 600;

/** The setting is the number of starts that a server lists. */
export const diskModel: RandomModel<number, DiskAction> = {
  name: 'disk',
  draw(random) {
    const kinds = drawKinds<DiskAction['kind']>(random, usualActions, optionalActions);
    const counts = random.chance(0.2) ? COUNTS : COUNTS.filter((count) => count <= 3);
    return {
      settings: random.pick([1, 2, 3, 500, 500]),
      actions: Array.from({ length: ACTIONS }, () => ({
        kind: random.pick(kinds),
        count: random.pick(counts),
        probe: {
          origin: random.pick(['copy', 'copy', 'copy from an earlier start', 'new disk'] as const),
          starts: Math.min(MAX_RESTARTS, random.pick(counts) * random.between(-1, 1)),
          terms: random.pick(counts) * random.between(-1, 1),
          entries: random.pick(counts) * random.between(-1, 1),
        },
      })),
    };
  },
  start: (listedStarts, journal) => new DiskRun(listedStarts, journal),
};

/** lastApplied <= committedIndex <= durableIndex <= lastLogIndex. */
interface Disk extends DiskFacts {
  readonly durableIndex: number;
  /** The last entry on this disk that is committed, whether or not the server knows that. */
  readonly committedIndex: number;
  readonly lastApplied: number;
}

/** What n1 has been told, and what the rules have made of it. */
interface Knowledge {
  readonly seen: SeenDisk;
  readonly record: RememberedDisk;
}

const PEER = nameOfServer(0);
const noAmnesia = {
  id: 'lostDisk',
  name: 'A server that has forgotten a vote or a committed entry is refused by a peer that can tell.',
};

class DiskRun {
  readonly #listedStarts: number;
  readonly #journal: Journal;
  #names = 0;
  #disk: Disk;
  /** The replacements that an operator has at hand, as they are once a server has been started on them. */
  #blank: Disk;
  #backup: Disk | null = null;
  /** The disk that n1 has admitted, at the time when it was lost. Null while n2 runs on it. */
  #lost: Disk | null = null;
  #isConnected = false;
  #known: Knowledge | null = null;

  constructor(listedStarts: number, journal: Journal) {
    this.#listedStarts = listedStarts;
    this.#journal = journal;
    this.#disk = this.#newDisk();
    this.#blank = this.#newDisk();
    journal.lines?.push(
      `n2 starts on the disk ${this.#disk.diskId}, and lists its last ${listedStarts} starts.`,
    );
  }

  take({ kind, count, probe }: DiskAction): void {
    if (kind === 'connect') this.#connect();
    else if (kind === 'acknowledge') this.#acknowledge();
    else if (kind === 'backUp') this.#backUp();
    else if (kind === 'restore' || kind === 'wipe') this.#replaceDisk(kind);
    else {
      this.#disk = this.#changed(kind, count);
      this.#journal.lines?.push(`n2 ${descriptions[kind]}: ${formatDisk(this.#disk)}`);
    }
    if (this.#known !== null) this.#journal.check(lostDisks, PEER, this.#viewOf(this.#known, probe));
  }

  #changed(kind: keyof typeof descriptions, count: number): Disk {
    const disk = this.#disk;
    const { currentTerm, lastLogIndex, durableIndex, committedIndex } = disk;
    switch (kind) {
      case 'newTerm':
        return { ...disk, currentTerm: currentTerm + count };
      case 'append':
        return { ...disk, currentTerm: Math.max(1, currentTerm), lastLogIndex: lastLogIndex + count };
      case 'save':
        return { ...disk, durableIndex: lastLogIndex };
      case 'commit':
        return { ...disk, committedIndex: Math.min(durableIndex, committedIndex + count) };
      case 'apply':
        return { ...disk, lastApplied: committedIndex };
      case 'truncate':
        return truncated(disk);
      case 'restart':
        this.#isConnected = false;
        return this.#restarted(disk, Math.min(count, MAX_RESTARTS));
    }
  }

  /** The description precedes the first message on a connection, and is repeated now and then. */
  #connect(): void {
    const disk = this.#disk;
    const described = this.#describe(disk);
    const known = this.#known;
    const loss = known && lossOf(described, known.record);
    this.#isConnected = loss === null;
    this.#journal.lines?.push(`n1 ${loss === null ? 'admits' : `refuses (${loss})`} n2: ${formatDisk(disk)}`);
    if (loss !== null) return;
    if (known !== null) this.#checkAmnesia(known.seen);
    const { diskId, starts, currentTerm, lastApplied } = disk;
    const heldIndex = Math.max(lastApplied, known?.seen.heldIndex ?? 0);
    const seen = {
      diskId,
      start: starts.at(-1) as string,
      startCount: starts.length,
      currentTerm,
      heldIndex,
    };
    this.#known = { record: rememberDisk(described, known?.record ?? null), seen };
    // A copy that lacks nothing that n1 has seen cannot be detected, so it counts as intact from now on.
    const committedIndex = Math.min(disk.lastLogIndex, Math.max(disk.committedIndex, heldIndex));
    this.#disk = { ...disk, committedIndex, durableIndex: Math.max(disk.durableIndex, committedIndex) };
    this.#lost = null;
  }

  #checkAmnesia(seen: SeenDisk): void {
    const [disk, lost] = [this.#disk, this.#lost];
    const missing = missingFrom(disk, { seen, listedStarts: this.#listedStarts });
    if (lost === null || missing === null) return;
    const report = (forgotten: string) =>
      this.#journal.report(noAmnesia, PEER, `It admits ${disk.name}, ${missing}. n2 ${forgotten}.`);
    if (disk.lastLogIndex < lost.committedIndex)
      report(`can now help to elect a leader that lacks the committed entry ${lost.committedIndex}`);
    if (disk.currentTerm < lost.currentTerm) report(`can now vote again in term ${lost.currentTerm}`);
  }

  /** n1 leads, and n2 acknowledges its durable entries. The commit index may be beyond those. */
  #acknowledge(): void {
    if (this.#known === null || !this.#isConnected) return;
    const { record, seen } = this.#known;
    const { durableIndex, committedIndex } = this.#disk;
    const commitIndex = committedIndex === durableIndex ? committedIndex + 1 : committedIndex;
    this.#known = {
      record: withAcknowledged(record, durableIndex as LogIndex, commitIndex as LogIndex),
      seen: { ...seen, heldIndex: Math.max(seen.heldIndex, committedIndex) },
    };
    this.#journal.lines?.push(
      `n2 acknowledges entry ${durableIndex} to n1, which has committed ${commitIndex}`,
    );
  }

  #backUp(): void {
    this.#backup = { ...this.#restarted(this.#disk, 1), name: 'an older copy of the disk' };
    this.#journal.lines?.push(`the disk of n2 is copied: ${formatDisk(this.#disk)}`);
  }

  #replaceDisk(kind: 'restore' | 'wipe'): void {
    const replacement = kind === 'wipe' ? this.#blank : this.#backup;
    if (replacement === null) return;
    this.#lost ??= this.#disk;
    this.#disk = replacement;
    this.#isConnected = false;
    // Each start has a new id, also when the same copy is restored again.
    if (kind === 'wipe') this.#blank = this.#newDisk();
    else this.#backup = this.#restarted({ ...replacement, starts: replacement.starts.slice(0, -1) }, 1);
    this.#journal.lines?.push(`n2 starts on ${replacement.name}: ${formatDisk(replacement)}`);
  }

  #viewOf({ record, seen }: Knowledge, probe: Probe): DisksView<Disk> {
    const disk = this.#disk;
    const crashed = { ...truncated(disk), starts: [...disk.starts, 'next'], lastApplied: 0 };
    const isIntact = this.#lost === null;
    const replacements = [this.#blank, this.#backup, isIntact ? null : disk, probedDisk(seen, probe)];
    return {
      seen,
      record,
      listedStarts: this.#listedStarts,
      intact: isIntact
        ? [
            { ...disk, name: 'the intact disk' },
            { ...crashed, name: 'the intact disk after a restart without its uncommitted entries' },
          ]
        : [],
      replacements: replacements.filter((one) => one !== null),
      refuses: (one) => lossOf(this.#describe(one), record) !== null,
    };
  }

  #describe({ diskId, starts, currentTerm, lastLogIndex, lastApplied }: Disk): DiskDescription {
    return {
      diskId,
      startCount: starts.length,
      starts: starts.slice(-this.#listedStarts),
      currentTerm: currentTerm as Term,
      lastLogIndex: lastLogIndex as LogIndex,
      heldIndex: lastApplied as LogIndex,
    };
  }

  #restarted(disk: Disk, count: number): Disk {
    const starts = [...disk.starts, ...Array.from({ length: count }, () => this.#newName('s'))];
    return { ...disk, starts, lastLogIndex: disk.durableIndex, lastApplied: 0 };
  }

  #newDisk(): Disk {
    const identity = { name: 'a new disk', diskId: this.#newName('d'), starts: [this.#newName('s')] };
    return {
      ...identity,
      currentTerm: 0,
      lastLogIndex: 0,
      durableIndex: 0,
      committedIndex: 0,
      lastApplied: 0,
    };
  }

  #newName(prefix: string): string {
    this.#names += 1;
    return `${prefix}${this.#names}`;
  }
}

const descriptions = {
  newTerm: 'votes in a new term',
  append: 'appends entries',
  save: 'makes its log durable',
  commit: 'has entries that are now committed',
  apply: 'applies the committed entries',
  truncate: 'removes its uncommitted entries for a new leader',
  restart: 'restarts',
};

function probedDisk(seen: SeenDisk, { origin, starts, terms, entries }: Probe): Disk {
  const ids = new Array<string>(Math.max(1, seen.startCount + starts)).fill('other');
  if (origin === 'copy' && starts >= 0) ids[seen.startCount - 1] = seen.start;
  const currentTerm = Math.max(0, seen.currentTerm + terms);
  const lastLogIndex = currentTerm === 0 ? 0 : Math.max(0, seen.heldIndex + entries);
  return {
    name: `a ${origin} with ${ids.length} starts, term ${currentTerm} and ${lastLogIndex} entries`,
    diskId: origin === 'new disk' ? 'other' : seen.diskId,
    starts: ids,
    currentTerm,
    lastLogIndex,
    durableIndex: lastLogIndex,
    committedIndex: 0,
    lastApplied: 0,
  };
}

const truncated = (disk: Disk): Disk => ({
  ...disk,
  lastLogIndex: disk.committedIndex,
  durableIndex: disk.committedIndex,
});

const formatDisk = ({ diskId, starts, currentTerm, lastLogIndex, committedIndex }: Disk) =>
  `disk ${diskId}, start ${starts.length} (${starts.at(-1)}), term ${currentTerm}, ` +
  `${lastLogIndex} entries, ${committedIndex} committed`;
