/** The binary codec and the validator of the messages between servers, from the types in spec/messages.ts. */

import { readFileSync } from 'node:fs';
import { crc32 } from 'node:zlib';
import { type GeneratedFile, Printer } from '../printer.ts';
import type { SpecSource } from '../spec-source.ts';
import { inMessages, sealFunction } from './codec-names.ts';
import { emitChecks } from './emit-checks.ts';
import { emitOlderLayout, olderLayoutFile } from './emit-older-layout.ts';
import { emitReading, emitRecordReading } from './emit-reading.ts';
import { emitSealed } from './emit-sealed.ts';
import { emitRecordWriting, emitWriting } from './emit-writing.ts';
import { layoutVersions, shapesAt } from './layouts.ts';
import {
  type FieldShape,
  holdsSeal,
  layoutOf,
  type MessageShapes,
  type RecordShape,
} from './message-shapes.ts';
import { readMessageShapes } from './read-message-shapes.ts';

/** Files that do not depend on the messages. They are copied from the folder templates/. */
const TEMPLATES = [
  'message-refusal',
  'utf8',
  'byte-writer',
  'byte-reader',
  'sealer',
  'is-bytes',
  'field-checks',
];

/** Throws ChartRefused if a message cannot be encoded. */
export function emitCodec(source: SpecSource): readonly GeneratedFile[] {
  const all = readMessageShapes(source);
  const versions = layoutVersions(all);
  const shapes = shapesAt(all, versions.at(-1) as number);
  const sealed = shapes.records.filter((record) => record.isSealed);
  const plain = shapes.records.filter((record) => !holdsSeal(record));
  return [
    ...TEMPLATES.map(copyTemplate),
    ...(plain.length === 0 ? [] : [emitRecordWriting(plain), emitRecordReading(plain)]),
    ...sealed.map((record) => emitSealed(record, isWrittenAlone(record, shapes))),
    emitWriting(shapes),
    emitReading(shapes),
    emitChecks(all),
    ...versions.slice(0, -1).map((version) => emitOlderLayout(all, shapes, version)),
    emitPeerCodec(shapes, versions, all),
    { path: LAYOUTS_FILE, text: versions.map((version) => layoutText(all, version)).join('\n') },
  ];
}

/** The encoding of all messages in each version. `spec/released-layouts.txt` has the released ones. */
export const LAYOUTS_FILE = 'messages/layouts.txt';

const layoutText = (shapes: MessageShapes, version: number) =>
  `version ${version}\n${layoutOf(shapesAt(shapes, version))}\n`;

function isWrittenAlone(record: RecordShape, { messages, records }: MessageShapes): boolean {
  const isAlone = (shape: FieldShape): boolean => {
    if (shape.kind === 'record') return shape.record === record;
    if (shape.kind === 'list') return shape.item.kind !== 'record' && isAlone(shape.item);
    return shape.kind === 'nullable' && isAlone(shape.item);
  };
  return [...messages, ...records].some(({ fields }) => fields.some(({ shape }) => isAlone(shape)));
}

function copyTemplate(name: string): GeneratedFile {
  const text = readFileSync(new URL(`./templates/${name}.ts`, import.meta.url), 'utf8');
  const header = [
    `// Copied from tools/generate/codec/templates/${name}.ts by tools/generate.`,
    '// Do not edit: change the source and run `npm run generate`.',
  ];
  return { path: `messages/${name}.ts`, text: `${header.join('\n')}\n\n${text}` };
}

function emitPeerCodec(
  shapes: MessageShapes,
  versions: readonly number[],
  all: MessageShapes,
): GeneratedFile {
  const sealed = shapes.records.filter((record) => record.isSealed);
  const declared = sealed.map((record) => `open${record.name}`);
  const printer = new Printer('messages/peer-codec.ts', 'spec/messages.ts', declared);
  const union = printer.type(shapes.union);
  const refusal = printer.type(inMessages('message-refusal', 'MessageRefusal'));
  const writer = printer.type(inMessages('byte-writer', 'ByteWriter'));
  const copyBytes = sealed.length === 0 ? '' : printer.type(inMessages('sealer', 'CopyBytes'));
  const types = sealed.map((record) => ({ name: record.name, type: printer.type(record.declared) }));
  printLayouts(printer, versions, all);
  printer.doc(
    'Encodes and decodes messages. A codec has a buffer of its own, so use one per thread, for any number of peers.',
  );
  printer.print('export interface PeerCodec {');
  printer.doc('Appends the message, which must be well formed, to the bytes of the writer.');
  printer.print(`encodePeerMessage(message: ${union}, writer: ${writer}): void;`);
  printer.doc(
    'Reads the message in the bytes [offset, end). Never throws. The message contains views of the bytes, which ' +
      'must not be changed afterwards.',
  );
  printer.print(`decodePeerMessage(bytes: Uint8Array, offset: number, end: number): ${union} | ${refusal};`);
  for (const { name, type } of types) {
    printer.doc(
      `The sealed bytes of a ${name}: length, checksum and fields. They are created at the first call, kept on the ` +
        'record, and must not be changed. The payload becomes a view of them, so that it is in memory once.',
    );
    printer.print(`seal${name}(record: ${type}): Uint8Array;`);
    printer.doc(
      `Passes the sealed bytes of all records to \`copy\`, in order. Adjacent records are passed as one range.`,
    );
    printer.print(`copy${name}(records: readonly ${type}[], copy: ${copyBytes}): void;`);
    printer.doc(
      `Reads the sealed ${name} that begins at \`offset\` and ends at \`end\` or before: at offset + ` +
        `seal${name}(record).length. It keeps its bytes, so sealing it again costs nothing. Never throws.`,
    );
    printer.print(`open${name}(bytes: Uint8Array, offset: number, end: number): ${type} | ${refusal};`);
  }
  printer.print('}', '');
  printFactory(printer, shapes);
  for (const version of versions.slice(0, -1)) printOlderFactory(printer, shapes, version);
  return printer.file();
}

function printLayouts(printer: Printer, versions: readonly number[], shapes: MessageShapes): void {
  const hashOf = (version: number) => {
    const hash = crc32(layoutOf(shapesAt(shapes, version)));
    return `0x${hash.toString(16).padStart(8, '0')}`;
  };
  const checksum = printer.type(inMessages('byte-reader', 'Checksum'));
  printer.doc('The encoding of all messages in the versions of a cluster.');
  printer.print('export interface MessageLayout {');
  printer.doc('The first version of the cluster that uses it.');
  printer.print('readonly since: number;');
  printer.doc('A hash of the encoding. Servers with different hashes cannot communicate.');
  printer.print(
    'readonly hash: number;',
    `readonly createCodec: (checksum: ${checksum}) => PeerCodec;`,
    '}',
    '',
  );
  printer.doc('In the order of the versions. The first is the oldest version that this build speaks.');
  const latest = versions.at(-1);
  printer.print(
    'export const MESSAGE_LAYOUTS: readonly [MessageLayout, ...MessageLayout[]] = [',
    ...versions.map((version) => {
      const create = version === latest ? 'createPeerCodec' : `createPeerCodecOf${version}`;
      return `{ since: ${version}, hash: ${hashOf(version)}, createCodec: ${create} },`;
    }),
    '];',
    '',
  );
}

function printOlderFactory(printer: Printer, { union, messages }: MessageShapes, version: number): void {
  const file = olderLayoutFile(version);
  const write = printer.value(inMessages(file, `write${union.name}Of${version}`));
  const read = printer.value(inMessages(file, `read${union.name}Of${version}`));
  const checksum = printer.type(inMessages('byte-reader', 'Checksum'));
  const reader = printer.value(inMessages('byte-reader', 'ByteReader'));
  const sealer = printer.value(inMessages('sealer', 'Sealer'));
  printer.print('');
  printer.doc(`As createPeerCodec, for version ${version} of the cluster.`);
  printer.print(
    `function createPeerCodecOf${version}(checksum: ${checksum}): PeerCodec {`,
    `const reader = new ${reader}();`,
    `const sealer = new ${sealer}(checksum);`,
    `const readMessage = () => ${read}(reader${messages.some(holdsSeal) ? ', checksum' : ''});`,
    'return {',
    '...createPeerCodec(checksum),',
    `encodePeerMessage: (message, writer) => ${write}(message, writer, sealer),`,
    'decodePeerMessage: (bytes, offset, end) => reader.whole(bytes, offset, end, readMessage),',
    '};',
    '}',
  );
}

function printFactory(printer: Printer, shapes: MessageShapes): void {
  const sealed = shapes.records.filter((record) => record.isSealed);
  const union = shapes.union.name;
  const reader = printer.value(inMessages('byte-reader', 'ByteReader'));
  const sealer = printer.value(inMessages('sealer', 'Sealer'));
  const write = printer.value(inMessages('write-messages', `write${union}`));
  const read = printer.value(inMessages('read-messages', `read${union}`));
  const checksum = printer.type(inMessages('byte-reader', 'Checksum'));
  const opened = sealed.map((record) => ({
    name: record.name,
    read: printer.value(sealFunction('read', record)),
  }));
  printer.doc(
    '`checksum` protects sealed records. It must be the same function for every server and every disk.',
  );
  printer.print(
    `export function createPeerCodec(checksum: ${checksum}): PeerCodec {`,
    `const reader = new ${reader}();`,
    `const sealer = new ${sealer}(checksum);`,
    `const readMessage = () => ${read}(reader${shapes.messages.some(holdsSeal) ? ', checksum' : ''});`,
    ...opened.map((record) => `const open${record.name} = () => ${record.read}(reader, checksum);`),
    'return {',
    `encodePeerMessage: (message, writer) => ${write}(message, writer, sealer),`,
    'decodePeerMessage: (bytes, offset, end) => reader.whole(bytes, offset, end, readMessage),',
  );
  for (const record of sealed) {
    printer.print(
      `seal${record.name}: (record) => ${printer.value(sealFunction('seal', record))}(record, sealer),`,
      `copy${record.name}: (records, copy) => ${printer.value(sealFunction('copy', record))}(records, copy, sealer),`,
      `open${record.name}: (bytes, offset, end) => reader.whole(bytes, offset, end, open${record.name}),`,
    );
  }
  printer.print('};', '}');
}
