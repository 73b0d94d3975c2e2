/** The nodes and hosts that `openNode` and `openHost` return, and the parts that they have in Node.js. */

import type { NodeId } from '../../../generated/vocabulary.ts';
import type { RaftHostDependencies } from '../../groups/host-dependencies.ts';
import { type NodeEnvironment, RaftNode } from '../../member/raft-node.ts';
import type { RaftNodeOptions } from '../../raft/raft-node-options.ts';
import { TableHost } from '../../tables/host-tables.ts';
import { InternalGroups } from '../../tables/internal-groups.ts';
import type { ClientPortStatus } from '../base/client-port-status.ts';
import type { GrowOptions } from '../cluster/grow.ts';
import type { Environment } from '../system/environment.ts';
import { systemEnvironment } from '../system/system-environment.ts';
import type { TcpTransport } from '../transport/tcp-transport.ts';
import type { DataDirectory } from './data-directory.ts';
import type { MachineVersions } from './versions/machine-versions.ts';

interface MemberParts {
  readonly environment: Environment;
  readonly directory: DataDirectory;
  /** Null without the option `clients`. It has a status once it listens. */
  readonly clients: { readonly status: ClientPortStatus | undefined } | null;
}

export interface NodeParts extends MemberParts {
  readonly options: GrowOptions;
  readonly transport: TcpTransport;
  readonly versions: MachineVersions;
  /** Queries the transport of a peer that has been reached before. Rejects with TransportFailedError. */
  readonly queryPeer: (peer: NodeId, query: Uint8Array, timeoutMs: number) => Promise<Uint8Array>;
}

/** The parts are private here and on hosts, so that a program that logs its member prints no TLS secret. */
export class NodeWithParts extends RaftNode {
  readonly #parts: NodeParts;

  constructor(options: RaftNodeOptions, environment: NodeEnvironment, parts: NodeParts) {
    super(options, environment);
    this.#parts = parts;
  }

  /** Undefined for a node that a program has assembled itself, and for a Proxy around a node. */
  static partsOf(node: object): NodeParts | undefined {
    return #parts in node ? node.#parts : undefined;
  }
}

export class HostWithParts extends TableHost {
  readonly internalGroups: InternalGroups = new InternalGroups(this);
  readonly #parts: MemberParts;

  constructor(dependencies: RaftHostDependencies, parts: MemberParts) {
    super(dependencies);
    this.#parts = parts;
  }

  static partsOf(host: object): MemberParts | undefined {
    return #parts in host ? host.#parts : undefined;
  }
}

export const partsOfNode = NodeWithParts.partsOf;

/** Undefined unless `openNode` or `openHost` has opened `member`. */
export const partsOf = (member: object) => partsOfNode(member) ?? HostWithParts.partsOf(member);

/** The environment in which a member runs: the real machine, if a program has assembled it itself. */
export const environmentOf = (member: object) => partsOf(member)?.environment ?? systemEnvironment;

export const historyKeeperOf = (member: object) => partsOf(member)?.directory.history;
