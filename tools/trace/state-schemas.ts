/** Decodes the state of a server in a trace. The schemas follow from its type, so they cover new fields. */

import { z } from 'zod';
import type { Fields, FieldType } from '../../generated/event-fields.ts';
import { stateFields } from '../../generated/state-fields.ts';
import type { ServerState } from '../../generated/vocabulary.ts';
import {
  fieldsOfOtherLines,
  omittedProgress,
  tracedNames,
  tracedNestedNames,
} from '../../runtime/raft/trace/trace-view.ts';
import { bytesOf } from './base64.ts';

type Names = Readonly<Record<string, string>>;

interface Reading {
  /** For the outermost record: the names that its fields have in traces, where they differ. */
  readonly names?: Names | undefined;
  /** For the outermost record: the values of the fields that traces leave out. */
  readonly omitted?: Readonly<Record<string, unknown>> | undefined;
  /** If true, the writer's spec may differ: a missing field gets its zero value, and any literal is valid. */
  readonly isOfAnySpec?: boolean;
}

const nonFinite = z.enum(['Infinity', '-Infinity', 'NaN']).transform(Number);
const number = z.union([z.number(), nonFinite], 'expected number');
const bytes = z
  .object({ base64: z.string(), size: z.number().optional() })
  .transform(({ base64, size }) => tracedBytes(base64, size));

/** Longer than any command or snapshot chunk. */
const zeros = new Uint8Array(8 * 1024 * 1024);

/**
 * Decodes a byte string. It has a `size` if the inspector has truncated it. The protocol reads only its length,
 * so shared zeros stand in for it.
 */
export function tracedBytes(base64: string, size: unknown): Uint8Array {
  return typeof size === 'number' ? zeros.subarray(0, size) : bytesOf(base64);
}

/** One field of the state, where a trace has it outside a gap line. */
export function stateField<Name extends keyof ServerState>(name: Name) {
  return schemaOf(stateFields[name], {}) as z.ZodType<ServerState[Name]>;
}

/** The `state` of a gap line. It lacks the fields that the writer's spec did not have. */
export type TracedState = Partial<ServerState> &
  Pick<ServerState, 'logStart' | 'configuration' | 'configurations'> & { readonly role: string };

const nestedNames: Readonly<Record<string, Names>> = tracedNestedNames;
const optionalFields = Object.entries(stateFields).flatMap(([name, type]) => {
  if (fieldsOfOtherLines.has(name)) return [];
  const omitted = name === 'followers' ? omittedProgress : undefined;
  return [[name, schemaOf(type, { names: nestedNames[name], omitted, isOfAnySpec: true }).optional()]];
});

export const tracedState = recordOf(
  {
    ...Object.fromEntries(optionalFields),
    role: z.string().min(1),
    logStart: stateField('logStart'),
    configuration: stateField('configuration'),
    configurations: schemaOf(stateFields.configurations, { isOfAnySpec: true }),
  },
  tracedNames,
) as z.ZodType as z.ZodType<TracedState>;

function schemaOf(type: FieldType, reading: Reading): z.ZodType {
  switch (type.kind) {
    case 'boolean':
      return z.boolean();
    case 'number':
      return number;
    case 'string':
      return z.string();
    case 'bytes':
      return bytes;
    case 'choice':
      return reading.isOfAnySpec ? z.string() : z.enum(type.values);
    case 'list': {
      const item = schemaOf(type.item, reading);
      if (type.container === 'map')
        return z.record(z.string(), item).transform((items) => new Map(Object.entries(items)));
      return type.container === 'set' ? z.array(item).transform((items) => new Set(items)) : z.array(item);
    }
    case 'nullable':
      return schemaOf(type.item, reading).nullable();
    case 'optional':
      return schemaOf(type.item, reading).optional();
    case 'record':
      return recordOf(schemasOf(type.fields, reading), reading.names ?? {});
  }
}

function schemasOf(fields: Fields, { omitted, isOfAnySpec = false }: Reading) {
  const schemas = Object.entries(fields).map(([name, type]) => {
    const schema = schemaOf(type, { isOfAnySpec });
    const isFilled = isOfAnySpec && type.kind !== 'optional';
    return [name, isFilled ? schema.prefault(omitted?.[name] ?? zeroOf(type)) : schema];
  });
  return Object.fromEntries(schemas);
}

/** As a trace would have it. */
function zeroOf(type: FieldType): unknown {
  if (type.kind === 'choice') return type.values[0];
  if (type.kind === 'list') return type.container === 'map' ? {} : [];
  const zeros = { boolean: false, number: 0, string: '', bytes: { base64: '' }, record: {} };
  return { ...zeros, nullable: null, optional: undefined }[type.kind];
}

/** Unknown fields are kept, because the writer's spec may have more than this one. */
function recordOf(schemas: Readonly<Record<string, z.ZodType>>, names: Names) {
  const traced = Object.entries(schemas).map(([name, schema]) => [names[name] ?? name, schema] as const);
  const current = new Map(Object.entries(names).map(([name, tracedName]) => [tracedName, name]));
  return z
    .looseObject(Object.fromEntries(traced))
    .transform((fields) =>
      Object.fromEntries(Object.entries(fields).map(([name, value]) => [current.get(name) ?? name, value])),
    );
}
