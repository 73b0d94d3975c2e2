/** The HTTP client of all commands that talk to a cluster: TLS, authentication, and their errors. */

import { type RequestOptions, request } from 'node:https';
import { Readable } from 'node:stream';
import { codeOf, isError, messageOf } from '../../../base/value-kinds.ts';
import { visibleText } from '../../../base/visible-text.ts';
import { fromJson } from '../../../node/base/json.ts';
import { reloadingAuthority } from '../../../node/tls/certificate-files.ts';
import { TlsCredentials } from '../../../node/tls/credentials.ts';
import { connectTrusting } from '../../../node/tls/same-name-authorities.ts';
import { serverNameOf } from '../../../node/tls/server-name.ts';
import { ONE_HANDSHAKE } from '../../../node/tls/tls-options.ts';
import { CERTIFICATE_USER_HEADER } from '../../api/http/certificate-user.ts';
import { CommandLineError, say } from '../command-errors.ts';
import type { ClientSettings, ClientTls, User } from './client-settings.ts';

export interface Call {
  /** Sent as JSON by POST. Default: the request is a GET. */
  readonly body?: unknown;
  readonly signal: AbortSignal;
}

/** An error response from a server. */
export class ServerRefusalError extends CommandLineError {
  readonly status: number;

  constructor(message: string, status: number) {
    super(message);
    this.status = status;
  }
}

/** Matches errors after which the request was not executed, and may succeed with a new auth token. */
const needsToken = /invalid auth token|user name is empty|revision of auth store is old/;

export class ClusterClient {
  /** True if it has a user or a client certificate. */
  readonly hasCredentials: boolean;
  readonly #user: User | null;
  readonly #tls: () => RequestOptions;
  /**
   * The auth token for each endpoint, or null if authentication was disabled there. Each endpoint has its
   * own, so that an unresponsive server does not delay requests to the others.
   */
  readonly #tokens = new Map<string, string | null>();

  /** Throws InvalidOptionsError if a certificate file cannot be used. */
  constructor({ user = null, tls = null }: Partial<Pick<ClientSettings, 'user' | 'tls'>> = {}) {
    this.hasCredentials = user !== null || tls?.own != null;
    this.#user = user;
    this.#tls = tls === null ? () => ({}) : tlsOptionsOf(tls);
  }

  /** Like `request`, and parses the response. Rejects with SyntaxError if it is not JSON. */
  async json(endpoint: string, path: string, call: Call): Promise<unknown> {
    return await (await this.request(endpoint, path, call)).json();
  }

  /**
   * Sends an authenticated request, and reauthenticates if the token is no longer valid. Rejects with
   * ServerRefusalError on an error response; describe other errors with {@link reasonOf}.
   */
  async request(endpoint: string, path: string, call: Call): Promise<Response> {
    const known = this.#tokens.get(endpoint);
    if (known !== undefined) {
      try {
        return await this.#checked(endpoint, path, call, known);
      } catch (thrown) {
        if (!needsToken.test(messageOf(thrown))) throw thrown;
        this.#tokens.delete(endpoint);
      }
    }
    return await this.#checked(endpoint, path, call, await this.#authenticate(endpoint, call.signal));
  }

  /** Like `fetch`, with the TLS settings. For endpoints that need no authentication. */
  send(url: string, { body, signal }: Call, token: string | null = null): Promise<Response> {
    const headers: Record<string, string> = token === null ? {} : { authorization: token };
    if (this.#user === null) headers[CERTIFICATE_USER_HEADER] = 'true';
    const text = body === undefined ? null : JSON.stringify(body);
    const options = { method: text === null ? 'GET' : 'POST', headers, signal };
    if (!url.startsWith('https:')) return fetch(url, { ...options, body: text });
    // Node's `fetch` takes no certificates.
    return new Promise((resolve, reject) => {
      const servername = serverNameOf(new URL(url).hostname);
      const sent = request(url, { ...this.#tls(), ...options, servername }, (response) => {
        const content = Readable.toWeb(response);
        const { statusCode: status = 500 } = response;
        // The Response constructor throws for a status that cannot have a body. The promise turns that into a
        // rejection.
        resolve(Promise.resolve().then(() => new Response(content, { status })));
      });
      sent.on('error', (cause) => reject(signal.aborted ? signal.reason : cause));
      sent.end(text ?? '');
    });
  }

  /** Returns null if no user is configured or authentication is disabled. */
  async #authenticate(endpoint: string, signal: AbortSignal): Promise<string | null> {
    if (this.#user === null) return null;
    const call = { body: this.#user, signal };
    const token = await this.#checked(endpoint, '/v3/auth/authenticate', call, null).then(
      async (response) => String(Object(await response.json()).token),
      (thrown: unknown) => {
        if (messageOf(thrown).includes('authentication is not enabled')) return null;
        throw thrown;
      },
    );
    this.#tokens.set(endpoint, token);
    return token;
  }

  async #checked(endpoint: string, path: string, call: Call, token: string | null): Promise<Response> {
    const response = await this.send(endpoint + path, call, token);
    if (response.ok) return response;
    const { status } = response;
    const reason = errorIn(await response.text()) ?? `status ${status} for ${path}`;
    throw new ServerRefusalError(visibleText(reason + this.#advice(reason)), status);
  }

  #advice(reason: string): string {
    const name = this.#user === null ? 'the user of the certificate' : `the user ${this.#user.name}`;
    if (reason.includes('user name is empty')) return '; the cluster has users: give --user or ETCDCTL_USER';
    if (reason.includes('permission denied')) return `; grant ${name} the role root, or give another --user`;
    if (!reason.includes('authentication failed')) return '';
    const verb = this.#user?.password === '' ? 'give' : 'check';
    return `; ${verb} the password of ${name} (--password or ETCDCTL_PASSWORD)`;
  }
}

/** The CA and the client certificate are read again when their files change. */
function tlsOptionsOf({ trustedCaFile, own, skipsVerification }: ClientTls): () => RequestOptions {
  const verification = skipsVerification ? { rejectUnauthorized: false } : {};
  const credentials = own && new TlsCredentials({ ...own, trustedCaFile }, say);
  const current = credentials ? () => credentials.certificates : reloadingAuthority(trustedCaFile, say);
  return () => {
    const trusted = current();
    // Node's agent reuses connections, but leaves their verification to OpenSSL.
    const createConnection = trusted.sameNameCas && ((options: object) => connectTrusting(trusted, options));
    return { ...trusted, ...verification, createConnection, secureOptions: ONE_HANDSHAKE, defaultPort: 443 };
  };
}

function errorIn(text: string): string | undefined {
  if (text.startsWith('This port requires TLS')) return 'it requires TLS: write https:// in --endpoints';
  const { message, error } = Object(fromJson(text));
  return [message, error].find((field) => typeof field === 'string');
}

/** Descriptions of Node's error codes. */
const reasons: readonly (readonly [code: RegExp, reason: string])[] = [
  [/ECONNREFUSED/, 'connection refused'],
  [/ECONNRESET|UND_ERR_SOCKET/, 'connection lost'],
  [/ENOTFOUND/, 'unknown host name'],
  [/EHOSTUNREACH/, 'host unreachable'],
  [/ENETUNREACH/, 'network unreachable'],
  [/SELF_SIGNED|UNABLE_TO|SIGNATURE_FAILURE/, 'its certificate is from an unknown authority: give --cacert'],
  [/CERTIFICATE_REQUIRED/, 'it requires a client certificate: give --cert and --key'],
  [/UNKNOWN_CA|BAD_CERTIFICATE/, 'it does not accept the certificate of --cert'],
  [/HANDSHAKE_FAILURE/, 'it refuses the TLS handshake: give --cert and --key, or check its cipher suites'],
  [/WRONG_VERSION_NUMBER/, 'it does not use TLS: write http:// in --endpoints'],
];

/** Why a request has failed, in a few words and without a full stop. */
export function reasonOf(thrown: unknown, timeoutMs?: number): string {
  if (!isError(thrown)) return String(thrown);
  if (thrown.name === 'TimeoutError' && timeoutMs !== undefined)
    return `no answer within ${timeoutMs / 1000} s`;
  if (['ZodError', 'SyntaxError'].includes(thrown.name)) return "no server with etcd's API";
  const cause = isError(thrown.cause) ? thrown.cause : thrown;
  const code = codeOf(cause);
  // If a request is waiting to be written, any TLS failure is EPROTO, and only the message names it.
  const name = code === 'EPROTO' ? cause.message.toUpperCase().replaceAll(' ', '_') : code;
  return reasons.find(([pattern]) => pattern.test(name))?.[1] ?? (cause.message || code);
}

/**
 * Returns the result of `ask` for the first endpoint that responds. Rejects with CommandLineError.
 *
 * @param action Completes the message "Cannot …".
 */
export async function tryEndpoints<Result>(
  action: string,
  { endpoints, timeoutMs }: { readonly endpoints: readonly string[]; readonly timeoutMs: number },
  ask: (endpoint: string, signal: AbortSignal) => Promise<Result>,
): Promise<Result> {
  const failures: string[] = [];
  for (const endpoint of endpoints) {
    try {
      return await ask(endpoint, AbortSignal.timeout(timeoutMs));
    } catch (cause) {
      if (!(cause instanceof ServerRefusalError) || cause.status === 503) {
        failures.push(`${endpoint} (${reasonOf(cause, timeoutMs)})`);
        continue;
      }
      throw new CommandLineError(`Cannot ${action}: ${cause.message.replace(/\.$/, '')}.`, { cause });
    }
  }
  throw new CommandLineError(
    `Cannot ${action}: no server answers at ${visibleText(failures.join(', '))}. Start the servers, or ` +
      'correct --endpoints: it takes their client URLs.',
  );
}
