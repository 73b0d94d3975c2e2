/** Detects compressed files and archives by their magic bytes. Only gzip is decompressed. */
import { RaftError } from '../../base/errors.ts';
import { codeOf } from '../../base/value-kinds.ts';

/** The file is corrupt, or needs an external tool to unpack it. */
export class PackedFileError extends RaftError {
  override readonly name = 'PackedFileError';
}

/** The number of leading bytes that `throwIfPacked` needs. */
export const START_BYTES = 512;

/** `start` is the magic string, and `at` its offset if that is not 0. */
const packings: readonly {
  readonly name: string;
  readonly start: string;
  readonly at?: number;
  readonly command: string;
}[] = [
  { name: 'zip', start: 'PK\x03\x04', command: 'unzip' },
  { name: 'zstd', start: '\x28\xb5\x2f\xfd', command: 'unzstd' },
  { name: 'xz', start: '\xfd7zXZ\0', command: 'unxz' },
  { name: 'bzip2', start: 'BZh91AY&SY', command: 'bunzip2' },
  { name: 'lz4', start: '\x04\x22\x4d\x18', command: 'unlz4' },
  { name: '7-Zip', start: '7z\xbc\xaf\x27\x1c', command: '7z x' },
  { name: 'tar', start: '\0ustar', at: 256, command: 'tar -xf' },
];

export function isGzip(start: Uint8Array): boolean {
  return start[0] === 0x1f && start[1] === 0x8b;
}

/** Throws PackedFileError if these are the first bytes of an archive or a compressed file. */
export function throwIfPacked(start: Uint8Array): void {
  const found = packings.find(({ start: first, at = 0 }) => hasText(start, first, at));
  if (found !== undefined) throw packedWith(found.name, found.command);
}

/** Throws PackedFileError if the decompressed content is itself an archive or compressed. */
export function throwIfPackedTwice(start: Uint8Array): void {
  if (isGzip(start)) throw packedWith('gzip twice', 'gunzip');
  throwIfPacked(start);
}

/** Converts a zlib error to a PackedFileError. */
export function gzipDamage(cause: unknown): PackedFileError {
  const isCut = codeOf(cause) === 'Z_BUF_ERROR';
  const state = isCut ? 'incomplete' : 'damaged';
  return new PackedFileError(`it is packed with gzip, and ${state}. Copy it again`, { cause });
}

function packedWith(name: string, command: string): PackedFileError {
  return new PackedFileError(`it is packed with ${name}. Unpack it with \`${command}\`, and open the result`);
}

function hasText(bytes: Uint8Array, text: string, at: number): boolean {
  for (let index = 0; index < text.length; index++)
    if (bytes[at + index] !== text.charCodeAt(index)) return false;
  return true;
}
