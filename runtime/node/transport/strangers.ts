/**
 * Reports a peer that has the token of this cluster, but another history or other initial voters. It queries
 * the peer for its initial voters, to name them in the message.
 */

import type { NodeId } from '../../../generated/vocabulary.ts';
import { isRestoredMarker } from '../../raft/restored-marker.ts';
import { describeHistory } from '../history/history.ts';
import type { HistoryKeeper } from '../history/history-keeper.ts';
import type { Standing } from '../history/standing.ts';
import { fromJson, toJson } from '../json.ts';
import type { TlsCredentials } from '../tls/credentials.ts';
import { hostAndPort } from './endpoint.ts';
import { type PeerQueryOptions, sendPeerQuery } from './peer-query.ts';
import type { PeerAddress } from './tcp-transport-options.ts';
import type { ProblemReporter } from './transport-problem.ts';

/** How a cluster was bootstrapped, as one server describes it to another. */
interface Bootstrap {
  /** Empty if the initial voters are not known. */
  readonly initialVoters: readonly string[];
  /** True if the server was made the only member of a new cluster, after a majority was lost. */
  readonly isForced: boolean;
}

/** Whether the server at the address is of a restored or forced cluster. False if it does not respond. */
export async function isSuccessorAt(to: Omit<PeerQueryOptions, 'kind'>): Promise<boolean> {
  const response = await sendPeerQuery(QUERY, { ...to, kind: 'transport' }).catch(() => '');
  return Object(fromJson(response)).isSuccessor === true;
}

export interface StrangersOptions extends Pick<PeerQueryOptions, 'environment'> {
  /** The initial voters of this server's cluster. If null, they are unknown, and peers are not queried. */
  readonly own: readonly string[] | null;
  readonly isForced: boolean;
  readonly clusterId: string;
  readonly timeoutMs: number;
  readonly tls: TlsCredentials | null;
  readonly problems: ProblemReporter;
  readonly history: HistoryKeeper | null;
}

const QUERY = Buffer.from(JSON.stringify({ ask: 'initialVoters' }));
const unknown: Bootstrap = { initialVoters: [], isForced: false };

export class Strangers {
  readonly #options: StrangersOptions;

  constructor(options: StrangersOptions) {
    this.#options = options;
  }

  /** Handles the query for the initial voters. Returns null for any other query. */
  answer(query: Uint8Array): Uint8Array | null {
    const isSuccessor = this.#options.history?.standing().isSuccessor;
    return QUERY.equals(query) ? toJson({ ...this.#own, isSuccessor }) : null;
  }

  /** `address` is the peer's address for queries. It and `standing` are undefined if they are unknown. */
  report(
    kind: 'otherFounders' | 'otherHistory',
    peer: NodeId,
    address: PeerAddress | undefined,
    standing: Standing | undefined,
  ): void {
    const { history: keeper, problems } = this.#options;
    const name = address === undefined ? peer : `${peer} at ${hostAndPort(address)}`;
    const foundsNone = standing !== undefined && keeper?.noteStranger(peer, standing) === true;
    const [own, theirs] = [keeper?.history, standing?.history];
    const histories =
      standing !== undefined && (own ?? theirs) != null
        ? ` This server has ${describeHistory(own)}, and ${peer} has ${describeHistory(theirs)}.`
        : '';
    const describe = async () => {
      if (foundsNone) return foundsNoneText(name) + histories;
      return (
        (kind === 'otherHistory' ? historyText(name) : await this.#difference(name, address)) + histories
      );
    };
    void problems.reportLater({ kind, peer }, describe);
  }

  /** Call this at each start, because the peer that keeps this server from founding may be gone. */
  reportEarlierMeeting(): void {
    const { history, problems } = this.#options;
    const peer = (history?.metSuccessor ?? null) as NodeId | null;
    if (peer !== null) problems.report({ kind: 'otherHistory', peer, detail: foundsNoneText(peer) });
  }

  async #difference(name: string, address: PeerAddress | undefined): Promise<string> {
    const own = this.#own;
    if (own.isForced) return forcedText('This server', name);
    // Hosts keep no such list.
    if (this.#options.own === null && this.#options.history !== null) return historyText(name);
    const theirs = this.#options.own !== null && address !== undefined ? await this.#query(address) : unknown;
    if (theirs.isForced) return forcedText(name, 'this server');
    const isRestored = [own, theirs].some((bootstrap) => snapshotOf(bootstrap) !== undefined);
    return isRestored ? restoredText(name, own, theirs) : differenceText(name, own, theirs);
  }

  get #own(): Bootstrap {
    const { own: initialVoters, isForced } = this.#options;
    return { initialVoters: initialVoters ?? [], isForced };
  }

  /** Returns `unknown` if the query fails, as it does with older releases. */
  async #query(address: PeerAddress): Promise<Bootstrap> {
    const { environment, clusterId, timeoutMs, tls } = this.#options;
    try {
      const response = await sendPeerQuery(QUERY, {
        environment,
        address,
        clusterId,
        timeoutMs,
        tls,
        kind: 'transport',
      });
      const { initialVoters, isForced }: Partial<Bootstrap> = Object(fromJson(response));
      return {
        initialVoters: Array.isArray(initialVoters) ? initialVoters.map(String) : [],
        isForced: isForced === true,
      };
    } catch {
      return unknown;
    }
  }
}

const historyText = (peer: string) =>
  `This server and ${peer} refuse each other: they have the same cluster token, but their data is not of ` +
  'the same history. One has started with an empty directory, or was restored or left behind. Find out ' +
  'which history has the data that you need. Then stop the members of the other one, move their data ' +
  'directories away, and add them under new ids.';

const foundsNoneText = (peer: string) =>
  `This server has no data, and founds no cluster, because it has met ${peer}, which has the same token and continues the ` +
  'data of an earlier cluster. Stop this server and move its data directory away. Then restore the same ' +
  'backup here, or add this server to that cluster. If that cluster is not wanted, stop it for good, and start this server with a new directory.';

const forcedText = (forced: string, former: string) =>
  `${forced} was made the only member of a new cluster (--force-new-cluster), so it and ${former}, ` +
  `which belongs to the former cluster, refuse each other. Check that the new cluster has your data. Then move ` +
  `the data directory of ${former} away, and add it under a new id.`;

const differenceText = (peer: string, own: Bootstrap, theirs: Bootstrap) =>
  `This server and ${peer} refuse each other, because their clusters began with different servers, and ` +
  `each list could elect a leader. This server began with ${listed(own)}, and the other one with ` +
  `${listed(theirs)}. Only the first start uses the list. Keep the side that has your data. Stop the ` +
  'servers of the other, correct their peers (--initial-cluster), and start them with new data directories. ' +
  'A server that was added later also needs joinExisting (--initial-cluster-state existing).';

/** Never suggests a new data directory: servers that start with one form a cluster without data or users. */
const restoredText = (peer: string, own: Bootstrap, theirs: Bootstrap) =>
  `This server and ${peer} refuse each other, because they were not restored from the same snapshot with ` +
  `the same flags. This server began with ${described(own)}, and the other one with ${described(theirs)}. ` +
  'Stop each server that is wrong, move its data directory away, and run raftchart snapshot restore with ' +
  'the same file, --initial-cluster and --bump-revision as on the others. For a program with the library, ' +
  'run raftchart admin restore with the same file, and use the same peers.';

const snapshotOf = ({ initialVoters }: Bootstrap) => initialVoters.find(isRestoredMarker);

function described(bootstrap: Bootstrap): string {
  if (bootstrap.initialVoters.length === 0) return listed(bootstrap);
  const snapshot = snapshotOf(bootstrap);
  const servers = bootstrap.initialVoters.filter((name) => name !== snapshot).join(', ');
  return `${snapshot ?? 'no snapshot'} and the servers ${servers}`;
}

const listed = ({ initialVoters }: Bootstrap) =>
  initialVoters.length === 0 ? 'an unknown list' : initialVoters.join(', ');
