/** Converts lease ids to byte strings, for use as index keys. */
import { type ByteString, byteString } from './byte-string.ts';

const bytes = new Uint8Array(8);
const view = new DataView(bytes.buffer);

/** The id as 8 big-endian bytes, so that names sort like unsigned ids. */
export function leaseName(id: bigint): ByteString {
  view.setBigInt64(0, id);
  return byteString(bytes);
}
