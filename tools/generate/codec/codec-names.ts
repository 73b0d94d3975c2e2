/** The names and files of the generated codec. */

import { kebab, pascal } from '../emit/names.ts';
import type { Importable, Printer } from '../printer.ts';
import { type Cast, type Field, type FieldShape, holdsSeal, type RecordShape } from './message-shapes.ts';

/** A symbol of a file of generated/messages. */
export function inMessages(file: string, name: string): Importable {
  return { name, file: `generated/messages/${file}.ts` };
}

/** The file of a sealed record: 'seal-log-entry'. */
export function sealFile(record: RecordShape): string {
  return `seal-${kebab(record.name)}`;
}

/** A function of a sealed record: sealLogEntry, copyLogEntry, writeLogEntry, readLogEntry. */
export function sealFunction(verb: 'seal' | 'copy' | 'write' | 'read', record: RecordShape): Importable {
  return inMessages(sealFile(record), `${verb}${record.name}`);
}

/**
 * The name of the function that reads or writes a nested record. It is imported, unless the record contains a
 * sealed one without being sealed: then the current file declares the function.
 */
export function recordFunction(printer: Printer, verb: 'write' | 'read', record: RecordShape): string {
  if (record.isSealed) return printer.value(sealFunction(verb, record));
  const name = `${verb}${record.name}`;
  return holdsSeal(record) ? name : printer.value(inMessages(`${verb}-records`, name));
}

/** The constant with the values of a choice: 'FORWARD_REQUEST_KIND'. */
export function choiceName(record: RecordShape, field: string): string {
  return kebab(`${record.name}${pascal(field)}`)
    .replaceAll('-', '_')
    .toUpperCase();
}

/** Prints the constants with the values of all choices in these records. */
export function printChoices(printer: Printer, records: readonly RecordShape[]): void {
  const constants = records.flatMap((record) =>
    record.fields.flatMap((field) => {
      const shape = innermost(field.shape);
      if (shape.kind !== 'choice' || field.constant !== undefined) return [];
      const values = shape.values.map((value) => `'${value}'`).join(', ');
      const type = castName(printer, shape.cast) ?? `${printer.type(record.declared)}['${field.name}']`;
      const item = field.shape.kind === 'list' && shape.cast === null ? `${type}[number]` : type;
      return [`const ${choiceName(record, field.name)}: readonly ${item}[] = [${values}];`];
    }),
  );
  if (constants.length > 0) printer.print('/** A value is encoded as its position. */', ...constants, '');
}

/** The name of the type to which a plain value is cast. */
export function castName(printer: Printer, cast: Cast): string | null {
  return cast === null ? null : printer.type(cast);
}

export function innermost(shape: FieldShape): FieldShape {
  return shape.kind === 'list' || shape.kind === 'nullable' ? innermost(shape.item) : shape;
}

/** The code that reads a field of `owner`, or its default if it is left out. */
export function valueOfField(owner: string, { name, isOptional, versions }: Field): string {
  return isOptional === true ? `(${owner}.${name} ?? ${versions?.missing})` : `${owner}.${name}`;
}
