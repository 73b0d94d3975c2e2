/**
 * Determines this server's node id and its peers' addresses. After the first start, the id is in
 * `identity.json`. An initial voter takes it from the settings. An added server asks the members, which know
 * it by its peer address.
 */

import { setTimeout as delay } from 'node:timers/promises';
import type { Logger } from 'pino';
import { clusterIdOf } from '../../../node/cluster/cluster-id.ts';
import { readIdentity } from '../../../node/data-directory/identity/identity-file.ts';
import { systemEnvironment } from '../../../node/system/system-environment.ts';
import {
  addressIn,
  type Endpoint,
  hostAndPort,
  sameEndpoint,
  urlOf,
} from '../../../node/transport/endpoint.ts';
import { clusterIdAt, rejectionOf, sendPeerQuery } from '../../../node/transport/peer-query.ts';
import {
  decodeMembers,
  encodePeerQuery,
  type PeerMembers,
  type PeerQuery,
} from '../../api/peers/peer-queries.ts';
import { CommandLineError } from '../command-errors.ts';
import type { ServeSettings } from '../settings/serve-settings.ts';
import { clusterHasBegun, meetPeers, type QueryingSettings } from './bootstrap.ts';
import { logQueryFailures } from './query-failures.ts';
import { storedToken } from './stored-token.ts';

export interface Membership {
  /** This server's node id. */
  readonly id: string;
  /** From the settings only for a new cluster; otherwise from the data directory or the members. */
  readonly clusterToken: string;
  /** True if it was added to an existing cluster. */
  readonly joinExisting: boolean;
  /** Peer addresses by node id, including this server's. */
  readonly peers: Readonly<Record<string, string>>;
  /** Addresses of servers whose node ids are unknown. */
  readonly seeds: readonly string[];
}

/** How long a starting server waits for a member that lists it. */
const WAIT_MS = 30_000;
const RETRY_MS = 500;
const QUERY_TIMEOUT_MS = 2000;

/**
 * Rejects with CommandLineError, and with StorageFailedError if the directory cannot be read.
 */
export async function membershipOf(
  settings: QueryingSettings & ServeSettings,
  log: Logger,
): Promise<Membership> {
  const known = readIdentity(systemEnvironment.files, settings.dataDir);
  if (known !== null) {
    const { id, initialVoters } = known;
    // A server may be renamed, but the name of another initial voter means that directories were mixed up.
    if (id !== settings.name && initialVoters.includes(settings.name))
      log.warn({ event: 'otherName', id }, otherNameText(settings, id));
    const peers = addressesFor(settings, id, initialVoters);
    const clusterToken = storedToken(settings.dataDir) ?? settings.token;
    if (clusterToken !== settings.token)
      log.info({ event: 'storedToken' }, `Using the cluster token "${clusterToken}" of the data directory`);
    return { id, clusterToken, joinExisting: initialVoters.length === 0, peers, seeds: seedsIn(settings) };
  }
  if (settings.forcesNewCluster) throw nothingToForce(settings);
  if (settings.isExisting) return await joinCluster(settings, log);
  await throwIfDiskLost(settings, log);
  const peers = addressesFor(settings, settings.name, [...settings.cluster.keys()]);
  return { id: settings.name, clusterToken: settings.token, joinExisting: false, peers, seeds: [] };
}

const otherNameText = ({ name, dataDir }: ServeSettings, id: string) =>
  `${dataDir} has the data of ${id}, but --name is ${name}. This server runs as ${id}, so the others will ` +
  'look for it at the wrong address. Correct --name or --data-dir.';

/**
 * The peer addresses in --initial-cluster, as seeds. That list lacks the node ids of added servers, because
 * the leader assigns them, so the server at each address is asked for its id.
 */
const seedsIn = (settings: ServeSettings) => othersIn(settings).map(hostAndPort);

/**
 * The peer addresses by node id. Of the other servers, only initial voters are included, because only their
 * names in --initial-cluster are node ids.
 */
function addressesFor(
  { cluster, ownAddress }: ServeSettings,
  id: string,
  initialVoters: readonly string[],
): Record<string, string> {
  const others = [...cluster].filter(([other]) => other !== id && initialVoters.includes(other));
  const addresses = others.map(([other, address]): [string, string] => [other, hostAndPort(address)]);
  return Object.fromEntries([...addresses, [id, hostAndPort(ownAddress)]]);
}

async function joinCluster(settings: QueryingSettings & ServeSettings, log: Logger): Promise<Membership> {
  const logFailure = logQueryFailures(log, 'info');
  let isWaiting = false;
  for (const deadlineMs = Date.now() + WAIT_MS; ; ) {
    const responses = await fetchMembers(settings, (address) => clusterAt(address, settings), logFailure);
    for (const { members, token } of responses) {
      const member = members.find(({ peerUrls }) => peerUrls.some((url) => isAt(url, settings.ownAddress)));
      if (member === undefined) continue;
      if (member.hasRun) throw lostDisk(settings, member.nodeId);
      log.info({ event: 'joining', id: member.nodeId }, `Joining the cluster as ${member.nodeId}`);
      const known = members.map(({ nodeId, peerUrls }) => [nodeId, hostAndPortOf(peerUrls[0] ?? '')]);
      const peers = { ...Object.fromEntries(known.filter(([, address]) => addressIn(address ?? ''))) };
      return {
        id: member.nodeId,
        clusterToken: token,
        joinExisting: true,
        peers: { ...peers, [member.nodeId]: hostAndPort(settings.ownAddress) },
        seeds: seedsIn(settings),
      };
    }
    const members = responses[0]?.members;
    if (Date.now() >= deadlineMs) throw cannotJoin(settings, members);
    if (!isWaiting) log.info({ event: 'looking' }, waitingText(settings, members));
    isWaiting = true;
    await delay(RETRY_MS);
  }
}

function waitingText({ ownAddress }: ServeSettings, members: PeerMembers | undefined): string {
  const reason =
    members === undefined
      ? 'No server has sent the list of members yet'
      : `The cluster has no member at ${urlOf(ownAddress)} yet`;
  return `${reason}; retrying for ${WAIT_MS / 1000} s`;
}

interface MembersResponse {
  readonly token: string;
  readonly members: PeerMembers | null;
}

/** Asks the other servers. The result lacks those that do not respond, or have no leader. */
async function fetchMembers(
  settings: ServeSettings,
  ask: (address: Endpoint) => Promise<MembersResponse>,
  onFailure: (thrown: unknown) => void,
) {
  const responses = await Promise.all(othersIn(settings).map((address) => ask(address).catch(onFailure)));
  return responses.flatMap((one) => (one?.members ? [{ token: one.token, members: one.members }] : []));
}

/**
 * Asks for the members, whatever the cluster's token is: `etcdctl member add` prints none. This server cannot
 * end up in a wrong cluster, because it joins only one that has added its peer address.
 */
async function clusterAt(
  address: Endpoint,
  settings: QueryingSettings & ServeSettings,
): Promise<MembersResponse> {
  try {
    return { token: settings.token, members: await membersAt(address, settings) };
  } catch (thrown) {
    if (rejectionOf(thrown) !== 'wrongCluster') throw thrown;
    const token = await clusterIdAt(urlOf(settings.ownAddress), {
      environment: systemEnvironment,
      address,
      timeoutMs: QUERY_TIMEOUT_MS,
      tls: settings.queryTls ?? null,
    });
    if (token === null) throw thrown;
    return { token, members: await membersAt(address, { ...settings, token }) };
  }
}

const othersIn = ({ cluster, name }: ServeSettings): readonly Endpoint[] =>
  [...cluster].filter(([other]) => other !== name).map(([, address]) => address);

/** Rejects with TransportFailedError if the server does not respond or has no leader. */
async function membersAt(address: Endpoint, settings: QueryingSettings): Promise<PeerMembers | null> {
  return decodeMembers(await queryServer(address, { ask: 'members' }, settings)) ?? null;
}

/** A server of any history may respond. Rejects with TransportFailedError. */
export function queryServer(
  address: Endpoint,
  query: PeerQuery,
  { token, queryTls = null }: QueryingSettings,
): Promise<Uint8Array> {
  const to = {
    environment: systemEnvironment,
    address,
    clusterId: clusterIdOf(token),
    timeoutMs: QUERY_TIMEOUT_MS,
    tls: queryTls,
  };
  return sendPeerQuery(encodePeerQuery(query), to);
}

/**
 * Rejects if this server has an empty disk but has run before. A server that has lost its disk has forgotten
 * its vote, and could vote twice in a term. If the cluster has had a leader, the current leader knows whether
 * this server has run before.
 */
async function throwIfDiskLost(settings: QueryingSettings & ServeSettings, log: Logger): Promise<void> {
  if (!(await clusterHasBegun(settings, log))) return;
  const successor = await meetPeers(settings);
  log.info(
    { event: 'looking' },
    `The cluster exists already; asking its leader whether ${settings.name} has run in it before`,
  );
  const logFailure = logQueryFailures(log, 'info');
  const ask = async (address: Endpoint) => ({ ...settings, members: await membersAt(address, settings) });
  for (const deadlineMs = Date.now() + WAIT_MS; Date.now() < deadlineMs; await delay(RETRY_MS)) {
    const [response] = await fetchMembers(settings, ask, logFailure);
    if (response === undefined) continue;
    const member = response.members.find(({ nodeId }) => nodeId === settings.name);
    if (member === undefined) throw notMember(settings);
    if (member.hasRun) throw lostDisk(settings, member.nodeId);
    if (successor === null) return;
    break;
  }
  if (successor !== null) throw notRestored(settings, successor);
  throw new CommandLineError(
    `Cannot start ${settings.name} with the empty directory ${settings.dataDir}: ` +
      `its cluster already exists, and has no leader to confirm that ${settings.name} is new.\n` +
      'Start the other servers first, or set --data-dir to the previous directory of this server. If a ' +
      'majority has lost its data, see "Servers" in docs/operations/recovery.md.',
  );
}

function notRestored({ name, dataDir }: ServeSettings, successor: string): CommandLineError {
  return new CommandLineError(
    `Cannot start ${name} without data in ${dataDir}: ${successor} was restored from a snapshot, or forced, ` +
      `and ${name} was not.\nMove the directory away, and restore the same snapshot here. Or add this ` +
      'server (etcdctl member add), and start it with --initial-cluster-state existing.',
  );
}

function lostDisk({ dataDir }: ServeSettings, nodeId: string): CommandLineError {
  return new CommandLineError(
    `Cannot start ${nodeId} with the empty directory ${dataDir}: it has been running before, ` +
      'and the others rely on the data that it had.\nSet --data-dir to its previous directory; ' +
      'or remove it (etcdctl member remove), add it again ' +
      '(etcdctl member add), and start it with --initial-cluster-state existing.',
  );
}

/**
 * The error for a removed server with an empty disk. It must not start: together with other removed servers,
 * it could bootstrap a second cluster.
 */
function notMember({ name, dataDir, ownAddress }: ServeSettings): CommandLineError {
  return new CommandLineError(
    `Cannot start ${name} with the empty directory ${dataDir}: its cluster exists already, and ${name} ` +
      'is not a member any more.\n' +
      'Start it with --initial-cluster-state existing. First add it, unless etcdctl member list has its ' +
      `address already: etcdctl member add ${name} --peer-urls=${urlOf(ownAddress)}`,
  );
}

function nothingToForce({ name, dataDir }: ServeSettings): CommandLineError {
  return new CommandLineError(
    `Cannot force a new cluster of ${name}: ${dataDir} contains no server data. ` +
      'Correct --data-dir, or omit --force-new-cluster to start a cluster without data.',
  );
}

function cannotJoin(settings: ServeSettings, members: PeerMembers | undefined): CommandLineError {
  const { name, ownAddress } = settings;
  if (members !== undefined) {
    const known = members.flatMap(({ peerUrls }) => peerUrls).join(', ');
    return new CommandLineError(
      `Cannot join the cluster: its members are at ${known}, and none is at ${urlOf(ownAddress)}.\n` +
        `Add this server first (etcdctl member add ${name} --peer-urls=${urlOf(ownAddress)}), then start ` +
        'it.',
    );
  }
  return new CommandLineError(
    'Cannot join the cluster: none of its servers responds, or they have no leader ' +
      `(${othersIn(settings).map(urlOf).join(', ')}). Start more of them, or correct --initial-cluster. ` +
      'If they have another --initial-cluster-token, they respond only after etcdctl member add of this server.',
  );
}

function isAt(url: string, endpoint: Endpoint): boolean {
  const address = addressIn(url);
  return address !== undefined && sameEndpoint(address, endpoint);
}

const hostAndPortOf = (url: string) => url.replace(/^https?:\/\//, '');
