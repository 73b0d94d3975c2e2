/** Validates the argument of a command or query, and runs its function on a draft of the state. */

import { utf8Length } from '../../../generated/messages/utf8.ts';
import { type ArgumentIssue, CommandRefusedError, type RefusalDetails } from '../../base/errors.ts';
import { formatThrown } from '../../base/format-value.ts';
import { strictJson, throwUnlessPlain } from '../../base/json-values.ts';
import { isError } from '../../base/value-kinds.ts';
import { visibleLines } from '../../base/visible-text.ts';
import type {
  CallContext,
  SchemaIssue,
  StandardSchema,
  Validation,
} from '../../calls/machines/machine-signatures.ts';
import { decodePlain, encodePlain, parsePlain } from '../../calls/machines/plain-json.ts';
import { ignoreRejection } from '../../raft/effects/machine-result.ts';
import type { ByteString } from '../../store/byte-string.ts';
import { DraftMap, type StateDraft } from './state-draft.ts';

/** One command or query of a machine. */
export interface Handler {
  readonly machine: string;
  /** As in 'inventory.reserve'. */
  readonly fullName: string;
  readonly kind: 'command' | 'query';
  /** The maps of the machine, each with the prefix of its keys. */
  readonly maps: readonly { readonly name: string; readonly prefix: ByteString }[];
  readonly since: number;
  readonly schema: StandardSchema | undefined;
  readonly run: (state: object, argument: unknown, context: CallContext) => unknown;
}

/** These limits decide whether a logged call takes effect when it is replayed, so do not change them. */
const MAX_RESULT_BYTES = 1024 * 1024;
const MAX_WRITTEN_BYTES = 16 * 1024 * 1024;
/** Sessions keep refusals in memory, so their size must not depend on the argument. */
const MAX_REASON_LENGTH = 1000;
const MAX_ISSUES = 20;
const MAX_FIELDS = 64;
const MAX_FIELD_BYTES = 4096;

/** The argument and the result are JSON. Throws CommandRefusedError; the draft must then be discarded. */
export function runHandler(
  handler: Handler,
  draft: StateDraft,
  argument: string,
  context: CallContext,
): string {
  const { fullName, maps, since, run } = handler;
  const state = maps.map(({ name, prefix }) => [name, new DraftMap(draft, name, prefix)]);
  try {
    if (since > context.version)
      throw new InvalidCall(`It needs machineVersion ${since}, and the cluster uses ${context.version}.`);
    const returned = run(Object.fromEntries(state), parsePlain(argument), context);
    if (isPromise(returned)) {
      ignoreRejection(returned);
      throw new TypeError('It has returned a promise. Commands and queries must be synchronous.');
    }
    draft.readValues?.throwIfChanged();
    const result = strictJson(returned, 'The result');
    // A code unit has at most three bytes, so most results need not be measured.
    if (3 * result.length > MAX_RESULT_BYTES)
      checkSize('The result has', utf8Length(result), MAX_RESULT_BYTES);
    let writtenBytes = 0;
    for (const [key, value] of draft.changes) writtenBytes += key.length + (value?.length ?? 0);
    checkSize('The changes have', writtenBytes, MAX_WRITTEN_BYTES);
    return result;
  } catch (cause) {
    throw refusalFor(fullName, cause, 'refused');
  } finally {
    draft.access = 'ended';
  }
}

/**
 * Returns the encoded output of the handler's schema, or a promise if the schema is asynchronous. Throws or
 * rejects with CommandRefusedError.
 */
export function validArgument(handler: Handler, argument: Uint8Array): Uint8Array | Promise<Uint8Array> {
  const { fullName, schema } = handler;
  const refuse = (cause: unknown): never => {
    throw refusalFor(fullName, cause, 'invalid');
  };
  const encodeOutput = (validation: Validation<unknown>) => {
    if (validation.issues === undefined) return encodePlain(validation.value, 'The argument');
    const issues = validation.issues.slice(0, MAX_ISSUES).map(plainIssue);
    const list = issues.map(({ path, message }) => `${['argument', ...path].join('.')}: ${message}`);
    throw new InvalidCall(list.join('; '), issues);
  };
  try {
    const value = decodePlain(argument);
    if (schema === undefined) {
      // A client's JSON may be too deep, or have a number that overflows.
      throwUnlessPlain(value, 'The argument');
      return argument;
    }
    const validation = schema['~standard'].validate(value);
    return isPromise(validation) ? validation.then(encodeOutput).catch(refuse) : encodeOutput(validation);
  } catch (cause) {
    return refuse(cause);
  }
}

export function isPromise(value: unknown): value is Promise<unknown> {
  return typeof Object(value).then === 'function';
}

class InvalidCall extends Error {
  readonly issues: readonly ArgumentIssue[] | undefined;

  constructor(message: string, issues?: readonly ArgumentIssue[]) {
    super(message);
    this.issues = issues;
  }
}

function plainIssue({ message, path = [] }: SchemaIssue): ArgumentIssue {
  const keys = Array.from(path, (segment) => (typeof segment === 'object' ? segment.key : segment));
  return {
    message: shortened(message),
    path: keys.map((key) => (typeof key === 'number' ? key : shortened(key))),
  };
}

const shortened = (text: unknown) => String(text).slice(0, MAX_REASON_LENGTH);

/** `kind` is what an error counts as if it was thrown on purpose. */
function refusalFor(fullName: string, cause: unknown, kind: 'invalid' | 'refused'): CommandRefusedError {
  return new CommandRefusedError(fullName, detailsOf(cause, kind), cause);
}

/** Never throws, even if a getter of the thrown value does: that would stop the server. */
function detailsOf(thrown: unknown, kind: 'invalid' | 'refused'): RefusalDetails {
  try {
    const { code }: { readonly code?: unknown } = Object(thrown);
    const text = isError(thrown)
      ? thrown.message
      : typeof thrown === 'string'
        ? thrown
        : formatThrown(thrown);
    const details = { reason: shortened(text), code: typeof code === 'string' ? shortened(code) : undefined };
    if (thrown instanceof InvalidCall) return { ...details, kind: 'invalid', issues: thrown.issues };
    return isBug(thrown) ? { ...details, kind: 'bug' } : { ...details, kind, fields: fieldsOf(thrown) };
  } catch {
    // A getter or a proxy of the application has thrown.
    return { kind: 'bug', reason: 'It has thrown a value that cannot be read.' };
  }
}

/** Copies the own properties that are JSON and fit. The stack must not reach the log or the caller. */
function fieldsOf(thrown: unknown): RefusalDetails['fields'] {
  const names = typeof thrown === 'object' && thrown !== null ? Object.keys(thrown) : [];
  const fields: [string, unknown][] = [];
  let bytes = 0;
  for (const name of names.slice(0, MAX_FIELDS)) {
    if (name === 'stack' || name === 'message') continue;
    try {
      const value = decodePlain(encodePlain(Reflect.get(Object(thrown), name), name));
      // As deep as in the refusal, whose encoding must not fail.
      const { length } = encodePlain([{ [name]: value }], name);
      if (value === undefined || bytes + length > MAX_FIELD_BYTES) continue;
      bytes += length;
      fields.push([name, value]);
    } catch {
      // It is not JSON, or its getter has thrown.
    }
  }
  return fields.length > 0 ? Object.fromEntries(fields) : undefined;
}

/** The errors that the language and `node:assert` throw. Any other class counts as a deliberate refusal. */
const BUG_CLASSES = /^(Type|Reference|Range|Syntax|URI|Assertion)Error$/;

/** The maps of the state throw InvalidOptionsError for a wrong key, option or argument. */
const isBug = (thrown: unknown): thrown is Error =>
  isError(thrown) && (BUG_CLASSES.test(thrown.constructor.name) || thrown.name === 'InvalidOptionsError');

/** The frames of the stack, if the thrown value indicates a bug. Never throws, like `detailsOf`. */
export function stackOfBug(thrown: unknown): string | undefined {
  try {
    if (!isBug(thrown)) return undefined;
    // The message may quote stored text that looks like a frame.
    const frames = thrown.stack?.replace(thrown.message, '').match(/^ +at .*/gm) ?? [];
    return visibleLines(frames.join('\n'));
  } catch {
    return undefined;
  }
}

function checkSize(subject: string, bytes: number, limit: number): void {
  if (bytes > limit)
    throw new RangeError(
      `${subject} ${bytes} bytes, and the limit is ${limit}. Work in pages, with entries({ limit }).`,
    );
}
