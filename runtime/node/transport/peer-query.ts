/**
 * Queries outside the Raft protocol, for example for the member list. The sender, which need not be a member,
 * connects to the peer port, sends one frame and reads one, and may then send the next. The magic number
 * distinguishes a query from a hello.
 */

import type { Socket } from 'node:net';
import { ByteReader } from '../../../generated/messages/byte-reader.ts';
import { ByteWriter } from '../../../generated/messages/byte-writer.ts';
import { isError } from '../../base/value-kinds.ts';
import type { Clock, RunningTimer } from '../../raft/clock/clock.ts';
import { TransportFailedError } from '../../raft/transport/transport.ts';
import { FrameAssembler } from '../base/frame-assembler.ts';
import type { Network } from '../system/environment.ts';
import type { TlsCredentials } from '../tls/credentials.ts';
import { dial, dialFailure } from './dial.ts';
import { hostAndPort } from './endpoint.ts';
import { ANONYMOUS, decodeReply, encodeHello, UNDISCLOSED } from './handshake.ts';
import type { PeerAddress } from './tcp-transport-options.ts';

/** 'RCHQ', read as a little-endian number. */
const MAGIC = 0x5148_4352;
/** The version byte selects the handler: the application (`program`), or the transport itself. */
const QUERY_VERSIONS = { program: 1, transport: 2 } as const;
export type QueryKind = keyof typeof QUERY_VERSIONS;
/** Added to the version byte if the id of the sender's history follows that of its cluster. */
const WITH_HISTORY_ID = 2;
export const MAX_QUERY_BYTES = 16 * 1024;
const MAX_RESPONSE_BYTES = 1024 * 1024;
const MAX_NAME_BYTES = 256;

/** The order defines their codes on the wire. */
const RESULTS = [
  'answered',
  'wrongVersion',
  'wrongCluster',
  'noHandler',
  'failed',
  'tlsRequired',
  'untrustedCertificate',
  'otherHistory',
] as const;

type Rejection = Exclude<(typeof RESULTS)[number], 'answered'>;

const REJECTION_MESSAGES: Readonly<Record<Rejection, string>> = {
  wrongVersion: 'it uses another version of the protocol. Run the same version on all servers',
  wrongCluster: 'it belongs to another cluster. Correct the cluster token, or the address',
  otherHistory: 'it has the data of another history. Correct the address',
  noHandler: 'it does not handle queries. Try another server',
  failed: 'it failed to handle the query. Check its log',
  tlsRequired: 'it requires TLS. Give this server a certificate, or the same TLS secret as the others',
  untrustedCertificate: 'it does not trust the certificate of this server. Use the same CA for all servers',
};

const NOT_RAFTCHART = 'the process there is not a raftchart server';

/** The cause of a TransportFailedError if the other server has refused the query. */
export class QueryRefusedError extends Error {
  override readonly name = 'QueryRefusedError';
  readonly refusal: Rejection;

  constructor(rejection: Rejection) {
    super(REJECTION_MESSAGES[rejection]);
    this.refusal = rejection;
  }
}

/** For an error of `sendPeerQuery`: the peer's reason, or undefined if it did not respond. */
export function rejectionOf(thrown: unknown): Rejection | undefined {
  const cause = isError(thrown) ? thrown.cause : undefined;
  return cause instanceof QueryRefusedError ? cause.refusal : undefined;
}

/** True if the content of a frame begins like a query. */
export function isPeerQuery(bytes: Uint8Array, start: number, end: number): boolean {
  const reader = new ByteReader();
  reader.open(bytes, start, end);
  return reader.u32('magic') === MAGIC && reader.refusal === null;
}

export type QueryHandler = (query: Uint8Array) => Promise<Uint8Array>;

/** Returns the response frame for the query in `frame`. Never rejects. */
export async function servePeerQuery(
  frame: Readonly<Frame>,
  clusterId: string,
  handlers: Readonly<Record<QueryKind, QueryHandler | null>>,
  historyId?: string,
): Promise<Uint8Array> {
  const decoded = decodeQueryFrame(frame, clusterId, historyId);
  if (typeof decoded === 'string') return encodeResponse(decoded, nothing);
  const handler = handlers[decoded.kind];
  if (handler === null) return encodeResponse('noHandler', nothing);
  try {
    const response = encodeResponse('answered', await handler(decoded.query));
    // The sender would take a larger frame as a sign that this is not a raftchart server.
    return response.length <= MAX_RESPONSE_BYTES ? response : encodeResponse('failed', nothing);
  } catch {
    // The handler may be the application's, and throw anything. The sender reports the failure.
    return encodeResponse('failed', nothing);
  }
}

/** Asks the transport whether it has a TLS secret. The response is one byte: 1 or 0. */
export const SECRET_QUERY = Buffer.from('{"ask":"hasSecret"}');

/** False if the response frame rejects its query. */
export const isAnswered = (response: Uint8Array) => response[4] === RESULTS.indexOf('answered');

/** Returns the response frame that rejects a query for a TLS-level reason. */
export const rejectPeerQuery = (rejection: 'tlsRequired' | 'untrustedCertificate') =>
  encodeResponse(rejection, nothing);

export interface PeerQueryOptions {
  readonly environment: { readonly clock: Clock; readonly network: Network };
  readonly address: PeerAddress;
  readonly clusterId: string;
  /** A server of another history refuses the query. Default: any history may respond. */
  readonly historyId?: string | undefined;
  /** The response timeout. The preceding name lookup has a separate timeout of the same length. */
  readonly timeoutMs: number;
  /** Default: the servers of the cluster use no TLS. */
  readonly tls?: TlsCredentials | null;
  /** Default: `program`, which the peer's `onPeerQuery` handles. */
  readonly kind?: QueryKind;
}

/**
 * Sends a query to the server at the address, on a connection of its own. Rejects with TransportFailedError,
 * which gives the reason; its cause is a QueryRefusedError if the server has refused the query.
 */
export function sendPeerQuery(query: Uint8Array, options: PeerQueryOptions): Promise<Uint8Array> {
  const connection = new QueryConnection(options);
  return connection.send(query, options).finally(() => connection.close());
}

type Destination = Pick<PeerQueryOptions, 'environment' | 'address' | 'tls'>;

/**
 * Asks a `raftchart serve` for its cluster id. It tells that only while it awaits a new member at `ownAddress`;
 * otherwise the result is null. The request is a hello, because a query needs the cluster id. Rejects with
 * TransportFailedError.
 */
export async function clusterIdAt(
  ownAddress: string,
  options: Destination & { readonly timeoutMs: number },
): Promise<string | null> {
  const names = { clusterId: ANONYMOUS, from: ANONYMOUS, to: ANONYMOUS };
  const hello = encodeHello({ ...names, asMember: false, address: ownAddress, initialVotersId: '' });
  const connection = new QueryConnection(options);
  const asking = connection.exchange(hello, options.timeoutMs, (...frame) => {
    const reply = decodeReply(...frame);
    return (typeof reply === 'object' ? reply.clusterId : null) ?? new Error(NOT_RAFTCHART);
  });
  const clusterId = await asking.finally(() => connection.close());
  return clusterId === UNDISCLOSED ? null : clusterId;
}

type Frame = [bytes: Uint8Array, start: number, end: number];

/**
 * Carries one query at a time, and is dialled for the first. Any failure closes it. So may the server, after
 * any response. Hence only a query that is safe to repeat should reuse one.
 */
export class QueryConnection {
  /** While this is false, the server has certainly received nothing. */
  hasSent = false;
  readonly #destination: Destination;
  #socket: Socket | undefined;
  #timer: RunningTimer | undefined;
  #pending: { onFrame(...frame: Frame): void; reject(error: Error): void } | undefined;
  #failure: TransportFailedError | undefined;

  constructor(destination: Destination) {
    this.#destination = destination;
  }

  /** Settles like `sendPeerQuery`. */
  send(query: Uint8Array, { clusterId, historyId, kind, timeoutMs }: PeerQueryOptions): Promise<Uint8Array> {
    const frame = encodeQueryFrame(clusterId, query, kind, historyId);
    if (frame.length > MAX_QUERY_BYTES) {
      const sizes = `the query has ${frame.length} bytes, and the limit is ${MAX_QUERY_BYTES}`;
      this.close(`${sizes}. Use shorter addresses`);
    }
    return this.exchange(frame, timeoutMs, decodeResponse);
  }

  /** Sends one frame, and decodes the first frame that comes back. */
  exchange<Response>(frame: Uint8Array, timeoutMs: number, decode: (...frame: Frame) => Response | Error) {
    return new Promise<Response>((resolve, reject) => {
      if (this.#failure !== undefined) return reject(this.#failure);
      const onFrame = (...received: Frame) => {
        const response = decode(...received);
        if (isError(response)) return this.close(response.message, response);
        this.#timer?.cancel();
        this.#pending = undefined;
        resolve(response);
      };
      this.#pending = { onFrame, reject };
      this.#write(frame, timeoutMs);
    });
  }

  /** A pending query rejects with the reason, and so does every later one. */
  close(reason = 'the connection was closed', cause?: unknown): void {
    const server = `the server at ${hostAndPort(this.#destination.address)}`;
    this.#failure ??= new TransportFailedError(`Cannot query ${server}: ${reason}.`, { cause });
    this.#timer?.cancel();
    this.#socket?.destroy();
    this.#pending?.reject(this.#failure);
  }

  /** `attempt` selects the TLS secret: see SharedSecrets. */
  #write(frame: Uint8Array, timeoutMs: number, attempt = 0): void {
    const { environment, address, tls = null } = this.#destination;
    const { clock, network } = environment;
    const onConnecting = () => {
      this.#timer = clock.startTimer(timeoutMs, () =>
        this.close(`it did not respond within ${timeoutMs} ms`),
      );
    };
    const onConnected = (socket: Socket) => {
      this.hasSent = true;
      socket.write(frame);
    };
    if (this.#socket === undefined) {
      this.#socket = dial(address, {
        network,
        timeoutMs,
        tls,
        attempt,
        failures: 0,
        onConnecting,
        onConnected,
      });
      this.#socket.on('error', (error) => {
        const mayRetry =
          !this.hasSent && this.#failure === undefined && tls?.secrets?.mayRetry(attempt, error);
        if (!mayRetry) return this.close(dialFailure(error, tls?.secrets), error);
        this.#timer?.cancel();
        this.#socket = undefined;
        this.#write(frame, timeoutMs, attempt + 1);
      });
      this.#readFrom(this.#socket);
    } else {
      onConnecting();
      onConnected(this.#socket);
    }
  }

  #readFrom(socket: Socket): void {
    const assembler = new FrameAssembler(MAX_RESPONSE_BYTES);
    socket.on('close', () => this.#socket === socket && this.close(NOT_RAFTCHART));
    socket.on('data', (chunk) => {
      const tooLarge = assembler.push(chunk, (...frame) => {
        if (this.#pending === undefined) this.close(NOT_RAFTCHART);
        else this.#pending.onFrame(...frame);
        return this.#failure === undefined;
      });
      if (tooLarge !== null) this.close(NOT_RAFTCHART);
    });
  }
}

const nothing = new Uint8Array(0);

export function encodeQueryFrame(
  clusterId: string,
  query: Uint8Array,
  kind: QueryKind = 'program',
  historyId?: string,
): Uint8Array {
  const writer = new ByteWriter(MAX_NAME_BYTES + query.length);
  writer.u32(0);
  writer.u32(MAGIC);
  writer.u8(QUERY_VERSIONS[kind] + (historyId === undefined ? 0 : WITH_HISTORY_ID));
  writer.text(clusterId);
  if (historyId !== undefined) writer.text(historyId);
  writer.blob(query);
  writer.setU32(0, writer.length - 4);
  return writer.bytes();
}

function decodeQueryFrame(
  [bytes, start, end]: readonly [Uint8Array, number, number],
  clusterId: string,
  historyId: string | undefined,
): { readonly kind: QueryKind; readonly query: Uint8Array } | Rejection {
  const reader = new ByteReader();
  reader.open(bytes, start, end);
  reader.u32('magic');
  const byte = reader.u8('version');
  const version = byte > WITH_HISTORY_ID ? byte - WITH_HISTORY_ID : byte;
  const kind = version === QUERY_VERSIONS.program ? 'program' : 'transport';
  if (version !== QUERY_VERSIONS[kind]) return 'wrongVersion';
  const cluster = reader.text('clusterId', 1, MAX_NAME_BYTES);
  const history = version === byte ? historyId : reader.text('historyId', 1, MAX_NAME_BYTES);
  const query = reader.blob('query', MAX_QUERY_BYTES);
  reader.expectEnd();
  if (reader.refusal !== null) return 'failed';
  if (cluster !== clusterId) return 'wrongCluster';
  return historyId === undefined || history === historyId ? { kind, query } : 'otherHistory';
}

function encodeResponse(result: (typeof RESULTS)[number], response: Uint8Array): Uint8Array {
  const writer = new ByteWriter(16 + response.length);
  writer.u32(0);
  writer.u8(RESULTS.indexOf(result));
  writer.blob(response);
  writer.setU32(0, writer.length - 4);
  return writer.bytes();
}

/** Returns the response, or an error that explains why there is none. */
function decodeResponse(bytes: Uint8Array, start: number, end: number): Uint8Array | Error {
  const reader = new ByteReader();
  reader.open(bytes, start, end);
  const result = RESULTS[reader.choice('result', RESULTS.length)] ?? 'failed';
  const response = reader.blob('answer', MAX_RESPONSE_BYTES);
  reader.expectEnd();
  if (reader.refusal !== null) return new Error(NOT_RAFTCHART);
  return result === 'answered' ? response : new QueryRefusedError(result);
}
