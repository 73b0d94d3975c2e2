/** Text files that were packed, joined, cut off or packed with another program. */
import { constants } from 'node:buffer';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { describe, expect, it } from 'vitest';
import { readTextFile, unpackedChunks } from '../../../../runtime/node/text-files/read-text-file.ts';
import { readTextLines } from '../../../../runtime/node/text-files/read-text-lines.ts';
import { newDirectory } from '../../../setup/new-directory.ts';

function fileWith(bytes: Uint8Array): string {
  const directory = newDirectory();
  writeFileSync(join(directory, 'file'), bytes);
  return join(directory, 'file');
}

/** Reads the file in both ways: at once, and line by line. */
const readings: readonly (readonly [string, (path: string) => Promise<string>])[] = [
  ['at once', async (path) => readTextFile(path)],
  [
    'line by line',
    async (path) => {
      const texts: string[] = [];
      for await (const { lines } of readTextLines(path)) for (const { text } of lines) texts.push(text);
      return texts.join('\n');
    },
  ],
];

const text = ['é', ...Array.from({ length: 50 }, (_, line) => `line ${line} ${Math.sqrt(line)}`)].join('\n');
const packed = gzipSync(text);
const [start, end] = [Buffer.from(text).subarray(0, 333), Buffer.from(text).subarray(333)];
const changed = Buffer.from(packed);
changed[packed.length - 100] = (packed[packed.length - 100] as number) ^ 0xff;

describe.each(readings)('a text file that is read %s', (_, read) => {
  it.each([
    ['packed with gzip', packed],
    ['packed in two parts that were joined', Buffer.concat([gzipSync(start), gzipSync(end)])],
    ['packed and followed by zeros, as on a tape', Buffer.concat([packed, Buffer.alloc(100)])],
    ['saved with a byte-order mark, and packed', gzipSync(`\ufeff${text}`)],
    ['saved on Windows, and packed', gzipSync(text.replaceAll('\n', '\r\n'))],
    ['saved as UTF-16, and packed', gzipSync(Buffer.from(`\ufeff${text}`, 'utf16le'))],
  ])('may be %s', async (__, bytes) => {
    expect(await read(fileWith(bytes))).toBe(text);
  });

  it.each([
    [
      'a part of a packed file',
      packed.subarray(0, -20),
      'it is packed with gzip, and incomplete. Copy it again',
    ],
    ['the first bytes of a packed file', packed.subarray(0, 5), 'packed with gzip, and incomplete'],
    ['a damaged packed file', changed, 'it is packed with gzip, and damaged. Copy it again'],
    ['a file that was packed twice', gzipSync(packed), 'packed with gzip twice. Unpack it with `gunzip`'],
    ['a zip file', Buffer.from('PK\x03\x04\x14'), 'it is packed with zip. Unpack it with `unzip`, and open'],
    ['zstd', Buffer.from('28b52ffd04', 'hex'), '`unzstd`'],
    ['xz', Buffer.from('fd377a585a0000', 'hex'), '`unxz`'],
    ['bzip2', Buffer.from('BZh91AY&SY\xf0', 'latin1'), '`bunzip2`'],
    ['an archive', archive(), '`tar -xf`'],
    ['a packed archive', gzipSync(archive()), '`tar -xf`'],
  ])('cannot be %s', async (__, bytes, reason) => {
    await expect(read(fileWith(bytes))).rejects.toThrow(reason);
  });

  it('may begin like the name of a packing', async () => {
    for (const plain of ['PK', 'BZh9', '7z', `${'x'.repeat(257)}ustar`, ''])
      expect(await read(fileWith(Buffer.from(plain)))).toBe(plain);
  });
});

it.each([
  ['is packed with another program', Buffer.from('PK\x03\x04'.padEnd(1000))],
  ['was packed twice', gzipSync(packed)],
])('a file that %s is closed when it is rejected', async (_, bytes) => {
  let isOpen = true;
  async function* file() {
    try {
      for (;;) yield bytes;
    } finally {
      isOpen = false;
    }
  }

  await expect(unpackedChunks(file()).next()).rejects.toThrow('it is packed');
  expect(isOpen).toBe(false);
});

it('a packed file may be larger than the memory for a string, if its lines are read one by one', async () => {
  const line = Buffer.alloc(constants.MAX_STRING_LENGTH / 16, 'x');
  line[line.length - 1] = 0x0a;
  const path = fileWith(Buffer.concat(Array(17).fill(gzipSync(line, { level: 1 }))));

  let count = 0;
  for await (const { lines } of readTextLines(path)) count += lines.length;

  expect(count).toBe(17);
  expect(() => readTextFile(path)).toThrow(
    'the text has more than 512 MB, and at most 512 MB can be read at once',
  );
});

/** The first block of a tar file. */
function archive(): Buffer {
  const block = Buffer.alloc(1024);
  block.write('history.edn');
  block.write('ustar', 257);
  return block;
}
