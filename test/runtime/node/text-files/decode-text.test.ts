import { expect, test } from 'vitest';
import { decodeText, NotUtf8Error } from '../../../../runtime/node/text-files/decode-text.ts';

const utf8 = (text: string) => new TextEncoder().encode(text);

function utf16(text: string, isBigEndian: boolean): Uint8Array {
  const units = Buffer.from(`\uFEFF${text}`, 'utf16le');
  return isBigEndian ? units.swap16() : units;
}

test.each([
  ['UTF-8', utf8('é\nb')],
  ['UTF-8 with a byte-order mark', utf8('\uFEFFé\nb')],
  ['UTF-16, the lower byte first', utf16('é\nb', false)],
  ['UTF-16, the higher byte first', utf16('é\nb', true)],
  ['lines that end as on Windows', utf8('é\r\nb')],
])('a text file may be %s', (_, bytes) => {
  expect(decodeText(bytes)).toBe('é\nb');
});

test.each([
  ['a code page of Windows', [0x61, 0x0a, 0xe9, 0x62], 'line 2 has the byte 0xE9'],
  ['a character that is cut off at the end', [0x0a, 0x0a, 0xc3], 'line 3 has the byte 0xC3'],
  ['UTF-16 without a byte-order mark', [0x61, 0x00, 0x0a, 0x00], 'line 1 has a zero byte'],
])('%s is rejected with its line number', (_, bytes, reason) => {
  const decode = () => decodeText(new Uint8Array(bytes));

  expect(decode).toThrow(NotUtf8Error);
  expect(decode).toThrow(reason);
});
