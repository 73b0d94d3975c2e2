/** Compares the logs of the shown moment: which entries stay, and which ones a leader may overwrite. */

import { entryAt, type TracedEntry } from '../../timeline/traced-log.ts';
import { cluster, type ServerNow } from './cluster-now.ts';

/** Equal index and term mean equal entries. @paper §5.3 */
const hasEntry = (server: ServerNow, { index, term }: TracedEntry) =>
  index <= server.snapshotIndex || entryAt(server.last, index)?.term === term;

/** True if no other running server has this entry. */
export const isOnlyOn = (server: ServerNow, entry: TracedEntry) =>
  !cluster.value.servers.some((other) => other !== server && other.role !== 'down' && hasEntry(other, entry));

/**
 * For an entry at a committed index: true if it is known to be the entry that was committed there. False if a
 * different one was, or if that cannot be checked because the other servers have compacted the index.
 */
export function isKept(server: ServerNow, entry: TracedEntry): boolean {
  if (server.commitIndex >= entry.index) return true;
  const knowing = cluster.value.servers.find(
    ({ snapshotIndex, commitIndex }) => snapshotIndex < entry.index && entry.index <= commitIndex,
  );
  return knowing !== undefined && hasEntry(knowing, entry);
}

/**
 * Describes the server's entries that the leader lacks: 'only on n2: n4 can overwrite it'. Empty if there are
 * none, or if there is no leader.
 */
export function noteOnEntries(server: ServerNow): string {
  const { leader } = cluster.value;
  if (leader === null || leader.term < server.term) return '';
  const lost: TracedEntry[] = [];
  for (let entry = server.last; entry !== null && !hasEntry(leader, entry); entry = entry.previous)
    lost.push(entry);
  const oldest = lost.at(-1)?.index;
  if (oldest === undefined) return '';
  // Another leader could still preserve them, unless this leader's entries at those indexes are committed.
  const verb = leader.commitIndex >= oldest ? 'will' : 'can';
  return [
    lost.every((entry) => isOnlyOn(server, entry)) ? [`only on ${server.id}`] : [],
    leader.lastIndex >= oldest ? [`${leader.id} ${verb} overwrite ${lost.length === 1 ? 'it' : 'them'}`] : [],
  ]
    .flat()
    .join(': ');
}
