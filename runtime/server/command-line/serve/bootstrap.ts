/**
 * Decides whether an initial voter may start with an empty disk. If it has run before, it has forgotten its
 * votes and the entries that it acknowledged, so committed entries could be lost.
 */

import { setTimeout as delay } from 'node:timers/promises';
import type { Logger } from 'pino';
import { isSuccessor } from '../../../../generated/admission-vocabulary.ts';
import { isMajority, type NodeId, simpleConfiguration } from '../../../../generated/vocabulary.ts';
import { Admission } from '../../../node/cluster/admission.ts';
import { clusterIdOf } from '../../../node/cluster/cluster-id.ts';
import { systemEnvironment } from '../../../node/system/system-environment.ts';
import type { TlsCredentials } from '../../../node/tls/credentials.ts';
import { type Endpoint, urlOf } from '../../../node/transport/endpoint.ts';
import { cardIn, standingAt } from '../../../node/transport/greetings.ts';
import { sendPeerQuery } from '../../../node/transport/peer-query.ts';
import { openPeerQueryPort } from '../../../node/transport/peer-query-port.ts';
import {
  decodeHasBegun,
  decodePeerQuery,
  encodeHasBegun,
  encodePeerQuery,
} from '../../api/peers/peer-queries.ts';
import type { ServeSettings } from '../settings/serve-settings.ts';
import { bindAddress } from './dual-stack.ts';
import { logQueryFailures } from './query-failures.ts';

/** Settings for peer queries before this server has joined its cluster. */
export interface QueryingSettings {
  readonly token: string;
  /** The certificates for the queries. Default: no TLS. */
  readonly queryTls?: TlsCredentials | null;
}

const RETRY_INTERVAL_MS = 100;
const QUERY_TIMEOUT_MS = 500;

/**
 * Returns true if a peer reports that the cluster has had a leader, and false if a majority of the initial
 * voters, including this one, has never seen one. Waits until one of the two is the case. That does not delay
 * startup, because the first election needs all of them. While it waits, this server responds to the same
 * query from its peers. Rejects with TransportFailedError if the peer port cannot be opened.
 */
export async function clusterHasBegun(
  settings: QueryingSettings & ServeSettings,
  log: Logger,
): Promise<boolean> {
  const { cluster, name, listenPeers, token } = settings;
  const others = [...cluster].filter(([other]) => other !== name);
  const initialVoters = simpleConfiguration([...cluster.keys()] as NodeId[]);
  const closePort = await openPeerQueryPort({
    network: systemEnvironment.network,
    listen: await bindAddress(listenPeers, settings),
    clusterId: clusterIdOf(token),
    onPeerQuery: respondNotStarted,
    tls: settings.queryTls ?? null,
  });
  const logFailure = logQueryFailures(log, 'debug');
  try {
    for (let isFirst = true; ; isFirst = false) {
      const responses = await Promise.all(
        others.map(([, address]) => hasBegunAt(address, settings, logFailure)),
      );
      if (responses.includes(true)) return true;
      const unaware = others.flatMap(([other], at) => (responses[at] === false ? [other] : []));
      if (isMajority(initialVoters, new Set([name, ...unaware] as NodeId[]))) return false;
      if (isFirst)
        log.info({ event: 'founding' }, waitingText(others.filter(([other]) => !unaware.includes(other))));
      await delay(RETRY_INTERVAL_MS);
    }
  } finally {
    await closePort();
  }
}

const waitingText = (others: readonly (readonly [string, Endpoint])[]) =>
  'A new cluster is founded by all its initial voters. Waiting for: ' +
  others.map(([name, at]) => `${name} (${urlOf(at)})`).join(', ');

async function respondNotStarted(query: Uint8Array): Promise<Uint8Array> {
  if (decodePeerQuery(query)?.ask !== 'hasBegun') throw new Error('This server is still starting.');
  return encodeHasBegun(false);
}

/**
 * Lets the admission chart meet the peers, so that this server founds no empty cluster at a later start while
 * they are down. Returns the name of a peer that is of a restored or forced cluster, if there is one.
 */
export async function meetPeers(settings: QueryingSettings & ServeSettings): Promise<string | null> {
  const { cluster, name: id, dataDir } = settings;
  const log = () => ({ initialVoters: [], members: [], hasEntries: false, hasLog: true });
  const admission = new Admission({ id, log, founders: '' });
  systemEnvironment.files.makeDirectory(dataDir);
  admission.open(systemEnvironment, dataDir, 'founder');
  const meet = async ([from, address]: readonly [string, Endpoint]) => {
    const standing = await standingAt(destinationOf(address, settings));
    return cardIn(admission, { from, standing });
  };
  const cards = await Promise.all([...cluster].filter(([other]) => other !== id).map(meet));
  for (const card of cards) admission.meet(card);
  admission.close();
  return cards.find(isSuccessor)?.name ?? null;
}

function destinationOf(address: Endpoint, { token, queryTls: tls = null }: QueryingSettings) {
  const clusterId = clusterIdOf(token);
  return { environment: systemEnvironment, address, clusterId, timeoutMs: QUERY_TIMEOUT_MS, tls };
}

/** Null if the server does not respond. */
async function hasBegunAt(
  address: Endpoint,
  settings: QueryingSettings,
  onFailure: (thrown: unknown) => void,
): Promise<boolean | null> {
  const to = destinationOf(address, settings);
  try {
    return decodeHasBegun(await sendPeerQuery(encodePeerQuery({ ask: 'hasBegun' }), to));
  } catch (thrown) {
    onFailure(thrown);
    return null;
  }
}
