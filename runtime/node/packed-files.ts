/** Recognizes packed files by their first bytes. Only gzip is unpacked. */
import { RaftError } from '../raft/errors.ts';
import { codeOf } from '../raft/value-kinds.ts';

/** The file is damaged, or only other programs can unpack it. */
export class PackedFileError extends RaftError {
  override readonly name = 'PackedFileError';
}

/** As many bytes as `refusePacked` looks at. */
export const START_BYTES = 512;

/** `at`: where the first bytes are, if it is not the beginning. */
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

/** Throws PackedFileError if the bytes begin a packed file. */
export function refusePacked(start: Uint8Array): void {
  const found = packings.find(({ start: first, at = 0 }) => hasText(start, first, at));
  if (found !== undefined) throw packedWith(found.name, found.command);
}

/** Throws PackedFileError if the unpacked bytes begin a packed file again. */
export function refusePackedTwice(start: Uint8Array): void {
  if (isGzip(start)) throw packedWith('gzip twice', 'gunzip');
  refusePacked(start);
}

/** Translates an error of zlib. */
export function gzipDamage(cause: unknown): PackedFileError {
  const isCut = codeOf(cause) === 'Z_BUF_ERROR';
  const state = isCut ? 'incomplete' : 'damaged';
  return new PackedFileError(`it is packed with gzip, and ${state}. Copy it again`, { cause });
}

function packedWith(name: string, command: string): PackedFileError {
  return new PackedFileError(`it is packed with ${name}. Unpack it with \`${command}\`, and open the result`);
}

function hasText(bytes: Uint8Array, text: string, at: number): boolean {
  for (let place = 0; place < text.length; place++)
    if (bytes[at + place] !== text.charCodeAt(place)) return false;
  return true;
}
