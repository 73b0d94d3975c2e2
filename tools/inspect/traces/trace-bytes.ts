/** Loads trace files into memory, up to a limit, and unpacks those that are gzipped. */

import { isGzip } from '../../../runtime/node/text-files/decode-text.ts';

/** The subset of the browser's `File` that is used here. */
export interface TraceFile {
  readonly name: string;
  readonly size: number;
  arrayBuffer(): Promise<ArrayBuffer>;
}

export interface TraceBytes {
  readonly bytes: Uint8Array;
  /** False if the gzip data is cut off or corrupt. `bytes` are then those before that place. */
  readonly isComplete: boolean;
}

/** For all files that are opened together, after unpacking. Browsers end a tab that holds much more. */
export const MAX_TRACE_BYTES = 512 * 1_048_576;
export const BROKEN_GZIP = 'its gzip data is incomplete or corrupt';
const TOO_LARGE =
  `the traces have more than ${MAX_TRACE_BYTES / 1_048_576} MiB when unpacked. ` +
  'Open fewer files, or only their last lines';

/** A stream that fails discards what it has not delivered, so it gets its input in small slices. */
const SLICE_BYTES = 16_384;
/** Compressed data looks like a header once in 100 MB, so more misses than this mean that it is corrupt. */
const MAX_FALSE_HEADERS = 16;

/** `room` is the number of bytes that it may have. Rejects with an Error that says why, and what to do. */
export async function bytesOf(file: TraceFile, room: number): Promise<TraceBytes> {
  if (file.size > room) throw new Error(TOO_LARGE);
  const packed = new Uint8Array(await file.arrayBuffer());
  if (!isGzip(packed)) return { bytes: packed, isComplete: true };
  const members: Unpacked[] = [];
  let size = 0;
  for (let rest = packed; rest.length > 0 && members.at(-1)?.isComplete !== false; ) {
    const [member, end] = await firstMember(rest, room - size);
    members.push(member);
    size += member.size;
    rest = rest.subarray(end);
  }
  const bytes = new Uint8Array(size);
  let at = 0;
  for (const chunk of members.flatMap(({ chunks }) => chunks)) {
    bytes.set(chunk, at);
    at += chunk.length;
  }
  const isComplete = members.every((member) => member.isComplete);
  if (!isComplete && !bytes.includes(0x0a)) throw new Error(`${BROKEN_GZIP}. Copy it again`);
  return { bytes, isComplete };
}

interface Unpacked {
  readonly chunks: readonly Uint8Array[];
  readonly size: number;
  readonly isComplete: boolean;
}

/**
 * A gzip file may consist of several concatenated members. Browsers decompress only one at a time and do not
 * report where it ends, so each possible end is tried.
 */
async function firstMember(bytes: Uint8Array, room: number): Promise<readonly [Unpacked, end: number]> {
  for (let misses = 0, end = nextStart(bytes, 1); ; misses += 1, end = nextStart(bytes, end + 1)) {
    const member = await unpacked(bytes.subarray(0, end), room);
    if (member.isComplete || end === bytes.length || misses === MAX_FALSE_HEADERS) return [member, end];
  }
}

async function unpacked(bytes: Uint8Array, room: number): Promise<Unpacked> {
  const slices = new ReadableStream({
    start(queue) {
      for (let at = 0; at < bytes.length; at += SLICE_BYTES)
        queue.enqueue(bytes.subarray(at, at + SLICE_BYTES));
      // The stream takes this only when it has delivered all else. After that, it may fail as cut off.
      queue.enqueue(new Uint8Array());
      queue.close();
    },
  });
  const reader = slices.pipeThrough(new DecompressionStream('gzip')).getReader();
  const chunks: Uint8Array[] = [];
  for (let size = 0; size <= room; size += (chunks.at(-1) as Uint8Array).length) {
    const read = await reader.read().catch(() => null);
    if (read === null || read.done) return { chunks, size, isComplete: read !== null };
    chunks.push(read.value);
  }
  await reader.cancel();
  throw new Error(TOO_LARGE);
}

/** The next offset that looks like a gzip header (deflate, 8, is the only method), or the end. */
function nextStart(bytes: Uint8Array, from: number): number {
  for (let at = bytes.indexOf(0x1f, from); at >= 0; at = bytes.indexOf(0x1f, at + 1))
    if (bytes[at + 1] === 0x8b && bytes[at + 2] === 8 && (bytes[at + 3] as number) < 0x20) return at;
  return bytes.length;
}
