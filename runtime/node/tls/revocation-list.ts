/**
 * Reads the issuers and serial numbers in certificate revocation lists (RFC 5280 §5.1). As in etcd,
 * signatures and dates do not count. OpenSSL's own check would reject every certificate once a list has
 * expired, or if one CA of the chain has no list, and so stop a cluster that ran on etcd.
 */

import { isUtf8 } from 'node:buffer';

const INTEGER = 0x02;
const SEQUENCE = 0x30;
const EXTENSIONS = 0xa3;
const TIMES = [0x17, 0x18];
const WIDE_STRINGS = [0x1c, 0x1e];
/** The entry extension by which an indirect list revokes certificates of other issuers (§5.3.3). */
const CERTIFICATE_ISSUER = Buffer.from('0603551d1d', 'hex');
/** The attributes of a name that count. Go's `CreateCRL` drops the others, such as an email address. */
const COMPARED_ATTRIBUTE = /^5504(0[35-9ab]|11)$/;

/** `issuer` is a result of `issuerIn`, or '' if the list applies to every issuer. */
export type RevocationList = { readonly issuer: string; readonly serialNumbers: ReadonlySet<bigint> };

interface DerValue {
  readonly tag: number;
  readonly content: Buffer;
}

/** `file` has one or more lists, all in DER or all in PEM. Throws if it has anything else. */
export function revocationListsIn(file: Buffer): readonly RevocationList[] {
  const blocks = [...file.toString('latin1').matchAll(/-----BEGIN X509 CRL-----([^-]+)-----END/g)];
  // DER and UTF-16 have such bytes. A list in either would be skipped, like the text around PEM blocks.
  if (blocks.length > 0 && file.some((byte) => byte <= INTEGER))
    throw new Error('it mixes PEM with DER or UTF-16. Convert all its lists to PEM, and save them as UTF-8');
  const parts = blocks.length === 0 ? [file] : blocks.map(([, text = '']) => Buffer.from(text, 'base64'));
  // A file may be padded with zeros.
  const lists = parts.flatMap(valuesIn).flatMap((value) => (value.tag === 0 ? [] : listIn(value)));
  if (lists.length < parts.length) throw notAList();
  return lists;
}

/** `certificate` is in DER. */
export function isRevoked(lists: readonly RevocationList[], serialNumber: bigint, certificate: Buffer) {
  const issuers = lists.filter((list) => list.serialNumbers.has(serialNumber)).map(({ issuer }) => issuer);
  if (issuers.length === 0) return false;
  try {
    return issuers.includes('') || issuers.includes(issuerIn(signedFieldsIn(certificate)));
  } catch {
    // OpenSSL accepts encodings that DER forbids. They must not get a certificate past its revocation.
    return true;
  }
}

interface Extension {
  /** The object identifier in hex. */
  readonly id: string;
  readonly isCritical: boolean;
  readonly value: Buffer;
}

/** The extensions of a certificate in DER. Throws if it is malformed. */
export function extensionsIn(certificate: Buffer): Extension[] {
  const tagged = signedFieldsIn(certificate).filter(({ tag }) => tag === EXTENSIONS);
  const extensions = tagged.flatMap(({ content }) => valuesIn(content)).flatMap(fieldsOf);
  return extensions.map((extension) => {
    const [id, second, third] = fieldsOf(extension).map(({ content }) => content);
    if (id === undefined || second === undefined) throw new Error('An extension has no value.');
    return { id: id.toString('hex'), isCritical: third !== undefined, value: third ?? second };
  });
}

/** The signature algorithm of a certificate in DER, with its parameters, in hex. Throws if malformed. */
export const signatureAlgorithmOf = (certificate: Buffer) =>
  fieldsOf(valuesIn(certificate)[0])[1]?.content.toString('hex') ?? '';

function listIn(list: DerValue): RevocationList {
  const fields = fieldsOf(fieldsOf(list)[0]);
  // The entries, if any, follow the dates. In a certificate, which looks similar, the dates are nested.
  const lastDate = fields.findLastIndex(({ tag }) => TIMES.includes(tag));
  if (lastDate < 0) throw notAList();
  const entries = fields[lastDate + 1];
  const serialNumbers = (entries?.tag === SEQUENCE ? fieldsOf(entries) : []).map((entry) => {
    const [serialNumber] = fieldsOf(entry);
    if (serialNumber?.tag !== INTEGER) throw notAList();
    const { content } = serialNumber;
    return BigInt.asIntN(8 * content.length, BigInt(`0x0${content.toString('hex')}`));
  });
  const issuer = entries?.content.includes(CERTIFICATE_ISSUER) ? '' : issuerIn(fields);
  return { issuer, serialNumbers: new Set(serialNumbers) };
}

const signedFieldsIn = (der: Buffer) => fieldsOf(fieldsOf(valuesIn(der)[0])[0]);

/** Ignores string types, case, spaces and order (§7.1): a missed match would admit a revoked certificate. */
function issuerIn(signedFields: DerValue[]): string {
  // In a list as in a certificate, the first sequence is the signature algorithm.
  const [, name] = signedFields.filter(({ tag }) => tag === SEQUENCE);
  const attributes = fieldsOf(name).flatMap(({ content }) => valuesIn(content).map(fieldsOf));
  const compared = attributes.flatMap(([type, value]) => {
    const id = type?.content.toString('hex') ?? '';
    if (value === undefined || !COMPARED_ATTRIBUTE.test(id)) return [];
    return `${id}=${stringIn(value)
      .normalize('NFKC')
      .toUpperCase()
      .replace(/[\s\p{Cc}]/gu, '')}`;
  });
  return compared.sort().join();
}

/** A UniversalString is read like a BMPString, which adds a NUL to each character below U+10000. */
function stringIn({ tag, content }: DerValue): string {
  if (WIDE_STRINGS.includes(tag)) return Buffer.from(content).swap16().toString('utf16le');
  return content.toString(isUtf8(content) ? 'utf8' : 'latin1');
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
    values.push({ tag: der.readUInt8(at), content: der.subarray(start, end) });
    at = end;
  }
  return values;
}

const notAList = () => new Error('it is not a certificate revocation list, or it is truncated');
