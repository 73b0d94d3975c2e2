/**
 * Finds servers that could become conflicting leaders. Raft has none, so such a run reveals a bug in
 * elections, commitment, membership or storage long before random events would violate safety.
 * @paper §5.4.1, §6
 */

import type { Configuration } from '../../../generated/vocabulary.ts';
import {
  configurationOf,
  holds,
  type LogView,
  lastIndexOf,
  survivingLog,
  termIn,
} from '../../../spec/cluster-view.ts';
import { indexOfServer } from './cluster-settings.ts';
import type { Run } from './run.ts';

export interface Rival {
  readonly candidate: number;
  /** The servers that would vote for it, as a bit mask. They form a majority. */
  readonly supporters: number;
  /** Only after the power has failed: some entries were not on the disks. */
  readonly needsCrash: boolean;
}

/** The voters of a configuration, as bits. */
interface Electorate {
  readonly voters: number;
  readonly oldVoters: number;
}

interface Candidacy extends Rival, Electorate {
  readonly log: LogView;
}

/**
 * Returns a server that could win an election without the last committed entry, or two servers that could
 * lead and commit without a common supporter; or nothing.
 */
export function findRivals(run: Run): readonly Rival[] {
  const found = rivalsAmong(run, findWinners(run));
  if (found.length > 0 || run.servers.every(({ disk }) => disk.orders.length === 0)) return found;
  const kept = run.servers.map(({ disk }) => survivingLog(disk.contents));
  const restored = run.servers.map(({ live, disk }) =>
    configurationOf({ running: false, role: live.role, state: live, disk: disk.contents }),
  );
  return rivalsAmong(run, candidaciesOf(kept, restored, true));
}

/** The servers that could win an election now. */
export function findWinners({ servers }: Run): readonly Candidacy[] {
  const logs = servers.map(({ live }) => live);
  const configurations = servers.map(({ live }) => live.configuration);
  return candidaciesOf(logs, configurations, false);
}

function candidaciesOf(
  logs: readonly LogView[],
  configurations: readonly Configuration[],
  needsCrash: boolean,
): readonly Candidacy[] {
  return logs.flatMap((log, candidate) => {
    const { voters, oldVoters } = electorateOf(configurations[candidate] as Configuration);
    let supporters = 1 << candidate;
    for (const [place, voter] of logs.entries())
      if (((voters | oldVoters) & (1 << place)) !== 0 && isUpToDate(log, voter)) supporters |= 1 << place;
    const candidacy = { candidate, supporters, needsCrash, log, voters, oldVoters };
    return voters !== 0 && decide(supporters, candidacy) ? [candidacy] : [];
  });
}

function rivalsAmong({ harm }: Run, candidacies: readonly Candidacy[]): readonly Rival[] {
  const last = harm.committed.at(-1);
  const without = candidacies.find(({ log }) => last !== undefined && !holds(log, last));
  if (without !== undefined) return [without];
  for (const [place, one] of candidacies.entries())
    for (const other of candidacies.slice(place + 1)) {
      const isSame = one.voters === other.voters && one.oldVoters === other.oldVoters;
      const group = isSame ? 0 : groupWithout(one, other);
      if (group !== 0)
        return [
          { ...one, supporters: group },
          { ...other, supporters: other.supporters & ~group },
        ];
    }
  return [];
}

/**
 * Supporters with whom the first server can decide, while the second has a majority of the others; 0 if there
 * are none.
 */
function groupWithout(one: Candidacy, other: Candidacy): number {
  const first = 1 << one.candidate;
  const most = one.supporters & ~(1 << other.candidate);
  for (let group = first; group <= most; group += 1) {
    if ((group & first) === 0 || (group & ~most) !== 0 || !decide(group, one)) continue;
    if (decide(other.supporters & ~group, other)) return group;
  }
  return 0;
}

export const decide = (servers: number, { voters, oldVoters }: Electorate) =>
  includesMajority(servers, voters) && (oldVoters === 0 || includesMajority(servers, oldVoters));

const includesMajority = (servers: number, voters: number) => 2 * countOf(servers & voters) > countOf(voters);

function countOf(bits: number): number {
  let count = 0;
  for (let rest = bits; rest !== 0; rest &= rest - 1) count += 1;
  return count;
}

/** Configurations never change. */
const electorates = new WeakMap<Configuration, Electorate>();

export function electorateOf(configuration: Configuration): Electorate {
  const known = electorates.get(configuration);
  if (known !== undefined) return known;
  const [voters, oldVoters] = [configuration.voters, configuration.oldVoters].map((names) =>
    names.reduce((bits, name) => bits | (1 << indexOfServer(name)), 0),
  ) as [number, number];
  electorates.set(configuration, { voters, oldVoters });
  return { voters, oldVoters };
}

/** @paper §5.4.1 */
function isUpToDate(candidate: LogView, voter: LogView): boolean {
  const [index, ownIndex] = [lastIndexOf(candidate), lastIndexOf(voter)];
  const [term, ownTerm] = [termIn(candidate, index), termIn(voter, ownIndex)];
  return term === ownTerm ? index >= ownIndex : term > ownTerm;
}
