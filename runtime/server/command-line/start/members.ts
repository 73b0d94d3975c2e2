/** The servers of a cluster on this machine, and the flags with which they find each other. */

import { join } from 'node:path';
import { type Endpoint, urlOf } from '../../../node/transport/endpoint.ts';

/** One server of the cluster. */
export interface Member {
  readonly name: string;
  readonly client: Endpoint;
  readonly peer: Endpoint;
  /** The port for `raftchart/client`, if the server has one. */
  readonly library?: Endpoint;
}

/** Returns n1, n2 and so on. */
export const serverNames = (count: number): readonly string[] =>
  Array.from({ length: count }, (_, position) => `n${position + 1}`);

/** Each server gets two consecutive ports: its client port, then its peer port. */
export function membersFrom(firstPort: number, names: readonly string[]): readonly Member[] {
  return names.map((name, position) => ({
    name,
    client: { host: '127.0.0.1', port: firstPort + 2 * position },
    peer: { host: '127.0.0.1', port: firstPort + 2 * position + 1 },
  }));
}

/**
 * Returns flags that work for both `raftchart serve` and etcd. The data goes into a subdirectory of
 * `directory`.
 */
export function memberFlags({ name, client, peer }: Member, members: readonly Member[], directory: string) {
  return {
    name,
    'data-dir': join(directory, name),
    'listen-client-urls': urlOf(client),
    'advertise-client-urls': urlOf(client),
    'listen-peer-urls': urlOf(peer),
    'initial-advertise-peer-urls': urlOf(peer),
    'initial-cluster': members.map((other) => `${other.name}=${urlOf(other.peer)}`).join(','),
  };
}

/** Converts flags to command-line arguments. */
export const toArguments = (flags: Readonly<Record<string, string>>): readonly string[] =>
  Object.entries(flags).flatMap(([flag, value]) => [`--${flag}`, value]);
