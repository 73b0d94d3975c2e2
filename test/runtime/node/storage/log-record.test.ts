import { expect, it } from 'vitest';
import { createPeerCodec } from '../../../../generated/messages/peer-codec.ts';
import { LogRecord } from '../../../../generated/vocabulary.ts';
import { crc32 } from '../../../../runtime/base/checksum.ts';
import { entry } from './entries.ts';

it('a log entry can be used like a plain object, even after it was sealed', () => {
  const plain = entry(7, 2, 'apple');
  const record = new LogRecord(plain, plain.command);
  const copies = () => [record, { ...record }, structuredClone(record)];
  expect(copies()).toEqual([plain, plain, plain]);
  expect(record.command).toBe(plain.command);

  const sealed = createPeerCodec(crc32).sealLogEntry(record);

  expect(copies()).toEqual([plain, plain, plain]);
  expect(record.command.buffer).toBe(sealed.buffer);
});
