/** A server votes, appends, and takes and receives snapshots. An operator may force a cluster anytime. */

import {
  type Configuration,
  forcedCluster,
  formerMembers,
  type LogEntry,
  type LogIndex,
  type NodeId,
  type SnapshotMetadata,
  type SurvivingDisk,
  savedConfigurations,
  type Term,
} from '../../../../generated/vocabulary.ts';
import { forcedClusters } from '../../../../spec/lemmas/forced-cluster.ts';
import type { SeededRandom } from '../../../lib/seeded-random.ts';
import { nameOfServer } from '../cluster-settings.ts';
import { drawKinds, type Journal, type RandomModel } from './random-runs.ts';

const usualActions = ['vote', 'command', 'configuration'] as const;
const optionalActions = ['noop', 'snapshot', 'compact', 'install', 'force'] as const;

interface SurvivorAction {
  readonly kind: (typeof usualActions | typeof optionalActions)[number];
  /** A number of terms or entries, or of a server. */
  readonly count: number;
  readonly configuration: Configuration;
}

const ACTIONS = 12;
const ID = nameOfServer(0);
const ADDRESS = 'the new address';
const SERVERS = [0, 1, 2, 3, 4].map(nameOfServer);

export const forcedClusterModel: RandomModel<null, SurvivorAction> = {
  name: 'forced cluster',
  draw(random) {
    const kinds = drawKinds<SurvivorAction['kind']>(random, usualActions, optionalActions);
    const configurations = [0, 1, 2].map(() => drawConfiguration(random));
    const actions = Array.from({ length: ACTIONS }, () => ({
      kind: random.pick(kinds),
      count: random.below(3),
      configuration: random.pick(configurations),
    }));
    return { settings: null, actions };
  },
  start: (_settings, journal) => new SurvivorRun(journal),
};

/** The survivor itself may be a voter, an old voter, a learner, or not a member. */
function drawConfiguration(random: SeededRandom): Configuration {
  const some = (ids: readonly NodeId[]) => ids.filter(() => random.chance(0.4));
  const first = random.pick(SERVERS);
  const voters = SERVERS.filter((id) => id === first || random.chance(0.3));
  const oldVoters = random.chance(0.3) ? some(SERVERS) : [];
  const learners = some(SERVERS.filter((id) => !voters.includes(id) && !oldVoters.includes(id)));
  const members = SERVERS.filter((id) => [voters, oldVoters, learners].some((ids) => ids.includes(id)));
  const addresses = members.map((id) => ({ id, address: id }));
  return { voters, oldVoters, learners, futureVoters: some(learners), addresses };
}

const keepsEntries = { id: 'forcedCluster', name: 'A forced cluster keeps every entry of its server.' };
const noBytes = new Uint8Array(0);

class SurvivorRun {
  readonly #journal: Journal;
  #disk: SurvivingDisk = { id: ID, currentTerm: 0 as Term, votedFor: null, snapshot: null, log: [] };

  constructor(journal: Journal) {
    this.#journal = journal;
  }

  take(action: SurvivorAction): void {
    const disk = { ...this.#disk, ...this.#changes(action) };
    this.#disk = disk;
    this.#journal.lines?.push(`${descriptions[action.kind]}: ${formatDisk(disk)}`);
    this.#journal.check(forcedClusters, ID, {
      id: ID,
      address: ADDRESS,
      lastTerm: this.#lastTerm,
      lastIndex: this.#lastIndex,
      configurations: this.#configurationsThrough(this.#lastIndex),
      forced: {
        ...forcedCluster(disk, ADDRESS),
        replaced: savedConfigurations(disk).at(-1),
        formerMembers: formerMembers(disk),
      },
    });
  }

  #changes({ kind, count, configuration }: SurvivorAction): Partial<SurvivingDisk> {
    const { log, snapshot } = this.#disk;
    const term = Math.max(1, this.#lastTerm) as Term;
    const index = (this.#lastIndex + 1) as LogIndex;
    switch (kind) {
      case 'vote':
        return {
          currentTerm: (this.#lastTerm + 1) as Term,
          votedFor: [null, ID, nameOfServer(1)][count] ?? null,
        };
      case 'snapshot':
        return this.#snapshotThrough(log.at(-1 - count));
      case 'compact':
        return { log: log.filter((entry) => entry.index > (snapshot?.lastIncludedIndex ?? 0)) };
      case 'install':
        // The snapshot may be durable before the term of its leader is.
        return { snapshot: snapshotOf({ index: index + count, term: term + count }, configuration), log: [] };
      case 'force':
        return this.#force();
      default: {
        const entry = { term, index, kind, command: noBytes };
        const own = kind === 'configuration' ? configuration : null;
        return { currentTerm: term, log: [...log, { ...entry, configuration: own }] };
      }
    }
  }

  /** The log keeps the covered entries until it is compacted. */
  #snapshotThrough(entry: LogEntry | undefined): Partial<SurvivingDisk> {
    if (entry === undefined || entry.index <= (this.#disk.snapshot?.lastIncludedIndex ?? 0)) return {};
    const configuration = this.#configurationsThrough(entry.index).at(-1);
    return configuration === undefined ? {} : { snapshot: snapshotOf(entry, configuration) };
  }

  #force(): Partial<SurvivingDisk> {
    const disk = this.#disk;
    if (savedConfigurations(disk).length === 0) return {};
    const { termAndVote, entry } = forcedCluster(disk, ADDRESS);
    if (entry.index <= this.#lastIndex)
      this.#journal.report(keepsEntries, ID, `It overwrites entry ${entry.index}, which may be committed.`);
    return { ...termAndVote, log: [...disk.log.filter(({ index }) => index < entry.index), entry] };
  }

  get #lastTerm(): number {
    return Math.max(this.#disk.currentTerm, this.#disk.snapshot?.lastIncludedTerm ?? 0);
  }

  get #lastIndex(): number {
    const { log, snapshot } = this.#disk;
    return log.at(-1)?.index ?? snapshot?.lastIncludedIndex ?? 0;
  }

  #configurationsThrough(last: number): readonly Configuration[] {
    const { log, snapshot } = this.#disk;
    const later = log.filter(({ index }) => index > (snapshot?.lastIncludedIndex ?? 0) && index <= last);
    return [snapshot, ...later].flatMap((saved) => saved?.configuration ?? []);
  }
}

const snapshotOf = (
  last: { index: number; term: number },
  configuration: Configuration,
): SnapshotMetadata => ({
  lastIncludedIndex: last.index as LogIndex,
  lastIncludedTerm: last.term as Term,
  configuration,
  bytes: 0,
});

const descriptions: Readonly<Record<SurvivorAction['kind'], string>> = {
  vote: 'n1 begins a new term',
  command: 'n1 appends a command',
  noop: 'n1 appends a no-op',
  configuration: 'n1 appends a configuration',
  snapshot: 'n1 takes a snapshot',
  compact: 'n1 compacts its log',
  install: 'n1 installs a snapshot',
  force: 'an operator forces a cluster of n1',
};

function formatDisk({ currentTerm, snapshot, log }: SurvivingDisk): string {
  const entries = log.map(
    ({ index, term, configuration }) => `${index}@${term}${formatMembers(configuration)}`,
  );
  const last = snapshot && `${snapshot.lastIncludedIndex}@${snapshot.lastIncludedTerm}`;
  const covered = snapshot === null ? '' : `, snapshot ${last}${formatMembers(snapshot.configuration)}`;
  return `term ${currentTerm}${covered}, log [${entries.join(', ')}]`;
}

function formatMembers(configuration: Configuration | null): string {
  if (configuration === null) return '';
  const groups = (['voters', 'oldVoters', 'learners'] as const).filter(
    (name) => configuration[name].length > 0,
  );
  return ` (${groups.map((name) => `${name} ${configuration[name].join(' ')}`).join('; ')})`;
}
