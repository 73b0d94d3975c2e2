/** The options of a TCP transport. */

import type { PeerCodec } from '../../../generated/messages/peer-codec.ts';
import type { NodeId } from '../../../generated/vocabulary.ts';
import type { Clock, Random } from '../../raft/clock/clock.ts';
import { atLeast, numbersAs, type TypesOf } from '../../raft/option-checks.ts';
import type { ClusterVersion } from '../cluster-version.ts';
import { type DeprecatedTransportOptions, deprecatedTransportOptions } from '../deprecated-options.ts';
import { type TlsOptions, tlsOptions } from '../tls/tls-options.ts';
import type { HostLookup } from './host-lookup.ts';
import type { TransportProblem } from './transport-problem.ts';

export interface PeerAddress {
  readonly host: string;
  readonly port: number;
}

export interface TcpTransportLimits {
  /** Larger frames are neither sent nor read. Must exceed 64 MiB, the size of the largest message. */
  readonly maxFrameBytes: number;
  /**
   * While more bytes than this wait for a peer, further Raft messages for it are dropped. Forwarded requests
   * and their responses have a backlog of eight times this size.
   */
  readonly maxQueueBytes: number;
  /** The number of incoming connections. Further ones are closed at once. */
  readonly maxConnections: number;
  /**
   * The timeout for connecting and the handshake together. It starts when the address of the host is known.
   * The name lookup before that has the same timeout.
   */
  readonly handshakeMs: number;
  /** How long the connection to a removed member stays open, so that requests in flight are answered. */
  readonly lingerMs: number;
  /** The interval of probes on an idle connection. The peer acknowledges them. */
  readonly probeMs: number;
  /** If the peer acknowledges nothing for this long, the connection is closed and dialled again. */
  readonly silenceMs: number;
  /** The wait before dialling again. It doubles with each failure, and is randomized by up to half. */
  readonly minBackoffMs: number;
  readonly maxBackoffMs: number;
}

export const DEFAULT_LIMITS: TcpTransportLimits = {
  maxFrameBytes: 65 * 1024 * 1024,
  maxQueueBytes: 16 * 1024 * 1024,
  maxConnections: 256,
  handshakeMs: 3000,
  lingerMs: 5000,
  probeMs: 1000,
  silenceMs: 5000,
  minBackoffMs: 50,
  maxBackoffMs: 2000,
};

export interface TcpTransportOptions extends DeprecatedTransportOptions {
  /** Servers with another cluster id are refused. */
  readonly clusterId: string;
  readonly nodeId: NodeId;
  /** The address to listen on. Port 0 takes any free port: see TcpTransport.address. */
  readonly listen: PeerAddress;
  /**
   * The last known addresses of servers, this one included. These servers are the peers until setPeers is
   * called. Later their addresses are tried if a peer does not answer at the address from setPeers.
   */
  readonly peers: ReadonlyMap<NodeId, PeerAddress>;
  /** Addresses of further servers whose ids are not known. Each is asked for its id. */
  readonly seeds?: readonly PeerAddress[];
  /** As in Hello; empty if absent. */
  readonly initialVotersId?: string;
  /** Servers that are refused although their cluster id is the same. Default: none. */
  readonly refusedPeers?: ReadonlySet<string>;
  /** The cluster version of this server, which the transport raises when it meets a later one. Default: 1. */
  readonly clusterVersion?: ClusterVersion;
  /** The names of these voters, for the message that another server began with other ones. */
  readonly initialVoters?: readonly string[];
  /** Answers queries of other processes at this port. Default: they are refused. See sendPeerQuery. */
  readonly onPeerQuery?: (query: Uint8Array) => Promise<Uint8Array>;
  /** Compares the disks of the servers before they exchange messages. Default: they are not compared. */
  readonly screening?: PeerScreening;
  /** The certificate of this server. All servers of a cluster use TLS, or none does. Default: none. */
  readonly tls?: TlsOptions;
  readonly clock: Clock;
  readonly random: Random;
  /** Called once per kind and peer, until that peer is reachable again. */
  readonly onProblem?: (problem: TransportProblem) => void;
  readonly limits?: Partial<TcpTransportLimits>;
  /** Looks up host names, for tests. Default: the system's lookup. */
  readonly lookup?: HostLookup;
  /** Adds to each message, on both ends of a connection. Default: nothing. */
  readonly wrapCodec?: (codec: PeerCodec) => PeerCodec;
}

const peerAddress: TypesOf<PeerAddress> = { host: 'text', port: atLeast(0) };

export const tcpTransportOptions: TypesOf<TcpTransportOptions> = {
  ...deprecatedTransportOptions,
  clusterId: 'text',
  nodeId: 'text',
  listen: { options: peerAddress },
  peers: 'list',
  seeds: { options: peerAddress, isList: true },
  initialVotersId: 'text',
  refusedPeers: 'list',
  clusterVersion: 'object',
  initialVoters: 'list',
  onPeerQuery: 'function',
  screening: 'object',
  tls: { options: tlsOptions },
  clock: 'object',
  random: 'function',
  onProblem: 'function',
  limits: numbersAs(DEFAULT_LIMITS),
  lookup: 'object',
  wrapCodec: 'function',
};

/**
 * Sends a query to the peer. Resolves with its answer, or with null if the peer runs a version that does not
 * know such queries. Rejects with TransportFailedError.
 */
export type SendPeerQuery = (query: Uint8Array) => Promise<Uint8Array | null>;

/** Lets servers recognize each other's disks before they exchange messages: see DiskRegister. */
export interface PeerScreening {
  /**
   * Called on each new connection before its first message. Resolves with true if this server may send.
   * Rejects if the peer gives no answer. Unless it resolves with true, the connection is closed and dialled
   * again.
   */
  introduce(peer: NodeId, send: SendPeerQuery): Promise<boolean>;
  /** Called from time to time while the connection is open. */
  reportProgress(peer: NodeId, send: SendPeerQuery): Promise<void>;
  /** Answers the query of a peer. Rejects if the query is not known. */
  answer(query: Uint8Array): Promise<Uint8Array>;
}
