/**
 * Asks the peers of an initial voter with an empty disk whether their cluster exists. Admission decides
 * whether the server may take part; this only ends a start that is bound to fail before it writes anything.
 */

import type { Logger } from 'pino';
import { isSuccessor } from '../../../../generated/admission-vocabulary.ts';
import { Admission } from '../../../node/cluster/admission.ts';
import { clusterIdOf } from '../../../node/cluster/cluster-id.ts';
import { systemEnvironment } from '../../../node/system/system-environment.ts';
import type { TlsCredentials } from '../../../node/tls/credentials.ts';
import type { Endpoint } from '../../../node/transport/endpoint.ts';
import { cardIn, standingAt } from '../../../node/transport/greetings.ts';
import { sendPeerQuery } from '../../../node/transport/peer-query.ts';
import { decodeHasBegun, encodePeerQuery } from '../../api/peers/peer-queries.ts';
import type { ServeSettings } from '../settings/serve-settings.ts';
import { logQueryFailures } from './query-failures.ts';

/** Settings for peer queries before this server has joined its cluster. */
export interface QueryingSettings {
  readonly token: string;
  /** The certificates for the queries. Default: no TLS. */
  readonly queryTls?: TlsCredentials | null;
}

const QUERY_TIMEOUT_MS = 500;

/** Whether a peer that is running now reports that the cluster has had a leader. */
export async function clusterHasBegun(
  settings: QueryingSettings & ServeSettings,
  log: Logger,
): Promise<boolean> {
  const others = [...settings.cluster].filter(([other]) => other !== settings.name);
  const query = encodePeerQuery({ ask: 'hasBegun' });
  const ask = ([, address]: readonly [string, Endpoint]) =>
    sendPeerQuery(query, destinationOf(address, settings)).then(
      decodeHasBegun,
      logQueryFailures(log, 'debug'),
    );
  return (await Promise.all(others.map(ask))).includes(true);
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
