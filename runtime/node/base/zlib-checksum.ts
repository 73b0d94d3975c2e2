/** The CRC-32 of entries on the wire and on disk. Long inputs are passed to zlib. */

import { crc32 as zlibCrc32 } from 'node:zlib';
import type { Checksum } from '../../../generated/messages/byte-reader.ts';
import { crc32 } from '../../base/checksum.ts';

/** For shorter inputs, creating the view that zlib needs takes longer than computing the checksum. */
const SHORT_BYTES = 320;

export const zlibChecksum: Checksum = (bytes, start, end) =>
  end - start <= SHORT_BYTES
    ? crc32(bytes, start, end)
    : zlibCrc32(new Uint8Array(bytes.buffer, bytes.byteOffset + start, end - start));
