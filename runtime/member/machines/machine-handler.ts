/** Validates the argument of a command or query, and runs its function on a draft of the state. */

import { type ArgumentIssue, CommandRefusedError, type RefusalDetails } from '../../base/errors.ts';
import { formatThrown } from '../../base/format-value.ts';
import { isError } from '../../base/value-kinds.ts';
import { visibleLines } from '../../base/visible-text.ts';
import { ignoreRejection } from '../../raft/effects/machine-result.ts';
import { statePrefix } from '../store-keys.ts';
import { decodePlain, encodePlain } from './plain-json.ts';
import { DraftMap, type StateDraft } from './state-draft.ts';

export interface CallContext {
  /** The cluster's time, as Unix time in milliseconds. Never before that of an earlier command. */
  readonly nowMs: number;
  /** The `machineVersion` that is active in the cluster. */
  readonly version: number;
}

/** A schema from any library that implements https://standardschema.dev, such as zod. */
export interface StandardSchema<Input = unknown, Output = Input> {
  readonly '~standard': {
    readonly validate: (value: unknown) => Validation<Output> | Promise<Validation<Output>>;
    readonly types?: { readonly input: Input; readonly output: Output } | undefined;
  };
}

type Validation<Output> =
  | { readonly value: Output; readonly issues?: undefined }
  | { readonly issues: readonly SchemaIssue[] };

export interface SchemaIssue {
  readonly message: string;
  readonly path?: readonly (PropertyKey | { readonly key: PropertyKey })[] | undefined;
}

/** One command or query of a machine. */
export interface Handler {
  readonly machine: string;
  /** As in 'inventory.reserve'. */
  readonly fullName: string;
  readonly kind: 'command' | 'query';
  readonly maps: readonly string[];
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

/** Returns the encoded result. Throws CommandRefusedError; the draft must then be discarded. */
export function runHandler(
  handler: Handler,
  draft: StateDraft,
  argument: Uint8Array,
  context: CallContext,
): Uint8Array {
  const { machine, fullName, maps, since, run } = handler;
  const state = maps.map((name) => [name, new DraftMap(draft, name, statePrefix(machine, name))]);
  try {
    if (since > context.version)
      throw new Error(`It needs machineVersion ${since}, and the cluster uses ${context.version}.`);
    const returned = run(Object.fromEntries(state), decodePlain(argument), context);
    if (isPromise(returned)) {
      ignoreRejection(returned);
      throw new TypeError('It has returned a promise. Commands and queries must be synchronous.');
    }
    draft.readValues?.throwIfChanged();
    const result = encodePlain(returned, 'The result');
    checkSize('The result has', result.length, MAX_RESULT_BYTES);
    let writtenBytes = 0;
    for (const [key, value] of draft.changes) writtenBytes += key.length + (value?.length ?? 0);
    checkSize('The changes have', writtenBytes, MAX_WRITTEN_BYTES);
    return result;
  } catch (cause) {
    throw refusalFor(fullName, cause);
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
    throw refusalFor(fullName, cause);
  };
  const encodeOutput = (validation: Validation<unknown>) => {
    if (validation.issues === undefined) return encodePlain(validation.value, 'The argument');
    const issues = validation.issues.slice(0, MAX_ISSUES).map(plainIssue);
    const list = issues.map(({ path, message }) => `${['argument', ...path].join('.')}: ${message}`);
    throw new InvalidArgument(list.join('; '), issues);
  };
  try {
    const value = decodePlain(argument);
    const validation = schema?.['~standard'].validate(value) ?? { value };
    return isPromise(validation) ? validation.then(encodeOutput).catch(refuse) : encodeOutput(validation);
  } catch (cause) {
    return refuse(cause);
  }
}

export function isPromise(value: unknown): value is Promise<unknown> {
  return typeof Object(value).then === 'function';
}

class InvalidArgument extends Error {
  readonly issues: readonly ArgumentIssue[];

  constructor(message: string, issues: readonly ArgumentIssue[]) {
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

function refusalFor(fullName: string, cause: unknown): CommandRefusedError {
  return new CommandRefusedError(fullName, detailsOf(cause), cause);
}

/** Never throws, even if a getter of the thrown value does: that would stop the server. */
function detailsOf(thrown: unknown): RefusalDetails {
  try {
    const { code }: { readonly code?: unknown } = Object(thrown);
    const text = isError(thrown)
      ? thrown.message
      : typeof thrown === 'string'
        ? thrown
        : formatThrown(thrown);
    return {
      reason: shortened(text),
      code: typeof code === 'string' ? shortened(code) : undefined,
      issues: thrown instanceof InvalidArgument ? thrown.issues : undefined,
    };
  } catch {
    // A getter or a proxy of the application has thrown.
    return { reason: 'It has thrown a value that cannot be read.' };
  }
}

/** The errors that the language and `node:assert` throw. Any other class counts as a deliberate refusal. */
const BUG_CLASSES = /^(Type|Reference|Range|Syntax|URI|Assertion)Error$/;

/** The frames of the stack, if the thrown value indicates a bug. Never throws, like `detailsOf`. */
export function stackOfBug(thrown: unknown): string | undefined {
  try {
    if (!isError(thrown) || !BUG_CLASSES.test(thrown.constructor.name)) return undefined;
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

const PROBED = new Set(['then', 'toJSON', 'asymmetricMatch', 'hasAttribute', 'nodeType', 'tagName']);
/** Markers such as `$$typeof`, `@@__IMMUTABLE_MAP__@@` and `__esModule`. */
const MARKER = /^(\$\$|@@|__)/;

/**
 * Property names that the language, serializers and test frameworks look up on any object. A command with
 * such a name would be sent by `await`, `JSON.stringify` or a failing assertion.
 */
export function isReservedName(name: string): boolean {
  return name in Object.prototype || PROBED.has(name) || MARKER.test(name);
}
