/**
 * @compat 0.6.0 Its hosts pass their records to each other, and found a group once a majority has saved the
 * claim. Until the directory takes over, this host saves theirs and tells its own, but founds nothing.
 */

import { hasMajority } from '../../generated/admission-vocabulary.ts';
import type { NodeId } from '../../generated/vocabulary.ts';
import { rethrowIfBroken } from '../base/assert.ts';
import { NotLeaderError } from '../base/errors.ts';
import { bytesOfText } from '../calls/store-keys.ts';
import { decode } from '../calls/stored-values.ts';
import type { GroupRecord, GroupRecords, Versions } from './group-records.ts';
import type { HostTransport } from './host-transport.ts';

export interface RecordExchangeDependencies {
  readonly id: string;
  readonly links: HostTransport;
  readonly records: GroupRecords;
  /** Brings this host's summary up to date. */
  readonly summarize: () => void;
  readonly add: (records: readonly GroupRecord[]) => void;
  /** Resolves with whether all records so far are on disk. */
  readonly save: () => Promise<boolean>;
}

/** Both the request and the response of the call `records`. */
interface Exchange {
  readonly from: string;
  readonly versions: Versions;
  /** The versions that the receiver is thought to have, and the first records that it then lacks. */
  readonly after: Versions;
  readonly records: readonly GroupRecord[];
  /** In a request: the receiver is to pass the records on, and to bring the votes of the others. */
  readonly relays?: boolean;
  readonly votes?: Votes;
}

/** The hosts that have responded, each with whether it has saved the records. */
type Votes = readonly (readonly [host: string, isSaved: boolean])[];

const RECORDS_PER_CALL = 250;

const encode = (exchange: object) => bytesOfText(JSON.stringify(exchange));

export class RecordExchange {
  readonly #dependencies: RecordExchangeDependencies;
  /** The versions that the connected hosts have been sent. */
  #told = '';

  constructor(dependencies: RecordExchangeDependencies) {
    this.#dependencies = dependencies;
    const { id, links, records, save } = dependencies;
    links.calls.handle('records', async (bytes) => {
      if (records.hasMovedToDirectory) throw new NotLeaderError('The directory has the records.');
      const request = decode<Exchange>(bytes);
      this.#receive(request);
      const votes: Votes = [[id, await save()], ...(request.relays ? await this.#exchangeWithAll() : [])];
      return encode({ ...this.#newsAfter(request.versions), votes });
    });
    links.watchConnections(() => {
      this.#told = '';
    });
  }

  /** Call this regularly. It passes on what is new, so that it is known while this host is down. */
  spread(): void {
    const { records, summarize } = this.#dependencies;
    summarize();
    const versions = `${records.versions}`;
    if (versions !== this.#told) void this.#exchangeWithAll();
    this.#told = versions;
  }

  /** Exchanges the records with the connected hosts. Resolves with those that may know further groups. */
  async run(gone?: string): Promise<readonly string[]> {
    const { id, records, summarize } = this.#dependencies;
    summarize();
    const heard = [id, ...(await this.#exchangeWithAll()).map(([host]) => host)];
    const hosts =
      records.summaries.get(id)?.hosts.filter((host) => !records.removedHosts.includes(host)) ?? [];
    const silent = hosts.filter((host) => !heard.includes(host));
    const isStranger = (host: string) => host !== gone && !records.summaries.has(host);
    return hasMajority(hosts, heard) ? silent.filter(isStranger) : silent;
  }

  async #exchangeWithAll(): Promise<Votes> {
    return (
      await Promise.all(this.#dependencies.links.connected.map((peer) => this.#exchangeWith(peer)))
    ).flat();
  }

  /** Once it has resolved with a vote, each of the two hosts has what the other had. */
  async #exchangeWith(peer: NodeId): Promise<Votes> {
    const { links, records } = this.#dependencies;
    const { versions } = records;
    try {
      for (let theirs = versions; ; ) {
        const request = encode(this.#newsAfter(theirs));
        const response = decode<Exchange>(await links.calls.call(peer, 'records', request));
        if (records.hasMovedToDirectory) return [];
        this.#receive(response);
        theirs = response.versions;
        if (!isBehind(theirs, versions) && response.records.length < RECORDS_PER_CALL)
          return response.votes ?? [];
      }
    } catch (cause) {
      rethrowIfBroken(cause);
      return [];
    }
  }

  #newsAfter(after: Versions): Exchange {
    const { id, records } = this.#dependencies;
    const news = records.after(after).slice(0, RECORDS_PER_CALL);
    return { from: id, versions: records.versions, after, records: news };
  }

  #receive({ after, records: news }: Exchange): void {
    const { records, add, summarize } = this.#dependencies;
    // After a restart, this host may have less than the sender thinks. A gap would never be filled.
    if (!isBehind(records.versions, after)) add(news);
    summarize();
  }
}

function isBehind(versions: Versions, others: Versions): boolean {
  const known = new Map(versions);
  return others.some(([host, version]) => (known.get(host) ?? 0) < version);
}
