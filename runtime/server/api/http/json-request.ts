/** Parses requests of the JSON gateway. Unknown enum names and invalid base64 are rejected, not ignored. */
import { setImmediate as turn } from 'node:timers/promises';
import {
  type DescField,
  type DescMessage,
  fromJsonString,
  type MessageShape,
  ScalarType,
} from '@bufbuild/protobuf';
import { Code, ConnectError } from '@connectrpc/connect';
import { isBytes, messageOf } from '../../../base/value-kinds.ts';
import { etcdError } from '../etcd/etcd-errors.ts';
import { BASE64, decodeBase64, isComplete, placeholderIndex, takeLongStrings } from './long-strings.ts';
import { DEEPEST_MESSAGE } from './rpc/field-limits.ts';

/** Matches the errors of the protobuf library about base64. */
const BASE64_ERROR = /invalid base64 string$|expected Uint8Array/;
const BASE64_HINT = 'Keys and values are written in base64: "aGVsbG8=" is hello.';

/** Smaller bodies are parsed synchronously. */
const SMALL_CHARACTERS = 64 * 1024;

/** Like {@link requestOf}, but yields to the event loop while it parses a large body. */
export async function readRequest<Request extends DescMessage>(
  schema: Request,
  body: string,
  scale = 1,
): Promise<MessageShape<Request>> {
  if (body.length <= SMALL_CHARACTERS) return requestOf(schema, body);
  const { text, taken } = await inTurns(takeLongStrings(body, scale));
  const message = requestOf(schema, text);
  const values: (Uint8Array | undefined)[] = [];
  for (const each of taken) values.push(await inTurns(decodeBase64(each)));
  if (values.length > 0) restoreStrings(message, schema.typeName, { taken, values });
  return message;
}

async function inTurns<Result>(steps: Generator<void, Result>): Promise<Result> {
  for (;;) {
    const { done, value } = steps.next();
    if (done === true) return value;
    await turn();
  }
}

interface LongStrings {
  /** Escaped as in the JSON text. */
  readonly taken: readonly string[];
  /** Decoded from base64; undefined for other text. */
  readonly values: readonly (Uint8Array | undefined)[];
}

/** Replaces the placeholders in a message, and in nested messages, by their values. */
function restoreStrings(holder: object, typeName: string, strings: LongStrings): void {
  for (const [name, field] of Object.entries(holder)) {
    if (isBytes(field)) {
      const index = placeholderIndex(field);
      if (index !== undefined)
        Object.assign(holder, { [name]: strings.values[index] ?? fail(holder, name, typeName) });
    } else if (typeof field === 'string') {
      const index = placeholderIndex(Buffer.from(field, 'base64'));
      if (index !== undefined) Object.assign(holder, { [name]: unescapeText(strings.taken[index]) });
    } else if (typeof field === 'object' && field !== null) {
      restoreStrings(field, '$typeName' in field ? `${field.$typeName}` : typeName, strings);
    }
  }
}

function unescapeText(escaped = ''): string {
  try {
    return JSON.parse(`"${escaped}"`);
  } catch (cause) {
    throw invalidArgument(cause);
  }
}

/**
 * Throws the error for a field with invalid base64. A oneof field is wrapped in an object whose `case` holds
 * the field's name.
 */
function fail(holder: object, localName: string, typeName: string): never {
  throw notBase64(typeName, 'case' in holder ? `${holder.case}` : localName);
}

function notBase64(typeName: string, localName: string): ConnectError {
  const name = localName.replace(/[A-Z]/g, (letter) => `_${letter.toLowerCase()}`);
  return invalidArgument(
    new Error(`cannot decode field ${typeName}.${name} from JSON: invalid base64 string`),
  );
}

/** As in grpc-gateway, an empty body means `{}`, and unknown fields are ignored. */
export function requestOf<Request extends DescMessage>(schema: Request, body: string): MessageShape<Request> {
  const json = body.trim() === '' ? '{}' : withExactIntegers(body);
  try {
    const message = fromJsonString(schema, json, {
      ignoreUnknownFields: true,
      recursionLimit: DEEPEST_MESSAGE,
    });
    checkFieldNames(schema, JSON.parse(json));
    return message;
  } catch (cause) {
    throw invalidArgument(cause);
  }
}

/**
 * A string, even an unterminated one, or a whole numeral. A match never fails after its first character:
 * trying again from each later one would take quadratic time.
 */
const STRING_OR_NUMBER = /"(?:[^"\\]|\\.)*"?|-?\d[\d.eE+-]*/g;
/** An integer that may be too large for a JavaScript number. */
const LARGE_INTEGER = /^-?\d{16,}$/;

/**
 * Writes large integers as strings, which the protobuf library reads exactly. Clients in other languages send
 * ids as numbers.
 */
function withExactIntegers(json: string): string {
  if (!/\d{16}/.test(json)) return json;
  return json.replace(STRING_OR_NUMBER, (token) => (LARGE_INTEGER.test(token) ? `"${token}"` : token));
}

function invalidArgument(cause: unknown): ConnectError {
  const reason = messageOf(cause);
  // Only transactions can be nested.
  if (reason.includes('maximum recursion depth')) return etcdError('tooManyOperations');
  const text = BASE64_ERROR.test(reason) ? `${reason}. ${BASE64_HINT}` : reason;
  return new ConnectError(text, Code.InvalidArgument, undefined, undefined, cause);
}

/**
 * The protobuf library ignores unknown enum names and invalid base64 characters, which would silently change
 * a comparison or a key.
 */
function checkFieldNames(schema: DescMessage, json: Readonly<Record<string, unknown>>): void {
  for (const field of schema.fields) {
    const value = json[field.jsonName] ?? json[field.name];
    if (value === undefined || value === null) continue;
    for (const each of Array.isArray(value) ? value : [value]) checkNestedFieldNames(field, each);
  }
}

function checkNestedFieldNames(field: DescField, value: unknown): void {
  if (field.message !== undefined) {
    checkFieldNames(field.message, value as Readonly<Record<string, unknown>>);
  } else if (typeof value !== 'string') {
    return;
  } else if (field.enum !== undefined) {
    const names = field.enum.values.map(({ name }) => name);
    if (!names.includes(value)) throw misspelt(field, `"${value}" is none of ${names.join(', ')}`);
  } else if (field.scalar === ScalarType.BYTES && !isBase64(value)) {
    throw misspelt(field, 'invalid base64 string');
  }
}

const misspelt = ({ parent, name }: DescField, reason: string) =>
  new Error(`cannot decode field ${parent?.typeName}.${name} from JSON: ${reason}`);

/** Accepts standard and URL-safe base64, and skips line breaks as Go's decoder does. */
function isBase64(text: string): boolean {
  const digits = text.replace(/[\r\n]/g, '');
  return BASE64.test(digits) && isComplete(digits);
}
