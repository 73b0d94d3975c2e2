/** The addresses on which a server listens, and those at which other servers reach it. */

import { isIP } from 'node:net';
import { networkInterfaces } from 'node:os';
import {
  canonicalHost,
  type Endpoint,
  endpointOf,
  hostAndPort,
  isThisMachine,
  sameEndpoint,
  urlOf,
} from '../../../node/transport/endpoint.ts';
import { preferredPeerUrl } from '../../api/peers/preferred-peer-url.ts';
import { CommandLineError } from '../command-errors.ts';
import type { ClusterList } from './cluster-list.ts';
import type { GatheredSettings } from './gathered-settings.ts';
import type { ParsedSettings } from './setting-table.ts';

export type ServerAddresses = ReturnType<typeof addressesOf>;

/** True for a wildcard address. */
export function isEveryAddress(host: string): boolean {
  return ['0.0.0.0', '::'].includes(canonicalHost(host));
}

/** Throws CommandLineError if the settings contradict each other. */
export function addressesOf(gathered: GatheredSettings, parsed: ParsedSettings) {
  const { name } = parsed;
  const cluster = parsed['initial-cluster'];
  const listed = cluster?.get(name);
  if (cluster !== undefined && listed === undefined) throw notListed(gathered, name, cluster);
  const advertisedUrls = parsed['initial-advertise-peer-urls'] ?? [];
  checkSameAddress(name, advertisedUrls, listed);
  const advertised = preferredPeerUrl(advertisedUrls);
  const listens = chooseListenUrl(parsed['listen-peer-urls'] ?? [], listed ?? advertised);
  const ownAddress = listed ?? advertised ?? reachable(listens) ?? { host: '127.0.0.1', port: 2380 };
  const listenPeers = listens ?? ownAddress;
  const listenClients = [...parsed['listen-client-urls'], ...(parsed['listen-client-http-urls'] ?? [])];
  const listenMetrics = parsed['listen-metrics-urls'] ?? [];
  const listenLibrary = parsed['listen-library-url'] === undefined ? [] : [parsed['listen-library-url']];
  checkDistinctAddresses([listenPeers, ...listenClients, ...listenMetrics, ...listenLibrary]);
  return {
    listenClients,
    listenMetrics,
    /** Empty, or the one address for `raftchart/client`. */
    listenLibrary,
    listenPeers,
    cluster: cluster ?? new Map([[name, ownAddress]]),
    /** False if no flag says where other servers reach this one. */
    hasPeerFlags: (listed ?? advertised ?? listens) !== undefined,
    /** The address of this server for other servers. */
    ownAddress,
  };
}

/**
 * Peers dial only the advertised address, so one URL is enough. etcd is often given a loopback URL beside it.
 * Returns the URL that most likely receives the connections to that address.
 */
function chooseListenUrl(urls: readonly Endpoint[], own: Endpoint | undefined): Endpoint | undefined {
  const atPort = urls.filter(({ port }) => port === own?.port);
  const exact = own && atPort.find((url) => sameEndpoint(url, own));
  const wildcard = atPort.find(({ host }) => isEveryAddress(host));
  return exact ?? wildcard ?? preferredPeerUrl(atPort) ?? preferredPeerUrl(urls);
}

function reachable(listens: Endpoint | undefined): Endpoint | undefined {
  if (listens === undefined || !isEveryAddress(listens.host)) return listens;
  return { ...listens, host: '127.0.0.1' };
}

function notListed(gathered: GatheredSettings, name: string, cluster: ClusterList): CommandLineError {
  const source = (setting: 'initial-cluster' | 'name') => gathered.get(setting)?.source ?? `--${setting}`;
  const known = [...cluster.keys()].join(', ');
  return new CommandLineError(
    `Cannot start server "${name}": ${source('initial-cluster')} lists ${known}. ` +
      `Correct ${source('name')}, or add ${name}=http://host:port to the list on every server.`,
  );
}

function checkSameAddress(own: string, advertised: readonly Endpoint[], listed: Endpoint | undefined): void {
  if (advertised.length === 0 || listed === undefined) return;
  if (advertised.some((url) => mayBeSame(url, listed))) return;
  throw new CommandLineError(
    `Cannot start server "${own}": --initial-advertise-peer-urls is ${advertised.map(urlOf)}, but ` +
      `--initial-cluster lists ${urlOf(listed)}. Make them the same, ` +
      'or leave out --initial-advertise-peer-urls.',
  );
}

/** A host name and an IP address can be the same host, which only a lookup could show. */
function mayBeSame(one: Endpoint, other: Endpoint): boolean {
  const kinds = [one, other].map(({ host }) => isIP(canonicalHost(host)) !== 0);
  return sameEndpoint(one, other) || (one.port === other.port && kinds[0] !== kinds[1]);
}

function checkDistinctAddresses(endpoints: readonly Endpoint[]): void {
  const fixed = endpoints.filter(({ port }) => port !== 0);
  const twice = fixed.find((one, at) => fixed.slice(0, at).some((other) => sameEndpoint(one, other)));
  if (twice === undefined) return;
  throw new CommandLineError(
    `Cannot listen on ${hostAndPort(twice)} twice. ` +
      'Give --listen-client-urls and --listen-peer-urls different ports.',
  );
}

/**
 * Replaces the wildcards 0.0.0.0 and [::], which would point a client to its own machine, with the host of
 * this server's peer address. If that host is loopback or a wildcard too, an external address of this machine
 * is used.
 */
export function reachableUrls(urls: readonly string[], ownAddress: Endpoint): readonly string[] {
  const reachable = urls.map((url) => {
    const endpoint = endpointOf(url);
    return isEveryAddress(endpoint.host) ? urlOf({ ...endpoint, host: reachableHost(ownAddress) }) : url;
  });
  return [...new Set(reachable)];
}

function reachableHost({ host }: Endpoint): string {
  if (!isThisMachine(host) && !isEveryAddress(host)) return host;
  const addresses = Object.values(networkInterfaces()).flatMap((of) => of ?? []);
  return addresses.find(({ family, internal }) => family === 'IPv4' && !internal)?.address ?? '127.0.0.1';
}
