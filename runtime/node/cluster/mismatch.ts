/** Tells the operator why two servers with the same token are not of one cluster, and what to do. */

import type { Card } from '../../../generated/admission-vocabulary.ts';
import { isRestoredMarker } from '../../raft/restored-marker.ts';
import { describeHistory } from './history.ts';

/** A card as it is sent. The rest is only for messages. */
export interface SentCard extends Card {
  /** Empty if they are not known. */
  readonly initialVoters: readonly string[];
  /** True if the server was made the only member of a new cluster. */
  readonly isForced: boolean;
}

/** `name` has the peer's name and address. Both servers give the same reason. */
export function mismatchText(name: string, own: SentCard, peer: SentCard, haveOtherPlans: boolean): string {
  const histories =
    (own.history ?? peer.history) === null
      ? ''
      : ` This server has ${describeHistory(own.history)}, and ${peer.name} has ${describeHistory(peer.history)}.`;
  const reason = haveOtherPlans ? differenceText(name, own, peer) : historyText(name);
  return `${reason}${own.phase === 'waiting' && !own.isJoiner ? ` ${foundsNoneText(name)}` : ''}${histories}`;
}

export const foundsNoneText = (peer: string) =>
  `This server founds no cluster, because it has met ${peer}, which has the same token and has data. Stop this ` +
  'server and move its data directory away. Then add it to that cluster and start it with joinExisting ' +
  '(--initial-cluster-state existing; a host needs a new id), or restore the same backup here. If that cluster is not wanted, stop it ' +
  'for good first, and start this server with a new directory.';

function differenceText(name: string, own: SentCard, peer: SentCard): string {
  if (own.isForced) return forcedText('This server', name);
  if (peer.isForced) return forcedText(name, 'this server');
  const isRestored = [own, peer].some(
    (card) => card.isRestored || card.history?.origin === 'restored' || snapshotOf(card) !== undefined,
  );
  return isRestored ? restoredText(name, own, peer) : foundersText(name, own, peer);
}

const historyText = (peer: string) =>
  `This server and ${peer} refuse each other: they have the same cluster token, but their data is not of ` +
  'the same history. One has started with an empty directory, or was restored or left behind. Find out ' +
  'which history has the data that you need. Then stop the members of the other one, move their data ' +
  'directories away, and add them under new ids.';

const forcedText = (forced: string, former: string) =>
  `${forced} was made the only member of a new cluster (--force-new-cluster), so it and ${former}, ` +
  `which belongs to the former cluster, refuse each other. Check that the new cluster has your data. Then move ` +
  `the data directory of ${former} away, and add it under a new id.`;

const foundersText = (peer: string, own: SentCard, theirs: SentCard) =>
  `This server and ${peer} refuse each other, because their clusters began with different servers, and ` +
  `each list could elect a leader. This server began with ${listed(own)}, and the other one with ` +
  `${listed(theirs)}. Only the first start uses the list. Keep the side that has your data. Stop the ` +
  'servers of the other, correct their peers (--initial-cluster), and start them with new data directories. ' +
  'A server that was added later also needs joinExisting (--initial-cluster-state existing) or grow, and a ' +
  'host needs a new id.';

/** Never suggests a new data directory: servers that start with one form a cluster without data or users. */
const restoredText = (peer: string, own: SentCard, theirs: SentCard) =>
  `This server and ${peer} refuse each other, because they were not restored from the same snapshot with ` +
  `the same flags. This server began with ${described(own)}, and the other one with ${described(theirs)}. ` +
  'Stop each server that is wrong, move its data directory away, and run raftchart snapshot restore with ' +
  'the same file, --initial-cluster and --bump-revision as on the others. For a program with the library, ' +
  'run raftchart admin restore with the same file, and use the same peers.';

const snapshotOf = ({ initialVoters }: SentCard) => initialVoters.find(isRestoredMarker);

function described(card: SentCard): string {
  if (card.initialVoters.length === 0) return listed(card);
  const snapshot = snapshotOf(card);
  const servers = card.initialVoters.filter((name) => name !== snapshot).join(', ');
  return `${snapshot ?? 'no snapshot'} and the servers ${servers}`;
}

const listed = ({ initialVoters }: SentCard) =>
  initialVoters.length === 0 ? 'an unknown list' : initialVoters.join(', ');
