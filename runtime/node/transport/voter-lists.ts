/**
 * Reports that a peer was bootstrapped with different initial voters, and queries the peer for its initial
 * voters, to name them in the error message.
 */

import type { NodeId } from '../../../generated/vocabulary.ts';
import { isRestoredMarker } from '../../raft/restored-marker.ts';
import { hostAndPort } from '../endpoint.ts';
import { fromJson, toJson } from '../json.ts';
import type { TlsCredentials } from '../tls/credentials.ts';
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

export interface VoterListsOptions extends Pick<PeerQueryOptions, 'environment'> {
  /** The initial voters of this server's cluster. If null, they are unknown, and peers are not queried. */
  readonly own: readonly string[] | null;
  readonly isForced: boolean;
  readonly clusterId: string;
  readonly timeoutMs: number;
  readonly tls: TlsCredentials | null;
  readonly problems: ProblemReporter;
}

const QUERY = Buffer.from(JSON.stringify({ ask: 'initialVoters' }));
const unknown: Bootstrap = { initialVoters: [], isForced: false };

export class VoterLists {
  readonly #options: VoterListsOptions;

  constructor(options: VoterListsOptions) {
    this.#options = options;
  }

  /** Handles the query for the initial voters. Returns null for any other query. */
  answer(query: Uint8Array): Uint8Array | null {
    return QUERY.equals(query) ? toJson(this.#own) : null;
  }

  /** `address` is the peer's address for queries, or undefined if it is unknown. */
  reportDifference(peer: NodeId, address: PeerAddress | undefined): void {
    const own = this.#own;
    const describe = async () => {
      const shouldQuery = this.#options.own !== null && !own.isForced && address !== undefined;
      const theirs = shouldQuery ? await this.#query(address) : unknown;
      const name = address === undefined ? peer : `${peer} at ${hostAndPort(address)}`;
      if (own.isForced) return forcedText('This server', name);
      if (theirs.isForced) return forcedText(name, 'this server');
      const isRestored = [own, theirs].some((bootstrap) => snapshotOf(bootstrap) !== undefined);
      return isRestored ? restoredText(name, own, theirs) : differenceText(name, own, theirs);
    };
    void this.#options.problems.reportLater({ kind: 'otherFounders', peer }, describe);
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

const forcedText = (forced: string, former: string) =>
  `${forced} was made the only member of a new cluster (--force-new-cluster), so it and ${former}, ` +
  `which belongs to the former cluster, refuse each other. Delete the data of ${former}, and add it ` +
  'under a new id.';

const differenceText = (peer: string, own: Bootstrap, theirs: Bootstrap) =>
  `This server and ${peer} refuse each other, because their clusters began with different servers, and ` +
  `each list could elect a leader. This server began with ${listed(own)}, and the other one with ` +
  `${listed(theirs)}. Only the first start uses the list. Stop each server with a wrong one, correct ` +
  'its peers (--initial-cluster), and start it with a new data directory. A server that was added later ' +
  'also needs joinExisting (--initial-cluster-state existing).';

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
