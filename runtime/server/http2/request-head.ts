/** Checks the header of a request, and converts it to the form that Node's HTTP servers use (RFC 9113 §8). */
import type { IncomingHttpHeaders } from 'node:http';
import { defined } from '../../base/assert.ts';
import type { HeaderField } from './hpack/header-field.ts';

/** The only field that usually differs between a client's calls. */
const DEADLINE = 'grpc-timeout';

/** The fields of a request without its deadline. Many requests share them. */
export interface CommonFields {
  readonly method: string;
  /** Empty for CONNECT. */
  readonly path: string;
  /** NaN without a `content-length`. */
  readonly contentBytes: number;
  readonly headers: IncomingHttpHeaders;
}

export class RequestHead {
  readonly common: CommonFields;
  /** The field `grpc-timeout`. */
  readonly timeout: string | undefined;

  constructor(common: CommonFields, timeout: string | undefined) {
    this.common = common;
    this.timeout = timeout;
  }

  get method(): string {
    return this.common.method;
  }

  /** Empty for CONNECT. */
  get path(): string {
    return this.common.path;
  }

  /** Repeated fields are joined. The names of pseudo-header fields begin with a colon. */
  get headers(): IncomingHttpHeaders {
    const { headers } = this.common;
    if (this.timeout === undefined) return headers;
    return Object.assign(Object.create(null), headers, { [DEADLINE]: this.timeout });
  }
}

const PSEUDO_FIELDS = new Set([':method', ':scheme', ':authority', ':path']);
/** These belong to HTTP/1.1 (§8.2.2). */
const CONNECTION_FIELDS = new Set([
  'connection',
  'keep-alive',
  'proxy-connection',
  'transfer-encoding',
  'upgrade',
]);
/** A client usually calls only a few methods at a time. */
const MAX_KNOWN = 4;
/** Larger headers are not cached, to limit the memory per connection. */
const MAX_KNOWN_BYTES = 2048;

/** A validated header. */
interface KnownHead {
  readonly fields: readonly HeaderField[];
  /** The index of the deadline field; −1 if there is none. */
  readonly deadlineAt: number;
  readonly common: CommonFields;
}

/**
 * Validates the request headers of one connection. Recent ones are cached, because clients repeat them and
 * validation would cost more than the rest of the frame.
 */
export class HeadReader {
  readonly #known: KnownHead[] = [];

  /** Returns undefined if the request is malformed. */
  read(fields: readonly HeaderField[]): RequestHead | undefined {
    for (const known of this.#known) {
      if (!areRepeated(fields, known)) continue;
      return new RequestHead(known.common, fields[known.deadlineAt]?.value);
    }
    const head = requestHeadOf(fields);
    if (head !== undefined) this.#remember(fields, head);
    return head;
  }

  #remember(fields: readonly HeaderField[], { common }: RequestHead): void {
    const deadlineAt = fields.findIndex(isDeadline);
    const hasOneDeadline = deadlineAt === fields.findLastIndex(isDeadline);
    const bytes = fields.reduce((sum, field) => sum + field.bytes, 0);
    if (!hasOneDeadline || bytes > MAX_KNOWN_BYTES) return;
    this.#known.unshift({ fields, deadlineAt, common });
    if (this.#known.length > MAX_KNOWN) this.#known.pop();
  }
}

const isDeadline = ({ name }: HeaderField): boolean => name === DEADLINE;

/** Whether the fields equal the cached ones, except for a valid deadline. */
function areRepeated(fields: readonly HeaderField[], { fields: known, deadlineAt }: KnownHead): boolean {
  if (fields.length !== known.length) return false;
  for (let at = 0; at < fields.length; at += 1) {
    const [field, other] = [defined(fields[at]), defined(known[at])];
    if (field === other) continue;
    if (field.name !== other.name) return false;
    if (at === deadlineAt ? !field.isValid : field.value !== other.value) return false;
  }
  return true;
}

function requestHeadOf(fields: readonly HeaderField[]): RequestHead | undefined {
  const joined = joinedFields(fields);
  if (joined === undefined) return undefined;
  const { ':method': method = '', ':scheme': scheme, ':path': path = '', [DEADLINE]: timeout } = joined;
  if (method === '') return undefined;
  // CONNECT names only an authority (§8.5).
  const isConnect = method === 'CONNECT';
  if (isConnect !== (scheme === undefined) || isConnect !== (path === '')) return undefined;
  const contentBytes = Number(joined['content-length'] ?? Number.NaN);
  delete joined[DEADLINE];
  return new RequestHead({ method, path, contentBytes, headers: joined }, timeout);
}

function joinedFields(fields: readonly HeaderField[]): Record<string, string> | undefined {
  const headers: Record<string, string> = Object.create(null);
  let hasRegularField = false;
  for (const { name, value, isValid } of fields) {
    if (!isValid) return undefined;
    const earlier = headers[name];
    if (name.startsWith(':')) {
      if (hasRegularField || earlier !== undefined || !PSEUDO_FIELDS.has(name)) return undefined;
    } else {
      hasRegularField = true;
      if (!isAllowed(name, value)) return undefined;
    }
    headers[name] = earlier === undefined ? value : `${earlier}${name === 'cookie' ? '; ' : ', '}${value}`;
  }
  return headers;
}

/** Trailers have no pseudo-header fields (§8.1). */
export function areValidTrailers(fields: readonly HeaderField[]): boolean {
  return fields.every(
    ({ name, isValid, value }) => isValid && !name.startsWith(':') && isAllowed(name, value),
  );
}

function isAllowed(name: string, value: string): boolean {
  return !CONNECTION_FIELDS.has(name) && (name !== 'te' || value.toLowerCase() === 'trailers');
}
