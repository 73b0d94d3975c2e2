/** Connects a client to the client ports of a cluster, over TCP or TLS. */

import { hostname } from 'node:os';
import { formatValue } from '../../base/format-value.ts';
import { invalidArgument, requireOptions, type TypesOf, validateOptions } from '../../base/option-checks.ts';
import { isName, MAX_NAME_BYTES } from '../../calls/store-keys.ts';
import { guardedCallback } from '../../raft/node-problem.ts';
import { MAX_TIMER_MS } from '../../raft/option-ranges.ts';
import { defaultRequestLimits } from '../../raft/requests/request-limits.ts';
import { warnOfFailedAssertions } from '../base/assertion-warnings.ts';
import type { ClientEnvironment, Network } from '../system/environment.ts';
import { systemClientEnvironment } from '../system/system-client-environment.ts';
import { reloadingAuthority } from '../tls/certificate-files.ts';
import { TlsCredentials } from '../tls/credentials.ts';
import {
  hasSecret,
  ONE_HANDSHAKE,
  type SecretTls,
  type SelfSignedTls,
  type TlsFiles,
  type TlsOptions,
  tlsOptions,
} from '../tls/tls-options.ts';
import { warnOfClientProblem } from '../transport/default-callbacks.ts';
import { type DialCredentials, dial } from '../transport/dial.ts';
import { addressIn, addressOf, hostAndPort, isThisMachine } from '../transport/endpoint.ts';
import type { PeerAddress } from '../transport/tcp-transport-options.ts';
import type { ClientProblem } from './client-problems.ts';
import { type Connection, checkSecret, type Fault, type OpenConnection } from './protocol.ts';
import { RaftClient } from './raft-client.ts';
import { socketConnection } from './socket-connection.ts';

export interface ConnectOptions {
  /** The client ports of some members, or a load balancer, as 'host:port'. The client learns the others. */
  readonly endpoints: readonly string[];
  /** One of the `secrets` of the client ports. Outside loopback, it needs `tls`. Default: none. */
  readonly secret?: string | undefined;
  /**
   * Connects with TLS: with the `tls.secret` of the client ports, or with certificates. `trustedCaFile`
   * verifies the members, by default with the public CAs. `certFile` and `keyFile` are needed only if the
   * members require client certificates. Default: no TLS.
   */
  readonly tls?: SecretTls | Partial<TlsFiles> | SelfSignedTls | undefined;
  /**
   * Lets `secret` cross the network in the clear. With `tls.secret`, a member that refuses TLS is then dialled
   * without. Default: false.
   */
  readonly trustNetwork?: boolean | undefined;
  /** The name of this client in `locks.query()`; 1 to 1,024 bytes. Default: the host name and process id. */
  readonly id?: string | undefined;
  /** How long a call waits for a member that has a leader, in milliseconds. Default: 5,000. */
  readonly requestTimeoutMs?: number | undefined;
  /**
   * Called once for each misconfigured endpoint, and once if the client has reached no leader for five
   * seconds. The client keeps trying. Default: a warning on stderr.
   */
  readonly onProblem?: ((problem: ClientProblem) => void) | undefined;
}

export interface DiallerOptions
  extends Pick<ConnectOptions, 'endpoints' | 'secret' | 'tls' | 'trustNetwork'> {
  /** Like `trustNetwork`, but only for loopback addresses. Default: false. */
  readonly trustLoopback?: boolean;
}

const connectOptions: TypesOf<ConnectOptions> = {
  endpoints: 'any',
  secret: 'any',
  tls: { options: tlsOptions },
  trustNetwork: 'flag',
  id: 'text',
  requestTimeoutMs: { least: 1, most: MAX_TIMER_MS / 2, whole: false },
  onProblem: 'function',
};

const LOOKUP_TIMEOUT_MS = 2000;

/**
 * Returns a client at once, and connects in the background: calls wait for the connection. Throws
 * InvalidOptionsError if an option is invalid. See docs/library/clients.md.
 */
export function connect(options: ConnectOptions): RaftClient {
  warnOfFailedAssertions();
  return connectIn(systemClientEnvironment, options, warnOfClientProblem);
}

export function connectIn(
  environment: ClientEnvironment,
  options: ConnectOptions,
  defaultOnProblem?: ConnectOptions['onProblem'],
): RaftClient {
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
  const onProblem = guardedCallback('onProblem', options.onProblem ?? defaultOnProblem);
  return new RaftClient({
    ...system,
    id,
    ...diallersOf(network, options),
    secret,
    requestTimeoutMs,
    onProblem,
  });
}

/** How to dial each endpoint, and an address that a member has named. Throws InvalidOptionsError. */
export function diallersOf(network: Network, options: DiallerOptions) {
  const { secret, trustNetwork = false, trustLoopback = false } = options;
  const tls = credentialsOf(options.tls ?? null, trustNetwork);
  const localTls = trustLoopback ? credentialsOf(options.tls ?? null, true) : tls;
  const open = (address: PeerAddress) =>
    dialler(network, address, isThisMachine(address.host) ? localTls : tls);
  const exposesSecret = ({ host }: PeerAddress) =>
    secret !== undefined && !tls?.checksServers && !trustNetwork && !isThisMachine(host);
  const endpoints = new Map(
    endpointsIn(options).map((endpoint) => {
      const address = addressOf('a member', endpoint);
      if (exposesSecret(address)) throw exposedSecret(address);
      return [endpoint, open(address)];
    }),
  );
  const isLocal = options.endpoints.some((endpoint) => isThisMachine(addressOf('a member', endpoint).host));
  // A learned address is verified like an endpoint: the member's certificate must be valid for its host.
  const learned = (text: string) => {
    const address = addressIn(text);
    if (address === undefined) return undefined;
    if (exposesSecret(address)) return withholdSecret;
    // The loopback address of a remote member would lead to some other program on this machine.
    return isLocal || !isThisMachine(address.host) ? open(address) : undefined;
  };
  return { endpoints, dialler: learned };
}

const SECRET_WITHHELD =
  'the secret would cross the network in the clear, so use tls, or on a private network set ' +
  'trustNetwork: true (--trust-network for raftchart admin)';

/** Fails without dialling, so that an error which lists the members says why this one is not used. */
const withholdSecret: OpenConnection = (events) => {
  queueMicrotask(() => events.onClose(SECRET_WITHHELD));
  return { write: () => {}, setPaused: () => {}, close: () => {} };
};

const exposedSecret = (address: PeerAddress) =>
  invalidArgument(
    `Cannot send the secret to ${hostAndPort(address)} without TLS that verifies the member: whoever has that ` +
      'address, or reads the network, would get it. Use tls: { secret } or certificates, on the client ports too. ' +
      'If the network is private, set trustNetwork: true, or --trust-network for raftchart admin.',
  );

function endpointsIn({ endpoints }: DiallerOptions): readonly string[] {
  const isList = Array.isArray(endpoints) && endpoints.every((endpoint) => typeof endpoint === 'string');
  if (isList && endpoints.length > 0) return endpoints;
  throw invalidArgument(
    `Cannot connect to ${formatValue(endpoints)}: endpoints must list the client port of at least one ` +
      "member. Write it as ['10.0.0.1:2400', '10.0.0.2:2400', '10.0.0.3:2400'].",
  );
}

function credentialsOf(
  tls: NonNullable<ConnectOptions['tls']> | null,
  trustNetwork: boolean,
): DialCredentials | null {
  if (tls === null) return null;
  if (hasSecret(tls)) return new TlsCredentials(tls, () => {}, { trustNetwork });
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
    secrets: null,
    get certificates() {
      return authority();
    },
    contextFor: ({ ca }) => ({ ca, minVersion, maxVersion, ciphers, secureOptions: ONE_HANDSHAKE }),
    check: () => null,
    checksServers: true,
  };
}

const CLOSED =
  'it has closed the connection, because it has stopped, has too many clients, or is not a client port';

function dialler(network: Network, address: PeerAddress, tls: DialCredentials | null): OpenConnection {
  let connections = 0;
  return (events) => {
    // A name with several addresses, such as that of a Kubernetes service, leads to each of them in turn.
    const options = {
      network,
      tls,
      timeoutMs: LOOKUP_TIMEOUT_MS,
      failures: connections++,
      onConnecting: () => {},
    };
    let mayRetry = true;
    const onConnected = () => {
      mayRetry = false;
      events.onOpen();
    };
    const open = (attempt: number): Connection => {
      const socket = dial(address, { ...options, attempt, onConnected });
      const onClose = (reason: string, isDenied?: boolean, fault?: Fault) => {
        if (mayRetry && socket.errored && tls?.secrets?.mayRetry(attempt, socket.errored))
          current = open(attempt + 1);
        else events.onClose(reason, isDenied, fault);
      };
      return socketConnection(socket, { ...events, onClose }, CLOSED, tls?.secrets);
    };
    let current = open(0);
    return {
      write: (bytes, onWritten) => current.write(bytes, onWritten),
      setPaused: (isPaused) => current.setPaused(isPaused),
      close: () => {
        mayRetry = false;
        current.close();
      },
    };
  };
}
