/**
 * Prints the codec for the wire layout of an earlier cluster version. It has its own functions only for
 * messages that have changed since, and delegates all others to the latest codec.
 */

import { type GeneratedFile, Printer } from '../printer.ts';
import { inMessages, printChoices } from './codec-names.ts';
import { printRecordReading, readingParameters } from './emit-reading.ts';
import { printRecordWriting } from './emit-writing.ts';
import { shapesAt } from './layouts.ts';
import { holdsSeal, layoutOfRecord, type MessageShapes, type RecordShape } from './message-shapes.ts';

export const olderLayoutFile = (version: number) => `messages-of-version-${version}`;

/** `latest` are the messages of the latest version. */
export function emitOlderLayout(all: MessageShapes, latest: MessageShapes, version: number): GeneratedFile {
  const changed = shapesAt(all, version).messages.filter((message) => {
    const now = latest.messages.find(({ name }) => name === message.name);
    return now === undefined || layoutOfRecord(now) !== layoutOfRecord(message);
  });
  const { name: union } = all.union;
  const functions = changed.flatMap(({ name }) => [`write${name}`, `read${name}`]);
  const printer = new Printer(`messages/${olderLayoutFile(version)}.ts`, 'spec/messages.ts', [
    ...functions,
    `write${union}Of${version}`,
    `read${union}Of${version}`,
  ]);
  const absent = all.messages.filter(({ since }) => since > version);
  printChoices(printer, changed);
  printWriting(printer, { all, absent, changed, version });
  printReading(printer, { all, absent, changed, version });
  for (const message of changed) {
    printRecordWriting(printer, message);
    printRecordReading(printer, message);
  }
  return printer.file();
}

interface OlderLayout {
  readonly all: MessageShapes;
  /** The messages that later versions have added. */
  readonly absent: readonly RecordShape[];
  readonly changed: readonly RecordShape[];
  readonly version: number;
}

function printWriting(printer: Printer, { all, absent, changed, version }: OlderLayout): void {
  const { union } = all;
  const writer = printer.type(inMessages('byte-writer', 'ByteWriter'));
  const sealer = printer.type(inMessages('sealer', 'Sealer'));
  const write = printer.value(inMessages('write-messages', `write${union.name}`));
  printer.doc(`As in version ${version} of the cluster. Writes nothing for a message that it does not have.`);
  printer.print(
    `export function write${union.name}Of${version}(message: ${printer.type(union)}, writer: ${writer}, sealer: ${sealer}): void {`,
    'switch (message.type) {',
    ...changed.flatMap((message) => [
      `case '${message.tag}':`,
      `writer.u8(${numberOf(all, message)});`,
      `return write${message.name}(message, writer${holdsSeal(message) ? ', sealer' : ''});`,
    ]),
    ...absent.map(({ tag }) => `case '${tag}':`),
    ...(absent.length === 0 ? [] : ['return;']),
    'default:',
    `return ${write}(message, writer, sealer);`,
    '}',
    '}',
    '',
  );
}

function printReading(printer: Printer, { all, absent, changed, version }: OlderLayout): void {
  const { union, messages } = all;
  const hasSeals = messages.some(holdsSeal);
  const read = printer.value(inMessages('read-messages', `read${union.name}`));
  const passed = (needsChecksum: boolean) => (needsChecksum ? 'reader, checksum' : 'reader');
  const refusal = [
    `reader.refuse('unknownType', 'type', reader.position, 'Version ${version} has no message with this number.');`,
    'return null;',
  ];
  printer.doc(`As in version ${version} of the cluster. Refuses a message that it does not have.`);
  printer.print(
    `export function read${union.name}Of${version}(${readingParameters(printer, hasSeals)}): ${printer.type(union)} | null {`,
    'switch (reader.bytes[reader.position]) {',
    ...changed.flatMap((message) => [
      `case ${numberOf(all, message)}: {`,
      "reader.u8('type');",
      `const message = read${message.name}(${passed(holdsSeal(message))});`,
      'reader.expectEnd();',
      'return message;',
      '}',
    ]),
    ...absent.map((message) => `case ${numberOf(all, message)}:`),
    ...(absent.length === 0 ? [] : refusal),
    'default:',
    `return ${read}(${passed(hasSeals)});`,
    '}',
    '}',
    '',
  );
}

const numberOf = ({ messages }: MessageShapes, message: RecordShape) =>
  messages.findIndex(({ name }) => name === message.name);
