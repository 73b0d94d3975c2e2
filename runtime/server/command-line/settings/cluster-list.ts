/** Parses --initial-cluster: n1=http://a:2380,n2=http://b:2380 */

import { defined } from '../../../base/assert.ts';
import {
  canonicalHost,
  type Endpoint,
  endpointOf,
  hostAndPort,
  urlProblem,
} from '../../../node/transport/endpoint.ts';
import { preferredPeerUrl } from '../../api/peers/preferred-peer-url.ts';
import { InvalidValueError } from './setting-value.ts';

export type ClusterList = ReadonlyMap<string, Endpoint>;

const member = /^([^=]*)=(.*)$/;

/** As in etcd, a name is repeated for each further URL of a server. Throws InvalidValueError. */
export function clusterListOf(list: string): ClusterList {
  const cluster = new Map<string, Endpoint>();
  const nameOfAddress = new Map<string, string>();
  for (const part of list.split(',')) {
    const [, given = '', url = ''] = member.exec(part.trim()) ?? [];
    if (given === '') throw new InvalidValueError(`"${part}" is not of the form name=http://host:port`);
    const name = nameOf(given);
    const endpoint = peerUrlOf(url);
    const address = hostAndPort({ host: canonicalHost(endpoint.host), port: endpoint.port });
    const other = nameOfAddress.get(address);
    if (other !== undefined && other !== name)
      throw new InvalidValueError(
        `it gives ${address} to both ${other} and ${name}. Give every server its own address`,
      );
    cluster.set(name, defined(preferredPeerUrl([cluster.get(name) ?? endpoint, endpoint])));
    nameOfAddress.set(address, name);
  }
  return cluster;
}

/** Throws InvalidValueError. */
export function urlOfText(url: string): Endpoint {
  const problem = urlProblem(url);
  if (problem !== null) throw new InvalidValueError(problem);
  return endpointOf(url);
}

/** Port 0 is invalid, because the other servers must know the port in advance. Throws InvalidValueError. */
export function peerUrlOf(url: string): Endpoint {
  const endpoint = urlOfText(url);
  if (endpoint.port !== 0) return endpoint;
  throw new InvalidValueError(`"${url}" has port 0, but peers need a fixed port. Choose one`);
}

/**
 * Validates a server name. The length is limited because it is stored in the header of every data file.
 * Throws InvalidValueError.
 */
export function nameOf(text: string): string {
  if (/^[^\s,=]+$/.test(text) && Buffer.byteLength(text) <= 64) return text;
  throw new InvalidValueError(
    `"${text}" is not a valid name: use 1 to 64 bytes without spaces, commas and equals signs`,
  );
}

/** An even-sized cluster tolerates no more failures than one with one server fewer. */
export function evenSizeWarning(size: number): string | null {
  if (size % 2 === 1) return null;
  const survived = size / 2 - 1;
  return (
    `A cluster of ${size} servers tolerates no more failures (${survived}) than a cluster of ${size - 1}, ` +
    `and waits for one more disk on every write. Use ${size - 1} or ${size + 1} servers.`
  );
}
