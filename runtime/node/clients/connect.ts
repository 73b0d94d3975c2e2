/** Connects a client to the client ports of a cluster, over TCP or TLS. */

import { hostname } from 'node:os';
import { formatValue } from '../../base/format-value.ts';
import { invalidArgument, requireOptions, type TypesOf, validateOptions } from '../../base/option-checks.ts';
import { isName, MAX_NAME_BYTES } from '../../member/store-keys.ts';
import { MAX_TIMER_MS } from '../../raft/option-ranges.ts';
import { defaultRequestLimits } from '../../raft/requests/request-limits.ts';
import { warnOfFailedAssertions } from '../base/assertion-warnings.ts';
import type { ClientEnvironment, Network } from '../system/environment.ts';
import { systemClientEnvironment } from '../system/system-client-environment.ts';
import { reloadingAuthority } from '../tls/certificate-files.ts';
import { TlsCredentials } from '../tls/credentials.ts';
import {
  ONE_HANDSHAKE,
  type SelfSignedTls,
  type TlsFiles,
  type TlsOptions,
  tlsOptions,
} from '../tls/tls-options.ts';
import { type DialCredentials, dial } from '../transport/dial.ts';
import { addressIn, addressOf, isThisMachine } from '../transport/endpoint.ts';
import type { PeerAddress } from '../transport/tcp-transport-options.ts';
import { checkSecret, type OpenConnection } from './protocol.ts';
import { RaftClient } from './raft-client.ts';
import { socketConnection } from './socket-connection.ts';

export interface ConnectOptions {
  /** The client ports of some members, or a load balancer, as 'host:port'. The client learns the others. */
  readonly endpoints: readonly string[];
  /** One of the `secrets` of the client ports. Default: none. */
  readonly secret?: string | undefined;
  /**
   * Connects with TLS. `trustedCaFile` verifies the members, by default with the public CAs. `certFile` and
   * `keyFile` are needed only if the members require client certificates. Default: no TLS.
   */
  readonly tls?: Partial<TlsFiles> | SelfSignedTls | undefined;
  /** The name of this client in `locks.query()`; 1 to 1,024 bytes. Default: the host name and process id. */
  readonly id?: string | undefined;
  /** How long a call waits for a member that has a leader, in milliseconds. Default: 5,000. */
  readonly requestTimeoutMs?: number | undefined;
}

const connectOptions: TypesOf<ConnectOptions> = {
  endpoints: 'any',
  secret: 'any',
  tls: { options: tlsOptions },
  id: 'text',
  requestTimeoutMs: { least: 1, most: MAX_TIMER_MS / 2, whole: false },
};

const LOOKUP_TIMEOUT_MS = 2000;

/**
 * Returns a client at once, and connects in the background: calls wait for the connection. Throws
 * InvalidOptionsError if an option is invalid. See docs/library/clients.md.
 */
export function connect(options: ConnectOptions): RaftClient {
  warnOfFailedAssertions();
  return connectIn(systemClientEnvironment, options);
}

export function connectIn(environment: ClientEnvironment, options: ConnectOptions): RaftClient {
  validateOptions('connect', options, connectOptions);
  requireOptions('connect', options, ['endpoints'], "{ endpoints: ['10.0.0.1:2400', '10.0.0.2:2400'] }");
  const { secret, requestTimeoutMs = defaultRequestLimits.requestTimeoutMs } = options;
  const id = options.id ?? `${hostname()}:${process.pid}`;
  if (secret !== undefined) checkSecret('the secret of connect', secret);
  if (!isName(id))
    throw invalidArgument(
      `Cannot use ${formatValue(id)} as the id of a client: it must be a well-formed string of 1 to ${MAX_NAME_BYTES} bytes.`,
    );
  const { clock, random, network } = environment;
  const system = { clock, random, credential: environment.randomUUID() };
  return new RaftClient({ ...system, id, ...diallersOf(network, options), secret, requestTimeoutMs });
}

/** How to dial each endpoint, and an address that a member has named. Throws InvalidOptionsError. */
export function diallersOf(network: Network, options: ConnectOptions) {
  const tls = credentialsOf(options.tls ?? null);
  const endpoints = new Map(
    endpointsIn(options).map((endpoint) => [
      endpoint,
      dialler(network, addressOf('a member', endpoint), tls),
    ]),
  );
  const isLocal = options.endpoints.some((endpoint) => isThisMachine(addressOf('a member', endpoint).host));
  // A learned address is verified like an endpoint: the member's certificate must be valid for its host.
  const learned = (text: string) => {
    const address = addressIn(text);
    // The loopback address of a remote member would lead to some other program on this machine.
    return address && (isLocal || !isThisMachine(address.host)) ? dialler(network, address, tls) : undefined;
  };
  return { endpoints, dialler: learned };
}

function endpointsIn({ endpoints }: ConnectOptions): readonly string[] {
  const isList = Array.isArray(endpoints) && endpoints.every((endpoint) => typeof endpoint === 'string');
  if (isList && endpoints.length > 0) return endpoints;
  throw invalidArgument(
    `Cannot connect to ${formatValue(endpoints)}: endpoints must list the client port of at least one ` +
      "member. Write it as ['10.0.0.1:2400', '10.0.0.2:2400', '10.0.0.3:2400'].",
  );
}

function credentialsOf(tls: NonNullable<ConnectOptions['tls']> | null): DialCredentials | null {
  if (tls === null) return null;
  const { certFile, keyFile, trustedCaFile, minVersion, maxVersion, ciphers, ...others } = tls as Partial<
    TlsFiles & SelfSignedTls
  >;
  // If a renewed certificate cannot be loaded, the previous one stays in use.
  if (others.selfSigned === true || (certFile !== undefined && keyFile !== undefined))
    return new TlsCredentials(tls as TlsOptions, () => {});
  if (
    (certFile ?? keyFile ?? others.crlFile ?? others.allowedCommonNames ?? others.allowedHosts) !== undefined
  )
    throw invalidArgument(
      'Cannot use the tls of connect: these options need both tls.certFile and tls.keyFile. Pass both, or ' +
        'for a client without a certificate only tls.trustedCaFile.',
    );
  const authority = reloadingAuthority(trustedCaFile, () => {});
  return {
    get certificates() {
      return authority();
    },
    contextFor: ({ ca }) => ({ ca, minVersion, maxVersion, ciphers, secureOptions: ONE_HANDSHAKE }),
    check: () => null,
    checksServers: true,
  };
}

function dialler(network: Network, address: PeerAddress, tls: DialCredentials | null): OpenConnection {
  let attempts = 0;
  return (events) => {
    const socket = dial(address, {
      network,
      tls,
      timeoutMs: LOOKUP_TIMEOUT_MS,
      // A name with several addresses, such as that of a Kubernetes service, leads to each of them in turn.
      failures: attempts++,
      onConnecting: () => {},
      onConnected: () => events.onOpen(),
    });
    return socketConnection(
      socket,
      events,
      'it has closed the connection, because it has stopped, has too many clients, or is not a client port',
    );
  };
}
