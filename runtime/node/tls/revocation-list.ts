/**
 * Reads the serial numbers in certificate revocation lists (RFC 5280 §5.1). As in etcd, nothing else in a
 * list counts. OpenSSL's own check would reject every certificate once a list has expired, or if one CA of
 * the chain has no list, and so stop a cluster that ran on etcd.
 */

const INTEGER = 0x02;
const SEQUENCE = 0x30;
const TIMES = [0x17, 0x18];

interface DerValue {
  readonly tag: number;
  readonly content: Buffer;
}

/** `file` has one list in DER, or any number in PEM. Throws if it has anything else. */
export function revokedSerialNumbers(file: Buffer): ReadonlySet<bigint> {
  const blocks = [...file.toString('latin1').matchAll(/-----BEGIN X509 CRL-----([^-]+)-----END/g)];
  const lists = blocks.length === 0 ? [file] : blocks.map(([, text = '']) => Buffer.from(text, 'base64'));
  return new Set(lists.flatMap(serialNumbersIn));
}

function serialNumbersIn(der: Buffer): bigint[] {
  const [list] = valuesIn(der);
  const fields = fieldsOf(fieldsOf(list)[0]);
  // The entries, if any, follow the dates. In a certificate, which looks similar, the dates are nested.
  const lastDate = fields.findLastIndex(({ tag }) => TIMES.includes(tag));
  if (lastDate < 0) throw notAList();
  const entries = fields[lastDate + 1];
  if (entries?.tag !== SEQUENCE) return [];
  return fieldsOf(entries).map((entry) => {
    const [serialNumber] = fieldsOf(entry);
    if (serialNumber?.tag !== INTEGER) throw notAList();
    const { content } = serialNumber;
    return BigInt.asIntN(8 * content.length, BigInt(`0x0${content.toString('hex')}`));
  });
}

function fieldsOf(value: DerValue | undefined): DerValue[] {
  if (value?.tag !== SEQUENCE) throw notAList();
  return valuesIn(value.content);
}

function valuesIn(der: Buffer): DerValue[] {
  const values: DerValue[] = [];
  for (let at = 0; at < der.length; ) {
    // A length below 128 is one byte. Otherwise that byte has the number of bytes of the length.
    const first = der[at + 1] ?? 0;
    const lengthBytes = first < 128 ? 0 : first - 128;
    const start = at + 2 + lengthBytes;
    if (start > der.length || lengthBytes > 4 || first === 128) throw notAList();
    const end = start + (lengthBytes === 0 ? first : der.readUIntBE(at + 2, lengthBytes));
    if (end > der.length) throw notAList();
    values.push({ tag: der[at] as number, content: der.subarray(start, end) });
    at = end;
  }
  return values;
}

const notAList = () => new Error('it is not a certificate revocation list, or it is truncated');
