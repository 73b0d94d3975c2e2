/** The options that nodes and hosts have in common: their checks, and what the transport gets from them. */

import type { NodeId } from '../../../generated/vocabulary.ts';
import { InvalidOptionsError } from '../../base/errors.ts';
import { definedOptions } from '../../base/passed-options.ts';
import { kindOf } from '../../base/value-kinds.ts';
import { validateName } from '../../raft/raft-node-options.ts';
import type { DataDirectory } from '../data-directory/data-directory.ts';
import { refuseSharedAuthority } from '../tls/shared-authority.ts';
import type { TlsOptions } from '../tls/tls-options.ts';
import { checkPeerPort } from '../transport/accept-peers.ts';
import { addressOf, isThisMachine } from '../transport/endpoint.ts';
import type { PeerAddress, TcpTransportOptions } from '../transport/tcp-transport-options.ts';

/** See OpenNodeOptions. */
interface PeerOptions extends Pick<TcpTransportOptions, 'tls' | 'trustNetwork'> {
  readonly id: string;
  readonly peers: Readonly<Record<string, string>>;
  readonly listen?: string | undefined;
  readonly clients?: { readonly tls?: TlsOptions } | undefined;
}

/** The options of a TcpTransport that are the same for nodes and hosts. */
export function transportOptionsOf(options: PeerOptions, directory: DataDirectory) {
  const { clock, random, network, limits } = directory.environment;
  return {
    ...definedOptions(options, ['tls', 'trustNetwork']),
    checkAuthority: () => checkAuthority(options),
    nodeId: options.id as NodeId,
    clusterVersion: directory.clusterVersion,
    admission: directory.history.admission,
    clock,
    random,
    network,
    limits: limits?.transport ?? {},
  };
}

/** The address of each server by id. Throws InvalidOptionsError. */
export function peersOf({ id, peers }: PeerOptions): ReadonlyMap<NodeId, PeerAddress> {
  if (kindOf(peers) !== 'Object') throw noPeers(peers);
  const names = Object.keys(peers);
  if (!Object.hasOwn(peers, id)) throw notAmongPeers(id, names);
  for (const name of names) validateName(name);
  return new Map(names.map((name) => [name as NodeId, addressOf(`server "${name}"`, peers[name] ?? '')]));
}

/** The address of the peer port. Throws InvalidOptionsError. */
export function listenAddressOf({ id, peers, listen }: PeerOptions): PeerAddress {
  return addressOf(`server "${id}"`, listen ?? peers[id] ?? '');
}

/** Whether the options name the peer port. Former peers cannot know a port that the system chooses. */
export const hasFixedPort = (options: PeerOptions): boolean => listenAddressOf(options).port !== 0;

/**
 * Throws InvalidOptionsError if an address is invalid, or the peer port admits strangers or clients. The
 * transport refuses strangers too, but only after a restore or `forceNewCluster` has changed the directory.
 */
export function checkPeers(options: PeerOptions): void {
  peersOf(options);
  checkPeerPort(listenAddressOf(options), options);
  checkAuthority(options);
}

/** A peer port that may admit strangers may admit clients, too. */
function checkAuthority(options: PeerOptions): void {
  if (options.trustNetwork === true || isThisMachine(listenAddressOf(options).host)) return;
  refuseSharedAuthority(options.tls, options.clients?.tls);
}

/** Throws InvalidOptionsError unless `dataDir` is a path. An empty one would be the current directory. */
export function checkDataDir(dataDir: unknown): void {
  if (typeof dataDir === 'string' && dataDir !== '') return;
  throw new InvalidOptionsError(
    `Cannot keep a log in the directory ${dataDir === '' ? '""' : String(dataDir)}: dataDir is a path ` +
      'of at least one character. Name a directory that belongs to this server alone.',
  );
}

function noPeers(peers: unknown): InvalidOptionsError {
  return new InvalidOptionsError(
    `Cannot find the servers of the cluster: peers is ${kindOf(peers)}, not an object of names and ` +
      "addresses. Write it as { n1: '10.0.0.1:2380', n2: '10.0.0.2:2380' }, with this server in it.",
  );
}

function notAmongPeers(id: string, names: readonly string[]): InvalidOptionsError {
  return new InvalidOptionsError(
    `Cannot open server "${id}": the peers are ${names.join(', ')}. Add its own name and address to them, ` +
      'or correct its name.',
  );
}
