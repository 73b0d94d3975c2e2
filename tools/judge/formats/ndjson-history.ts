/** Reads histories in raftchart's own format: a header, and one operation per line. See docs/commands.md. */

import { z } from 'zod';
import { isNestedTooDeep, NESTED_TOO_DEEP } from '../../../runtime/base/json-depth.ts';
import { appendStore } from '../models/append-store.ts';
import { keyValueStore } from '../models/key-value-store.ts';
import { casRegister, register, type Value } from '../models/register.ts';
import { faultOf, type Operation, UNKNOWN } from '../operation.ts';
import { type History, type HistoryTexts, historyOf } from './history-file.ts';
import { jsonInitial } from './initial-value.ts';
import { MalformedHistory } from './malformed-history.ts';
import { registerHistory } from './register-history.ts';

const textsWith = ({ shown }: ExactTimes): HistoryTexts => ({
  key: (key) => (key === '' ? '' : JSON.stringify(key)),
  operation({ client, input, output, call, return: end }) {
    const result = output === UNKNOWN ? 'unknown' : JSON.stringify(output);
    const until = output === UNKNOWN || end === null ? '∞' : shown(end);
    return `[${shown(call)}, ${until}] ${client}: ${JSON.stringify(input)} → ${result}`;
  },
});

/**
 * `lines` is the whole file. The first line that is not blank is the header. `initial` is the value of
 * `--initial`.
 */
export function readNdjsonHistory(lines: readonly string[], initial?: string): History {
  const first = lines.findIndex((text) => text.trim() !== '');
  const { model } = parsed(header, lines[first] ?? '', first + 1);
  const times = exactTimesOf(lines);
  const operations: Operation[] = [];
  lines.forEach((text, at) => {
    if (at > first && text.trim() !== '')
      operations.push(operationOf({ text, number: at + 1 }, model, times));
  });
  if (operations.length === 0) {
    throw new MalformedHistory(0, 'the file has no operations', 'Record a history before judging it');
  }
  const read = { operations, texts: textsWith(times) };
  return historyWith(model, read, initial === undefined ? undefined : jsonInitial(initial));
}

function historyWith(
  name: ModelName,
  { operations, texts }: Pick<History, 'operations' | 'texts'>,
  initial: Value | undefined,
): History {
  if (name === 'register' || name === 'cas-register') {
    const model = name === 'register' ? register : casRegister;
    return registerHistory({ model, operations, texts, initial, nothing: 'null' });
  }
  if (initial !== undefined) {
    throw new MalformedHistory(
      0,
      `an initial value is for registers, not for a ${name}`,
      'Leave out --initial',
    );
  }
  return name === 'append-store'
    ? historyOf(appendStore, operations, texts)
    : historyOf(keyValueStore, operations, texts);
}

function operationOf(
  { text, number: lineNumber }: { readonly text: string; readonly number: number },
  model: ModelName,
  times: ExactTimes,
): Operation {
  const found = parsed(line, times.parseable(text), lineNumber);
  const schemas = modelSchemas[model];
  const kind = schemas.get(found.input.op);
  if (kind === undefined) {
    const fact = `input.op is ${JSON.stringify(found.input.op)}`;
    const names = [...schemas.keys()].map((name) => `"${name}"`);
    throw new MalformedHistory(
      lineNumber,
      fact,
      `Make it one of ${names.join(', ')}, as the model ${model} has them`,
    );
  }
  const operation: Operation = {
    client: found.client,
    call: found.call,
    return: found.return,
    input: checked(kind.input, found.input, lineNumber, 'input'),
    output: found.output === undefined ? UNKNOWN : checked(kind.output, found.output, lineNumber, 'output'),
  };
  const fault = faultOf(operation, times.shown);
  if (fault === undefined) return operation;
  throw new MalformedHistory(lineNumber, fault, 'Correct how the history is recorded');
}

function parsed<Found>(schema: z.ZodType<Found>, text: string, lineNumber: number): Found {
  if (isNestedTooDeep(text))
    throw new MalformedHistory(lineNumber, `the line is ${NESTED_TOO_DEEP}`, 'Record its value as a string');
  let json: unknown;
  try {
    json = JSON.parse(text);
  } catch {
    throw new MalformedHistory(
      lineNumber,
      'the line is not JSON',
      'Remove the line if it was cut off, or correct it',
    );
  }
  return checked(schema, json, lineNumber);
}

/** `field` names the field whose value is `json`. It is absent if `json` is the whole line. */
function checked<Found>(schema: z.ZodType<Found>, json: unknown, lineNumber: number, field?: string): Found {
  const found = schema.safeParse(json);
  if (found.success) return found.data;
  const issue = found.error.issues[0] as z.core.$ZodIssue;
  const path = [...(field === undefined ? [] : [field]), ...issue.path];
  const name = path.length === 0 ? 'the line' : path.join('.');
  if (issue.code === 'unrecognized_keys') {
    const fact = `${name} has an unknown field, ${JSON.stringify(issue.keys[0])}`;
    throw new MalformedHistory(lineNumber, fact, `Make it ${issue.message}`);
  }
  const value = issue.path.reduce<unknown>((at, key) => (at as Record<PropertyKey, unknown>)[key], json);
  const fact = value === undefined ? `${name} is missing` : `${name} is ${shortJson(value)}`;
  throw new MalformedHistory(lineNumber, fact, `Make it ${issue.message}`);
}

function shortJson(value: unknown): string {
  const text = JSON.stringify(value);
  return text.length <= 60 ? text : `${text.slice(0, 60)}…`;
}

/** These patterns cannot match inside a string value, because quotes within a JSON string are escaped. */
const longTime = /"(?:call|return)"\s*:\s*(\d{16,})(?=\s*[,}])/;
const everyTime = /("(?:call|return)"\s*:\s*)(-?\d[\d.eE+-]*)(?=\s*[,}])/g;

/**
 * Rebases timestamps on an origin, so that they fit in a double. Otherwise JSON.parse would round nanoseconds
 * since 1970, and sequential operations would look concurrent.
 */
interface ExactTimes {
  /** Replaces the times in a line, so that JSON.parse does not round them. */
  readonly parseable: (line: string) => string;
  /** Formats a time as in the file. */
  readonly shown: (time: number) => string;
}

const asWritten: ExactTimes = { parseable: (line) => line, shown: String };

/** The origin is 0 unless a line has a timestamp that is not a safe integer. */
function exactTimesOf(lines: readonly string[]): ExactTimes {
  for (const line of lines) {
    const digits = longTime.exec(line)?.[1];
    if (digits !== undefined && !Number.isSafeInteger(Number(digits))) return countedFrom(BigInt(digits));
  }
  return asWritten;
}

function countedFrom(origin: bigint): ExactTimes {
  const counted = (time: string) =>
    /^-?\d+$/.test(time) ? BigInt(time) - origin : Number(time) - Number(origin);
  return {
    parseable: (line) =>
      line.replace(everyTime, (_, name: string, time: string) => `${name}${counted(time)}`),
    shown: (time) => String(Number.isInteger(time) ? BigInt(time) + origin : time + Number(origin)),
  };
}

export const HISTORY_FORMAT = 'raftchart-history';

// The error text of each schema describes the valid values.
const string = z.string('a string');
const stringOrNull = z.union([z.string(), z.null()], 'a string, or null for nothing');
/** Integers above 2^53 are rejected, because JSON.parse rounds them. */
const plainValue = 'a string, a number up to 2^53 (a larger one as a string), true, false or null';
const exact = z
  .number()
  .refine((number) => !Number.isInteger(number) || Number.isSafeInteger(number), plainValue);
const value = z.union([z.string(), exact, z.boolean(), z.null()], plainValue);

/** Rejects unknown fields, because a misspelt field would change the verdict. */
function record<Shape extends z.ZodRawShape>(shape: Shape) {
  const names = Object.keys(shape).map((name) => `"${name}"`);
  return z.strictObject(
    shape,
    names.length === 0 ? '{}' : `an object with ${names.join(', ')} and nothing else`,
  );
}

interface OperationSchema {
  readonly input: z.ZodType;
  readonly output: z.ZodType;
}

const kind = (
  op: string,
  input: z.ZodRawShape,
  output: z.ZodRawShape,
): readonly [string, OperationSchema] => [
  op,
  { input: record({ op: z.literal(op), ...input }), output: record(output) },
];

const ofRegister = { key: string.exactOptional() };
const read = kind('read', ofRegister, { value });
const write = kind('write', { ...ofRegister, value }, {});
const cas = kind('cas', { ...ofRegister, from: value, to: value }, { succeeded: z.boolean('true or false') });

const ofStore = { key: string };
const previous = stringOrNull.exactOptional();
const deleted = z.literal([0, 1], '0 or 1').exactOptional();

/** For each model, its operations by their `op`. */
const modelSchemas = {
  register: new Map([read, write]),
  'cas-register': new Map([read, write, cas]),
  'append-store': new Map([
    kind('get', ofStore, { value: string }),
    kind('put', { ...ofStore, value: string }, {}),
    kind('append', { ...ofStore, value: string }, {}),
  ]),
  'key-value-store': new Map([
    kind('get', ofStore, { value: stringOrNull }),
    kind('put', { ...ofStore, value: string }, { previous }),
    kind('delete', ofStore, { previous, deleted }),
  ]),
} as const satisfies Record<string, ReadonlyMap<string, OperationSchema>>;

type ModelName = keyof typeof modelSchemas;

const modelNames = Object.keys(modelSchemas) as readonly ModelName[];

const header = record({
  format: z.literal(
    HISTORY_FORMAT,
    `"${HISTORY_FORMAT}": a history begins with a line that names its format`,
  ),
  version: z.literal(1, '1'),
  model: z.enum(modelNames, `one of ${modelNames.map((name) => `"${name}"`).join(', ')}`),
});

const anything = z.unknown();

const line = record({
  client: z.union([z.string(), z.number()], 'a string or a number'),
  call: z.number('a number, the time of the call'),
  return: z.union([z.number(), z.null()], 'a number, the time of the response, or null if there was none'),
  input: z.looseObject({ op: z.string('a string') }, 'an object with "op"'),
  output: anything.optional(),
});
