/** Decodes strings in HPACK's Huffman code (RFC 7541 §5.2 and Appendix B). */

/**
 * The code length in bits for each byte value and for the end-of-string symbol, as one base-36 digit each.
 * The code is canonical: the codes of one length are consecutive numbers, in the order of the bytes.
 */
const CODE_LENGTHS =
  'dnsssssssoussussssssssusssssssss6aacd68baa8b8666555666666678f6cad67777777777777777777777878djde6f565' +
  '65666577666567655677777fbedskmkkmmmnmnnnnnonoomnonnnnlmnmnnomlkmmnnlnmmolmnnllmlnmnnkmmmnmmnqqkjmnmp' +
  'qqqrrqopjlqrrqrollqqsrrrkoklmllnmmppooqnqrqqrrrrrsrrrrrqu';

const END_OF_STRING = 256;
const LONGEST_CODE = 30;

/** The codes of one length. */
interface Row {
  readonly firstCode: number;
  /** The bytes with consecutive codes. */
  readonly bytes: readonly number[];
}

/** By the length of the codes. */
const ROWS: readonly Row[] = codeRows();

function codeRows(): Row[] {
  const lengths = Array.from(CODE_LENGTHS, (digit) => Number.parseInt(digit, 36));
  const rows: Row[] = [];
  let code = 0;
  for (let length = 0; length <= LONGEST_CODE; length += 1) {
    const bytes = [...lengths.keys()].filter((byte) => lengths[byte] === length);
    rows.push({ firstCode: code, bytes });
    code = (code + bytes.length) * 2;
  }
  return rows;
}

/** Returns a Latin-1 string, or undefined if the code is invalid. */
export function huffmanText(encoded: Uint8Array): string | undefined {
  // The shortest code has five bits.
  const text = Buffer.allocUnsafe(Math.ceil((encoded.length * 8) / 5));
  let textBytes = 0;
  let code = 0;
  let length = 0;
  for (let bit = 0; bit < encoded.length * 8; bit += 1) {
    code = (code << 1) | (((encoded[bit >> 3] as number) >> (7 - (bit & 7))) & 1);
    length += 1;
    const { firstCode, bytes } = ROWS[length] as Row;
    const byte = bytes[code - firstCode];
    if (byte === undefined) continue;
    if (byte === END_OF_STRING) return undefined;
    text[textBytes++] = byte;
    code = 0;
    length = 0;
  }
  // Valid padding is at most seven bits, all set to 1.
  const isPadded = length < 8 && code === (1 << length) - 1;
  return isPadded ? text.toString('latin1', 0, textBytes) : undefined;
}
