/** The lines of traces, as people and programs save them. */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { type ReadLine, readLines } from '../../../tools/trace/read-lines.ts';
import { newDirectory } from '../../setup/new-directory.ts';

function fileWith(bytes: string | Uint8Array): string {
  const directory = newDirectory();
  writeFileSync(join(directory, 'text'), bytes);
  return join(directory, 'text');
}

async function valuesOf(bytes: string | Uint8Array): Promise<readonly ReadLine[]> {
  const lines: ReadLine[] = [];
  for await (const line of readLines(fileWith(bytes))) lines.push(line);
  return lines;
}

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
      'line 1 is not UTF-8 text',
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
