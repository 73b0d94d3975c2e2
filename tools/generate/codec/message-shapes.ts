/** The types of the messages, with the data that the codec needs. */

import type { Importable } from '../printer.ts';

export type FieldShape =
  | { readonly kind: 'integer' | 'boolean'; readonly cast: Cast }
  | { readonly kind: 'text'; readonly cast: Cast; readonly minBytes: number; readonly maxBytes: number }
  | { readonly kind: 'bytes'; readonly maxBytes: number }
  /** A value is encoded as its position in this list. */
  | { readonly kind: 'choice'; readonly cast: Cast; readonly values: readonly string[] }
  | { readonly kind: 'nullable'; readonly item: FieldShape }
  | { readonly kind: 'list'; readonly item: FieldShape; readonly maxItems: number }
  | { readonly kind: 'record'; readonly record: RecordShape };

/** The named type of a decoded value; null if it has a plain type. */
export type Cast = Importable | null;

export interface Field {
  readonly name: string;
  readonly shape: FieldShape;
  /** Undefined if all versions of the cluster send the field. */
  readonly versions?: FieldVersions | undefined;
  /** True if a message may leave the field out, and so send its default. */
  readonly isOptional?: boolean;
  /** The value of a field that this layout does not send, as code. */
  readonly constant?: string;
}

/** The versions of the cluster that send a field. */
export interface FieldVersions {
  readonly since: number;
  /** The first version without the field; infinite if there is none. */
  readonly until: number;
  /** The value that is decoded in versions that do not send the field, as TypeScript code. */
  readonly missing: string;
}

export interface RecordShape {
  readonly name: string;
  readonly declared: Importable;
  /** The doc comment of the interface, without its tags. */
  readonly doc: string;
  /** The literal of the field `type`; null for a record that is not a message. */
  readonly tag: string | null;
  /** The first version of the cluster with this message. */
  readonly since: number;
  /** The fields without `type`, in the order of their declaration, in which they are encoded. */
  readonly fields: readonly Field[];
  readonly isSealed: boolean;
  /**
   * The class in spec/ that decoded records are instances of, instead of plain objects. Its instances store
   * their sealed bytes themselves, and need no separate view of their payload. Null if there is none.
   */
  readonly recordClass: Importable | null;
  /** The function `refuse<Name>` in spec/rules that validates this record; null if there is none. */
  readonly rule: Importable | null;
}

export interface MessageShapes {
  /** The union of all messages. */
  readonly union: Importable;
  /** The type of a message is encoded as its position in this list. */
  readonly messages: readonly RecordShape[];
  /** The records inside messages. Each comes after the records that it contains. */
  readonly records: readonly RecordShape[];
}

/** True if the record is sealed or contains a sealed one, in which case its codec needs a checksum. */
export function holdsSeal(record: RecordShape): boolean {
  return record.isSealed || record.fields.some((field) => shapeHoldsSeal(field.shape));
}

/** True if the value is or contains a sealed record. */
export function shapeHoldsSeal(shape: FieldShape): boolean {
  if (shape.kind === 'record') return holdsSeal(shape.record);
  return (shape.kind === 'list' || shape.kind === 'nullable') && shapeHoldsSeal(shape.item);
}

/** All messages, and the records that contain a sealed one without being sealed themselves. */
export function withSeals({ messages, records }: MessageShapes): readonly RecordShape[] {
  return [...messages, ...records.filter((record) => !record.isSealed && holdsSeal(record))];
}

/**
 * Describes the encoding of all messages as a string. Equal strings mean equal encodings. Names are included,
 * limits and comments are not.
 */
export function layoutOf(shapes: MessageShapes): string {
  return [...shapes.records, ...shapes.messages].map(layoutOfRecord).join('\n');
}

export function layoutOfRecord({ fields, isSealed, tag, name }: RecordShape): string {
  const sent = fields.filter(({ constant }) => constant === undefined);
  const texts = sent.map((field) => `${field.name}:${shapeText(field.shape)}`);
  return `${isSealed ? 'sealed ' : ''}${tag ?? name}(${texts.join(',')})`;
}

function shapeText(shape: FieldShape): string {
  switch (shape.kind) {
    case 'choice':
      return shape.values.join('|');
    case 'nullable':
      return `${shapeText(shape.item)}?`;
    case 'list':
      return `${shapeText(shape.item)}[]`;
    case 'record':
      return shape.record.name;
    default:
      return shape.kind;
  }
}
