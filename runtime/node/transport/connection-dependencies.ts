/** The dependencies that all connections of one server share. */

import type { Checksum } from '../../../generated/messages/byte-reader.ts';
import type { NodeId } from '../../../generated/vocabulary.ts';
import type { TransportEvents } from '../../raft/transport/transport.ts';
import type { Admission } from '../cluster/admission.ts';
import type { ClusterVersion } from '../cluster/cluster-version.ts';
import type { Network } from '../system/environment.ts';
import type { TlsCredentials } from '../tls/credentials.ts';
import type { Hello } from './handshake.ts';
import type { HostLookup } from './host-lookup.ts';
import type { Meetings } from './meetings.ts';
import type { MessageCodecs } from './message-codecs.ts';
import type { SocketTraffic } from './socket-traffic.ts';
import type { PeerScreening, TcpTransportLimits, TcpTransportOptions } from './tcp-transport-options.ts';
import type { ProblemReporter } from './transport-problem.ts';

export interface ConnectionDependencies
  extends Pick<TcpTransportOptions, 'clusterId' | 'nodeId' | 'clock' | 'random' | 'awaitsJoiner'> {
  readonly admission: Admission;
  /** See TcpTransportOptions. */
  readonly refusedPeers: ReadonlySet<string>;
  readonly clusterVersion: ClusterVersion;
  readonly limits: TcpTransportLimits;
  readonly network: Network;
  readonly lookup: HostLookup;
  /** Null if this server does not use TLS. */
  readonly tls: TlsCredentials | null;
  readonly codecs: MessageCodecs;
  /** Computes the checksum of a frame. */
  readonly checksum: Checksum;
  readonly problems: ProblemReporter;
  readonly meetings: Meetings;
  readonly events: TransportEvents;
  /** Null if the application does not handle peer queries. */
  readonly onPeerQuery: ((query: Uint8Array) => Promise<Uint8Array>) | null;
  /** Null if peers are not checked for data loss. */
  readonly screening: PeerScreening | null;
  /** Counts the bytes of the connections with a peer. */
  readonly trafficWith: (peer: NodeId) => SocketTraffic;
  /** The fields of a hello that are the same for every peer. */
  readonly hello: () => Omit<Hello, 'to' | 'asMember' | 'clusterVersion' | 'standing'>;
}
