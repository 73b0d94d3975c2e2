/** Prints the functions that write records, field by field. */

import { type GeneratedFile, Printer } from '../printer.ts';
import {
  choiceName,
  inMessages,
  printChoices,
  recordFunction,
  sealFunction,
  valueOfField,
} from './codec-names.ts';
import {
  type FieldShape,
  holdsSeal,
  type MessageShapes,
  type RecordShape,
  withSeals,
} from './message-shapes.ts';

export function emitWriting(shapes: MessageShapes): GeneratedFile {
  const all = withSeals(shapes);
  const declared = [...all.map((record) => `write${record.name}`), `write${shapes.union.name}`];
  const printer = new Printer('messages/write-messages.ts', 'spec/messages.ts', declared);
  printChoices(printer, all);
  printUnion(printer, shapes);
  for (const record of all) printRecordWriting(printer, record);
  return printer.file();
}

function printUnion(printer: Printer, shapes: MessageShapes): void {
  const writer = printer.type(inMessages('byte-writer', 'ByteWriter'));
  const sealer = printer.type(inMessages('sealer', 'Sealer'));
  const union = printer.type(shapes.union);
  const unused = shapes.messages.some(holdsSeal) ? '' : '_';
  printer.doc(
    'Appends the number of the message, which is its position in the union, and then its fields in order.',
  );
  printer.print(
    `export function write${union}(message: ${union}, writer: ${writer}, ${unused}sealer: ${sealer}): void {`,
    'switch (message.type) {',
  );
  for (const [number, record] of shapes.messages.entries()) {
    printer.print(`case '${record.tag}':`, `writer.u8(${number});`);
    printer.print(`return write${record.name}(message, writer${holdsSeal(record) ? ', sealer' : ''});`);
  }
  printer.print('}', '}', '');
}

/** Emits write-records.ts, which writes the nested records that neither are nor contain a sealed record. */
export function emitRecordWriting(records: readonly RecordShape[]): GeneratedFile {
  const declared = records.map((record) => `write${record.name}`);
  const printer = new Printer('messages/write-records.ts', 'spec/vocabulary.ts', declared);
  printChoices(printer, records);
  for (const record of records) printRecordWriting(printer, record, 'export ');
  return printer.file();
}

export function printRecordWriting(printer: Printer, record: RecordShape, before = ''): void {
  const writer = printer.type(inMessages('byte-writer', 'ByteWriter'));
  const sealer = holdsSeal(record) ? `, sealer: ${printer.type(inMessages('sealer', 'Sealer'))}` : '';
  const type = printer.type(record.declared);
  const parameter = record.tag === null ? 'record' : 'message';
  printer.doc(record.doc);
  printer.print(
    `${before}function write${record.name}(${parameter}: ${type}, writer: ${writer}${sealer}): void {`,
    ...writeFields(printer, record, parameter),
    '}',
    '',
  );
}

/** The statements that write the fields of `owner`. */
export function writeFields(printer: Printer, record: RecordShape, owner: string): readonly string[] {
  const sent = record.fields.filter(({ constant }) => constant === undefined);
  return sent.flatMap((field) =>
    writeValue(printer, field.shape, valueOfField(owner, field), { record, field: field.name }),
  );
}

interface Owner {
  readonly record: RecordShape;
  readonly field: string;
}

function writeValue(printer: Printer, shape: FieldShape, value: string, owner: Owner): readonly string[] {
  switch (shape.kind) {
    case 'integer':
      return [`writer.integer(${value}, '${owner.record.name}.${owner.field}');`];
    case 'boolean':
    case 'text':
      return [`writer.${shape.kind}(${value});`];
    case 'bytes':
      return [`writer.blob(${value});`];
    case 'choice':
      return [`writer.u8(${choiceName(owner.record, owner.field)}.indexOf(${value}));`];
    case 'nullable':
      return [
        `writer.boolean(${value} !== null);`,
        `if (${value} !== null) {`,
        ...writeValue(printer, shape.item, value, owner),
        '}',
      ];
    case 'list': {
      const { item } = shape;
      if (item.kind === 'record' && item.record.isSealed) {
        const copy = printer.value(sealFunction('copy', item.record));
        return [
          `writer.integer(${value}.length);`,
          `${copy}(${value}, (source, start, end) => writer.rawPart(source, start, end), sealer);`,
        ];
      }
      return [
        `writer.integer(${value}.length);`,
        `for (const item of ${value}) {`,
        ...writeValue(printer, item, 'item', owner),
        '}',
      ];
    }
    case 'record': {
      const { record } = shape;
      const write = recordFunction(printer, 'write', record);
      return [`${write}(${value}, writer${holdsSeal(record) ? ', sealer' : ''});`];
    }
  }
}
