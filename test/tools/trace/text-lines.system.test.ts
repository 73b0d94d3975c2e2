/** The lines of traces, as people and programs save them. */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { readTextLines, type TextLine } from '../../../runtime/node/text-files/read-text-lines.ts';
import { type ReadLine, readLines } from '../../../tools/trace/read-lines.ts';
import { newDirectory } from '../../setup/new-directory.ts';

function fileWith(bytes: string | Uint8Array): string {
  const directory = newDirectory();
  writeFileSync(join(directory, 'text'), bytes);
  return join(directory, 'text');
}

async function linesOf(bytes: string | Uint8Array): Promise<readonly TextLine[]> {
  const lines: TextLine[] = [];
  for await (const read of readTextLines(fileWith(bytes))) lines.push(...read.lines);
  return lines;
}

async function valuesOf(bytes: string | Uint8Array): Promise<readonly ReadLine[]> {
  const lines: ReadLine[] = [];
  for await (const line of readLines(fileWith(bytes))) lines.push(line);
  return lines;
}

const utf16 = (text: string) => Buffer.from(`\ufeff${text}`, 'utf16le');
/** Its code unit has the byte of a line feed: U+0A0A, a letter of Gurmukhi, and U+010A. */
const tricky = 'Ċਊ語\u2028é';

describe('the lines of a text file', () => {
  it.each([
    ['UTF-8', Buffer.from(`a\n${tricky}\n\nb`)],
    ['UTF-8 with a byte-order mark, from Windows', Buffer.from(`\ufeffa\r\n${tricky}\r\n\r\nb\r\n`)],
    ['UTF-16, the lower byte first', utf16(`a\r\n${tricky}\r\n\r\nb`)],
    ['UTF-16, the higher byte first', utf16(`a\n${tricky}\n\nb\n`).swap16()],
  ])('in %s are the same', async (_, bytes) => {
    const lines = await linesOf(bytes);

    expect(lines.map(({ number, text }) => [number, text])).toEqual([
      [1, 'a'],
      [2, tricky],
      [3, ''],
      [4, 'b'],
    ]);
  });

  it.each([
    ['UTF-8', (text: string) => Buffer.from(text)],
    ['UTF-16', utf16],
    ['UTF-16, the higher byte first', (text: string) => utf16(text).swap16()],
  ])('in %s may be longer than what is read at once, and cut anywhere', async (_, encode) => {
    const texts = ['é', '語'.repeat(700_001), 'x'.repeat(1_048_575), tricky, '語'.repeat(3)];

    const lines = await linesOf(encode(texts.join('\n')));

    expect(lines.map(({ text }) => text === texts.shift())).toEqual([true, true, true, true, true]);
  });

  it.each(['', '\ufeff', 'a', '\ufeffa'])('are found in the short file %j', async (text) => {
    expect((await linesOf(text)).map((line) => line.text)).toEqual(text.endsWith('a') ? ['a'] : []);
  });

  it('that are not text are marked, and the others are read', async () => {
    const lines = await linesOf(Buffer.from('a\nM\xfcller\n\0\né\n', 'latin1'));

    expect(lines.map(({ problem }) => problem?.message ?? null)).toEqual([
      null,
      expect.stringContaining('line 2 has the byte 0xFC'),
      expect.stringContaining('line 3 has a zero byte'),
      expect.stringContaining('line 4 has the byte 0xE9'),
    ]);
  });
});

describe('the lines of a trace', () => {
  const life = '{"kind":"life","server":"é"}';
  const step = '{"kind":"step","at":[{}]}';
  const torn = Buffer.from(life).subarray(0, -3);

  it('may have blank lines and blanks around them, and keep their numbers', async () => {
    const lines = await valuesOf(`\ufeff\r\n\n  ${life}  \r\n\n${step}\t\n\n`);

    expect(lines.map(({ number }) => number)).toEqual([3, 5]);
  });

  it('may be torn within a character where a process was killed, and nowhere else', async () => {
    const lines = await valuesOf(Buffer.concat([torn, Buffer.from(`\n${life}\n`), torn]));

    expect(lines.map(({ value }) => value !== null)).toEqual([false, true, false]);
    await expect(valuesOf(Buffer.concat([torn, Buffer.from(`\n${step}\n`)]))).rejects.toThrow(
      'line 1 has the byte 0xC3',
    );
  });

  it.each([
    [`${life}\n\n${step},`, 3, 'this is not JSON'],
    [`\n[${life}]x`, 2, 'this begins a JSON array. Put each object'],
  ])('that were changed are not taken for torn ones: %j', async (text, line, message) => {
    await expect(valuesOf(text)).rejects.toThrow(
      expect.objectContaining({ line, message: expect.stringContaining(message) }),
    );
  });
});
