/**
 * Prints the functions that seal, write and read a sealed record. Such a record (tag `@sealed`) is encoded
 * once, with its own length and checksum, and caches those bytes, which are called its seal.
 */

import { type GeneratedFile, type Importable, Printer } from '../printer.ts';
import { inMessages, printChoices, sealFile } from './codec-names.ts';
import { literal, readFields } from './emit-reading.ts';
import { writeFields } from './emit-writing.ts';
import type { Field, FieldShape, RecordShape } from './message-shapes.ts';

/**
 * `isWrittenAlone` is true if the record occurs outside a list. Only then does it need a write function,
 * because lists of sealed records are copied in bulk.
 */
export function emitSealed(record: RecordShape, isWrittenAlone: boolean): GeneratedFile {
  const path = `messages/${sealFile(record)}.ts`;
  const printer = new Printer(path, record.declared.file, [
    `seal${record.name}`,
    `copy${record.name}`,
    `write${record.name}`,
    'remember',
  ]);
  printChoices(printer, [record]);
  printSeal(printer, record);
  printCopy(printer, record);
  if (isWrittenAlone) printWrite(printer, record);
  printRead(printer, record);
  printSealing(printer, record);
  return printer.file();
}

function printSeal(printer: Printer, record: RecordShape): void {
  const isSealed = printer.value(inMessages('sealer', 'isSealed'));
  const bytes = printer.value(inMessages('sealer', 'sealedBytes'));
  const type = printer.type(record.declared);
  printer.doc('The sealed bytes of a record, which must not be changed. They are created at the first call.');
  printer.print(
    `export function seal${record.name}(record: ${type}, sealer: ${sealerType(printer)}): Uint8Array {`,
    `if (!${isSealed}(record)) makeSeal(record, sealer);`,
    `return ${bytes}(record);`,
    '}',
    '',
  );
}

function printCopy(printer: Printer, record: RecordShape): void {
  const copyBytes = printer.type(inMessages('sealer', 'CopyBytes'));
  const isSealed = printer.value(inMessages('sealer', 'isSealed'));
  const copySealed = printer.value(inMessages('sealer', 'copySealed'));
  const type = printer.type(record.declared);
  printer.doc('Passes the sealed bytes of all records to `copy`, in order and in as few ranges as possible.');
  printer.print(
    `export function copy${record.name}(records: readonly ${type}[], copy: ${copyBytes}, sealer: ${sealerType(printer)}): void {`,
    `for (const record of records) if (!${isSealed}(record)) makeSeal(record, sealer);`,
    `${copySealed}(records, copy);`,
    '}',
    '',
  );
}

function printWrite(printer: Printer, record: RecordShape): void {
  const writer = printer.type(inMessages('byte-writer', 'ByteWriter'));
  const isSealed = printer.value(inMessages('sealer', 'isSealed'));
  const write = printer.value(inMessages('sealer', 'writeSealed'));
  const type = printer.type(record.declared);
  printer.doc('Appends the sealed bytes of a record to the writer.');
  printer.print(
    `export function write${record.name}(record: ${type}, writer: ${writer}, sealer: ${sealerType(printer)}): void {`,
    `if (!${isSealed}(record)) makeSeal(record, sealer);`,
    `${write}(record, writer);`,
    '}',
    '',
  );
}

function printRead(printer: Printer, record: RecordShape): void {
  const reader = printer.type(inMessages('byte-reader', 'ByteReader'));
  const checksum = printer.type(inMessages('byte-reader', 'Checksum'));
  const type = printer.type(record.declared);
  printer.doc(
    'Reads a record, which keeps its bytes. The result is valid only if the reader has no refusal.',
  );
  printer.print(
    `export function read${record.name}(reader: ${reader}, checksum: ${checksum}): ${type} {`,
    'const start = reader.position;',
    'const outerEnd = reader.openSeal(checksum);',
    ...(record.recordClass === null
      ? readPlain(printer, record)
      : readIntoClass(printer, record, record.recordClass)),
    'return record;',
    '}',
    '',
  );
}

function readPlain(printer: Printer, record: RecordShape): readonly string[] {
  const remember = printer.value(inMessages('sealer', 'rememberSeal'));
  return [
    ...readFields(printer, record),
    'reader.closeSeal(outerEnd);',
    `const record: ${printer.type(record.declared)} = ${literal(record)};`,
    ...checkRead(printer, record),
    `if (reader.refusal === null) ${remember}(record, reader.bytes, start);`,
  ];
}

/** Reads the record into its class. The payload, which is the last field, stays in the input buffer. */
function readIntoClass(printer: Printer, record: RecordShape, recordClass: Importable): readonly string[] {
  const fields = record.fields.slice(0, -1);
  const payload = record.fields.at(-1) as Field;
  const most = payload.shape.kind === 'bytes' ? payload.shape.maxBytes : 0;
  return [
    ...readFields(printer, { ...record, fields }),
    `const byteLength = reader.skipBlob('${payload.name}', ${most});`,
    'reader.closeSeal(outerEnd);',
    `const record = new ${printer.value(recordClass)}(${literal({ ...record, fields })}, reader.bytes, byteLength);`,
    'record.keepSeal(reader.bytes, start);',
    ...checkRead(printer, record),
  ];
}

function checkRead(printer: Printer, record: RecordShape): readonly string[] {
  if (record.rule === null) return [];
  const refuse = printer.value(record.rule);
  return [`if (reader.refusal === null) reader.refuseImpossible(start, ${refuse}(record));`];
}

function printSealing(printer: Printer, record: RecordShape): void {
  const payload = record.fields.find((field) => field.shape.kind === 'bytes')?.name;
  printer.print(
    `function makeSeal(record: ${printer.type(record.declared)}, sealer: ${sealerType(printer)}): void {`,
    `const writer = sealer.begin(${maxSizeExpression(record)});`,
    `const start = writer.length - ${printer.value(inMessages('sealer', 'SEAL_BYTES'))};`,
    ...writeFields(printer, record, 'record'),
    'sealer.finish(record, writer, start);',
  );
  if (payload !== undefined) {
    const share = printer.value(inMessages('sealer', 'sharePayload'));
    printer.print(`${share}(record, '${payload}', writer);`);
  }
  printer.print('}');
}

/** An expression for the maximum size of a seal in bytes. */
function maxSizeExpression(record: RecordShape): string {
  const fixed = record.fields.reduce((sum, field) => sum + maxSizeOf(field.shape), 8);
  const payload = record.fields.find((field) => field.shape.kind === 'bytes')?.name;
  return payload === undefined ? `${fixed}` : `${fixed} + record.${payload}.length`;
}

/**
 * The maximum encoded size of a field, excluding payload bytes. For lists and records it is only an estimate,
 * which is safe because the sealer's buffer grows on demand.
 */
function maxSizeOf(shape: FieldShape): number {
  switch (shape.kind) {
    case 'boolean':
    case 'choice':
      return 1;
    case 'text':
      return 8 + shape.maxBytes;
    case 'nullable':
      return 1 + maxSizeOf(shape.item);
    default:
      return 8;
  }
}

function sealerType(printer: Printer): string {
  return printer.type(inMessages('sealer', 'Sealer'));
}
