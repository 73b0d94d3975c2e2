/** Text files as people and programs save them. */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { describe, expect, it } from 'vitest';
import { LineDecoder } from '../../../../runtime/node/text-files/decode-text.ts';
import { readTextFile, readTextLines } from '../../../../runtime/node/text-files/read-text-file.ts';
import { newDirectory } from '../../../setup/new-directory.ts';

function fileWith(bytes: string | Uint8Array): string {
  const path = join(newDirectory(), 'file');
  writeFileSync(path, bytes);
  return path;
}

async function readByLines(path: string): Promise<string> {
  const texts: string[] = [];
  for await (const { lines } of readTextLines(path))
    for (const { text, problem } of lines) {
      if (problem !== null) throw problem;
      texts.push(text);
    }
  return texts.join('\n');
}

const utf16 = (text: string) => Buffer.from(`\ufeff${text}`, 'utf16le');
/** In UTF-16, Ċ and ਊ contain the byte of a line feed. */
const text = 'a\nĊਊ語\u2028é😀\n\n\ufffd';
const windows = text.replaceAll('\n', '\r\n');
const encodings = [
  ['UTF-8', Buffer.from(text)],
  ['UTF-8 with a byte-order mark and CRLF', Buffer.from(`\ufeff${windows}`)],
  ['UTF-16, little-endian, with CRLF', utf16(windows)],
  ['UTF-16, big-endian', utf16(text).swap16()],
] as const;

describe.each([
  ['at once', async (path: string) => readTextFile(path)],
  ['line by line', readByLines],
])('a text file that is read %s', (_, read) => {
  it.each(encodings)('may be %s, also gzipped', async (__, bytes) => {
    expect([await read(fileWith(bytes)), await read(fileWith(gzipSync(bytes)))]).toEqual([text, text]);
  });

  it('may be joined from gzipped files', async () => {
    expect(await read(fileWith(Buffer.concat([gzipSync('a\nb'), gzipSync('c')])))).toBe('a\nbc');
  });

  it('may be empty', async () => {
    for (const empty of ['', '\ufeff', gzipSync('')]) expect(await read(fileWith(empty))).toBe('');
  });

  it('may be longer than a chunk', async () => {
    const long = `é\n${'語'.repeat(700_001)}\nb`;

    for (const bytes of [long, gzipSync(long)]) expect((await read(fileWith(bytes))) === long).toBe(true);
  });

  it.each([
    ['a code page of Windows', Buffer.from('a\nMüller', 'latin1'), 'line 2 is not UTF-8 text. Save'],
    ['cut off within a character', Buffer.from('\n\né').subarray(0, -1), 'line 3 is not UTF-8 text'],
    ['UTF-16 without a byte-order mark', Buffer.from('a\nb', 'utf16le'), 'line 1 is not UTF-8 text'],
    ['a zip file', Buffer.from('PK\x03\x04\x14\0'), 'unpack it if it is an archive, such as zip'],
    ['a part of a gzipped file', gzipSync(text).subarray(0, -10), 'its gzip data is incomplete or corrupt'],
  ])('cannot be %s', async (__, bytes, reason) => {
    await expect(read(fileWith(bytes))).rejects.toThrow(reason);
  });

  it('must exist', async () => {
    await expect(read(join(newDirectory(), 'none'))).rejects.toThrow('ENOENT');
  });
});

it.each(encodings)('a file in %s may be split into chunks at any byte', (_, bytes) => {
  const decoder = new LineDecoder(bytes);

  const lines = [...bytes].flatMap((byte, at) => decoder.take(Uint8Array.of(byte), at === bytes.length - 1));

  expect(lines).toEqual(text.split('\n').map((line, at) => ({ number: at + 1, text: line, problem: null })));
});

it('the lines after an invalid one are still read', () => {
  const bytes = Buffer.from('a\nMüller\n\0\nb', 'latin1');

  const lines = new LineDecoder(bytes).take(bytes, true);

  expect(lines.map(({ problem }) => problem === null)).toEqual([true, false, false, true]);
});
