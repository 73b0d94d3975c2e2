/** Sample values for the fields of an event, chosen relative to the state of the receiving server. */

import type { Fields, FieldType } from '../../../generated/event-fields.ts';
import {
  type Configuration,
  type LogEntry,
  lastLogIndex,
  type NodeId,
  type ServerState,
  type SnapshotMetadata,
  simpleConfiguration,
  termAt,
} from '../../../generated/vocabulary.ts';
import { pairwise } from './combinations.ts';

export interface SampleContext {
  /** The server that handles the event. */
  readonly state: Readonly<ServerState>;
  /** All servers of the cluster. */
  readonly servers: readonly NodeId[];
  /** The sender of a message; null for every other event. */
  readonly from: NodeId | null;
  /** True if the values may contradict the state, such as a newer term or an index after the last entry. */
  readonly mayContradict: boolean;
  /** The values of number and string fields, if they do not relate to the server's state. */
  readonly numbers?: readonly number[];
  readonly strings?: readonly string[];
}

/** A request token that no tool uses for its own requests. */
const unusedToken = 1_000_000;

/**
 * Sample values for a field. The most important come first, because `pairwise` may combine only the first
 * value with all values of the other fields.
 */
export function valuesOf(name: string, type: FieldType, context: SampleContext): readonly unknown[] {
  const known = knownValue(name, type, context);
  if (known !== undefined && !context.mayContradict) return [known];
  const others = typicalValues(name, type, context);
  return known === undefined ? others : [...new Set([known, ...others])];
}

/** Builds objects with these fields, from pairwise combinations of their sample values. */
export function objectsWith(
  fields: Fields,
  context: SampleContext,
  isAllowed: (object: object) => boolean = () => true,
): readonly object[] {
  const names = Object.keys(fields);
  const objectOf = (values: readonly unknown[]) => {
    const object: Record<string, unknown> = {};
    for (const [position, value] of values.entries())
      if (value !== undefined) object[names[position] ?? ''] = value;
    return object;
  };
  const lists = Object.entries(fields).map(([name, type]) => valuesOf(name, type, context));
  return pairwise(lists, (values) => isAllowed(objectOf(values))).map(objectOf);
}

/**
 * The value of the field with the same name in the server's state, or in its progress for the sender.
 * Undefined if there is no such field of this type.
 */
function knownValue(name: string, type: FieldType, { state, from }: SampleContext): unknown {
  // A node id in a message refers to the sender, and `id` in an event to another server.
  if (isNodeId(type) && (from !== null || name === 'id')) return undefined;
  const progress = from === null ? undefined : state.followers.get(from);
  const value: unknown = name in state ? Reflect.get(state, name) : progress && Reflect.get(progress, name);
  return fits(type, value) ? value : undefined;
}

function isNodeId(type: FieldType): boolean {
  return 'item' in type ? isNodeId(type.item) : type.kind === 'string' && type.name === 'NodeId';
}

/** Objects and lists never match, because their counterparts in the state may have other fields. */
function fits(type: FieldType, value: unknown): boolean {
  if (type.kind === 'nullable') return value === null || fits(type.item, value);
  return type.kind === 'optional' ? fits(type.item, value) : type.kind === typeof value;
}

function typicalValues(name: string, type: FieldType, context: SampleContext): readonly unknown[] {
  const { servers, from, state, mayContradict } = context;
  switch (type.kind) {
    case 'boolean':
      return [true, false];
    case 'number':
      return numbersFor(name, type.name, context).filter((number) => number >= (type.minimum ?? 0));
    case 'string':
      if (type.name !== 'NodeId') return context.strings ?? (mayContradict ? ['x', ''] : ['x']);
      if (from === null) return servers;
      return name === 'from' ? [from] : [from, state.id];
    case 'bytes':
      return mayContradict ? [Uint8Array.of(1), new Uint8Array(0)] : [Uint8Array.of(1)];
    case 'choice':
      return type.values;
    case 'nullable':
      return [...valuesOf(name, type.item, context), null];
    case 'optional':
      return [...valuesOf(name, type.item, context), undefined];
    case 'list': {
      const items = valuesOf('', type.item, context);
      const single = items.map((item) => [item]);
      const lists = mayContradict ? [...single, [], items.slice(0, 2)] : single;
      return lists.filter(({ length }) => length >= (type.minItems ?? 0));
    }
    case 'record':
      return objectsOfLog(type.name, context) ?? objectsWith(type.fields, context);
  }
}

function numbersFor(name: string, kind: string | undefined, context: SampleContext): readonly number[] {
  const { state, mayContradict, numbers } = context;
  if (numbers !== undefined) return numbers;
  const { currentTerm, commitIndex } = state;
  const last = lastLogIndex(state);
  if (kind === 'LogIndex')
    return distinct(mayContradict ? [last, commitIndex, last + 1, 0] : [last, commitIndex]);
  if (kind === 'Term') {
    if (!mayContradict) return [currentTerm];
    const ofSender = [currentTerm, currentTerm + 1, currentTerm - 1];
    return distinct(name === 'term' ? ofSender : [termAt(state, last), currentTerm, currentTerm + 1, 0]);
  }
  if (name === 'token') return [unusedToken];
  const known = knownValue(name, { kind: 'number' }, context);
  if (typeof known === 'number') return distinct([known + 1, known - 1]);
  return mayContradict ? [1, 2, 0] : [1, 2];
}

const distinct = (numbers: readonly number[]) => [...new Set(numbers)].filter((number) => number >= 0);

/** Samples of the record types whose fields depend on each other. Undefined for all other types. */
function objectsOfLog(
  name: string | undefined,
  { state, servers }: SampleContext,
): readonly object[] | undefined {
  const term = Math.max(1, state.currentTerm) as LogEntry['term'];
  const configuration: Configuration =
    state.configuration.voters.length === 0 ? simpleConfiguration(servers) : state.configuration;
  const last = lastLogIndex(state);
  const commandAt = (index: number): LogEntry => ({
    term,
    index: index as LogEntry['index'],
    kind: 'command',
    configuration: null,
    command: Uint8Array.of(index),
  });
  const change = { ...commandAt(last + 2), kind: 'configuration', configuration, command: new Uint8Array(0) };
  if (name === 'LogEntry') {
    const replaced = state.commitIndex < last ? [commandAt(state.commitIndex + 1)] : [];
    return [commandAt(last + 1), change, ...replaced];
  }
  if (name === 'Configuration') return [configuration];
  if (name !== 'SnapshotMetadata') return undefined;
  const lastIncludedIndex = Math.max(1, state.commitIndex) as SnapshotMetadata['lastIncludedIndex'];
  const lastIncludedTerm = Math.max(
    1,
    termAt(state, lastIncludedIndex),
  ) as SnapshotMetadata['lastIncludedTerm'];
  return [{ lastIncludedIndex, lastIncludedTerm, configuration, bytes: 2 } satisfies SnapshotMetadata];
}
