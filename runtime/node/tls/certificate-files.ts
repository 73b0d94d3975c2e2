/** Loads PEM files (RFC 7468) with certificates and keys, and diagnoses those that are unusable. */

import { createPrivateKey, type KeyObject, X509Certificate } from 'node:crypto';
import { readFileSync, statSync } from 'node:fs';
import { defined } from '../../base/assert.ts';
import { InvalidOptionsError } from '../../base/errors.ts';
import { codeOf, messageOf } from '../../base/value-kinds.ts';
import { isShortage } from '../../raft/storage/storage-errors.ts';
import { decodeText, encodingOf } from '../text-files/decode-text.ts';
import { asPem } from './certificate.ts';
import { isCurrent } from './certificate-chain.ts';
import { type RevocationList, revocationListsIn } from './revocation-list.ts';
import type { TlsFiles } from './tls-options.ts';

export interface Certificates {
  readonly cert: string;
  readonly key: string;
  /** If undefined, the public CAs are trusted. */
  readonly ca?: string;
  /** The certificates in `ca`. */
  readonly authorities?: readonly X509Certificate[];
  /** The trusted CAs that share their name with another one, if there are any. */
  readonly sameNameCas?: readonly X509Certificate[];
  readonly revoked?: readonly RevocationList[];
}

/** Throws InvalidOptionsError, which names the file, the problem and the fix. */
export function readCertificates({ certFile, keyFile, trustedCaFile, crlFile }: TlsFiles): Certificates {
  const cert = readPem(certFile, 'certificate');
  const key = readPem(keyFile, 'private key');
  const certificate = certificateIn(cert, cert.text);
  const privateKey = keyIn(key);
  if (!certificate.checkPrivateKey(privateKey)) throw mismatch(cert, key, privateKey);
  checkValidityPeriod(cert, certificate);
  const own = {
    cert: cert.text,
    key: key.text,
    ...(crlFile !== undefined && { revoked: readRevoked(crlFile) }),
  };
  return trustedCaFile === undefined ? own : { ...own, ...readTrustedAuthority(trustedCaFile) };
}

/** The certificates of a client that has none of its own. Without a file, it trusts the public CAs. */
export function reloadingAuthority(path: string | undefined, onProblem: (message: string) => void) {
  const ca = () => (path === undefined ? {} : readTrustedAuthority(path));
  return reloading({ trustedCaFile: path }, (): Certificates => ({ cert: '', key: '', ...ca() }), onProblem);
}

/** Returns the CA certificates in PEM, each as a trust anchor. Throws like `readCertificates`. */
export function readTrustedAuthority(path: string) {
  const ca = readPem(path, 'trusted authority');
  const blocks = certificateBlocks(ca);
  const all = (blocks.length === 0 ? [ca.text] : blocks).map((block) => certificateIn(ca, block));
  // If two roots have signed each other's keys, Node would follow their issuers forever.
  const crossSigned = all.filter(
    (one) =>
      all.some((root) => isCrossSignedCopy(one, root)) &&
      all.some(({ subject, issuer }) => subject === one.issuer && issuer === one.subject),
  );
  const certificates = all.filter((one) => !crossSigned.includes(one));
  const text = crossSigned.reduce(
    (rest, one) => rest.replace(defined(blocks[all.indexOf(one)]), ''),
    ca.text,
  );
  const intermediates = certificates.filter(({ issuer, subject }) => issuer !== subject);
  // OpenSSL keeps the first copy of a certificate. Other TLS libraries skip the form that they do not know.
  const pem = [...intermediates.map(asTrustAnchor), text].join('');
  // Only OpenSSL knows the trust settings of these, so they only complete a chain that it has verified.
  const withSettings = ca.text.match(/^-----BEGIN TRUSTED CERTIFICATE-----[^-]+-----END [^-]+-----/gm) ?? [];
  const authorities = [...certificates, ...withSettings.map((block) => certificateIn(ca, block))];
  const sameNameCas = certificates.filter((one) =>
    certificates.some((other) => other.subject === one.subject && !other.raw.equals(one.raw)),
  );
  return { ca: pem, authorities, ...(sameNameCas.length > 0 && { sameNameCas }) };
}

/** Such a copy adds no trust to its root. */
const isCrossSignedCopy = (one: X509Certificate, root: X509Certificate) =>
  one.subject === root.subject &&
  one.issuer !== one.subject &&
  root.issuer === root.subject &&
  isCurrent(root) &&
  one.publicKey.equals(root.publicKey);

/** OpenSSL's X509_CERT_AUX in DER: the certificate is trusted for serverAuth and for clientAuth. */
const TRUSTED_USES = Buffer.from('3016301406082b0601050507030106082b06010505070302', 'hex');

/**
 * Go trusts every certificate in a CA file. OpenSSL wants a chain up to a self-signed one, unless a
 * certificate is marked like this. Node's `allowPartialTrustChain` would do the same, but its TLS servers
 * ignore it.
 */
function asTrustAnchor({ raw }: X509Certificate): string {
  return asPem('TRUSTED CERTIFICATE', Buffer.concat([raw, TRUSTED_USES]));
}

function readRevoked(path: string): readonly RevocationList[] {
  try {
    const file = readFileSync(path);
    if (encodingOf(file) !== 'utf-8') throw new Error('it is in UTF-16. Save it as UTF-8');
    if (OPEN_BLOCK.test(textOf(file))) throw new Error('its last PEM block has no end');
    return revocationListsIn(file);
  } catch (cause) {
    throw new InvalidOptionsError(
      `Cannot use the revocation list ${path}: ${messageOf(cause)}. Name a readable CRL in PEM or DER.`,
      { cause },
    );
  }
}

/**
 * Calls `load` now, and throws what it throws. The returned function calls it again if a file has changed. If
 * that fails, it calls `onProblem` once for that change, and keeps returning the previous result.
 * `approve` refuses a change by throwing. It may depend on other files, so it is asked again at each call.
 */
export function reloading<Loaded>(
  { certFile, keyFile, trustedCaFile, crlFile }: Partial<TlsFiles>,
  load: () => Loaded,
  onProblem: (message: string) => void,
  approve?: (next: Loaded, inUse: Loaded) => void,
): () => Loaded {
  const paths = [certFile, keyFile, trustedCaFile, crlFile].filter((path) => path !== undefined);
  const others = crlFile === undefined ? '' : ', and so does the previous revocation list';
  let versions = paths.map(versionOf);
  let loadedVersions = versions;
  let reportedVersions = versions;
  let current = load();
  return () => {
    const previous = versions;
    versions = paths.map(versionOf);
    if (versions.join() === previous.join()) return current;
    let isValid = false;
    try {
      const loaded = load();
      // Parsers skip a last block that has no end, which would drop a CA.
      const changed = paths.filter((_, at) => versions[at] !== loadedVersions[at]);
      const cut = changed.find((path) => OPEN_BLOCK.test(textOf(readFileSync(path))));
      if (cut !== undefined) throw new Error(`The last PEM block of ${cut} has no end. Copy the file again.`);
      isValid = true;
      approve?.(loaded, current);
      [current, loadedVersions, reportedVersions] = [loaded, versions, versions];
    } catch (thrown) {
      const { cause } = Object(thrown);
      const lacksResources = isShortage(thrown) || isShortage(cause);
      if (!lacksResources && reportedVersions.join() !== versions.join()) {
        reportedVersions = versions;
        onProblem(`${messageOf(thrown)} Until then the previous certificate stays in use${others}.`);
      }
      // The same files may work later, so the next connection tries again.
      if (isValid || lacksResources || codeOf(cause) === NOT_YET_VALID) versions = previous;
    }
    return current;
  };
}

const NOT_YET_VALID = 'CERT_NOT_YET_VALID';
const OPEN_BLOCK = /-----BEGIN ([^-\n]+)-----(?![\s\S]*-----END \1-----)/;

/** Returns a fingerprint that changes when a file is modified, replaced or out of reach. Never throws. */
function versionOf(path: string): string | undefined {
  try {
    const { ino, size, mtimeNs, ctimeNs } = statSync(path, { bigint: true });
    return `${ino} ${size} ${mtimeNs} ${ctimeNs}`;
  } catch (cause) {
    return codeOf(cause);
  }
}

function certificateIn(file: PemFile, text: string): X509Certificate {
  try {
    return new X509Certificate(text);
  } catch (cause) {
    throw explained(file, cause);
  }
}

function keyIn(file: PemFile): KeyObject {
  try {
    return createPrivateKey(file.text);
  } catch (cause) {
    throw explained(file, cause);
  }
}

/**
 * Builds the error for a key that does not match the first certificate in the file. A common cause is to put
 * the CA certificate first.
 */
function mismatch(cert: PemFile, { path }: PemFile, key: KeyObject): InvalidOptionsError {
  const index = certificateBlocks(cert).findIndex((block) => certificateIn(cert, block).checkPrivateKey(key));
  if (index < 0)
    return unusable(
      cert,
      `the private key ${path} belongs to another certificate`,
      'Specify the key that matches the certificate',
    );
  return unusable(
    cert,
    `its certificates are in the wrong order: the private key ${path} belongs to certificate ${index + 1}`,
    'Put that one first, followed by the intermediate certificates',
  );
}

function checkValidityPeriod(file: PemFile, { validFrom, validTo }: X509Certificate): void {
  const isEarly = Date.parse(validFrom) > Date.now();
  if (!isEarly && Date.parse(validTo) >= Date.now()) return;
  const reason = isEarly ? `it is valid only from ${validFrom}` : `it expired on ${validTo}`;
  const cause = isEarly ? Object.assign(new Error(reason), { code: NOT_YET_VALID }) : undefined;
  const next = `${isEarly ? 'Wait until then' : 'Renew it'}, or correct the clock of this machine`;
  throw unusable(file, reason, next, cause);
}

interface PemFile {
  readonly path: string;
  readonly role: 'certificate' | 'private key' | 'trusted authority';
  /** Without byte-order marks. The lines end with `\n`. */
  readonly text: string;
}

/** Throws InvalidOptionsError if the file cannot be read. */
function readPem(path: string, role: PemFile['role']): PemFile {
  try {
    return { path, role, text: textOf(readFileSync(path)) };
  } catch (cause) {
    const reason = messageOf(cause);
    throw new InvalidOptionsError(
      `Cannot read the ${role} ${path}: ${reason}. Correct the path, or let this user read the file.`,
      { cause },
    );
  }
}

const BYTE_ORDER_MARK = Buffer.from('\ufeff').toString('latin1');

/** PEM is ASCII, but surrounding text may have any encoding, and concatenated files may have several BOMs. */
function textOf(bytes: Buffer): string {
  if (encodingOf(bytes) !== 'utf-8') return decodeText(bytes);
  return bytes.toString('latin1').replaceAll(BYTE_ORDER_MARK, '').replace(/\r\n?/g, '\n');
}

/** The certificates in the file, in their order. */
function certificateBlocks({ text }: PemFile): readonly string[] {
  return text.match(/^-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/gm) ?? [];
}

/** `reason` completes "Cannot use the file: …". */
function unusable(file: PemFile, reason: string, next: string, cause?: unknown): InvalidOptionsError {
  const problem = `Cannot use the ${file.role} ${file.path}: ${reason}. ${next}.`;
  return new InvalidOptionsError(problem, cause === undefined ? {} : { cause });
}

/** Builds the error for a file that does not contain a valid certificate or key. */
function explained(file: PemFile, cause: unknown): InvalidOptionsError {
  const [reason, next] = causeIn(file);
  return unusable(file, reason, next, cause);
}

/** Detects an ASN.1 SEQUENCE with a long-form length, or one that starts with the version field of a key. */
const isDer = (text: string) =>
  text.startsWith('0\x82') || text.startsWith('0\x81') || (text.startsWith('0') && text[2] === '\x02');
/** The version field that follows the SEQUENCE header of a PKCS #12 file. */
const PKCS12_VERSION = '\x02\x01\x03';

type Explanation = readonly [reason: string, next: string];

function causeIn(file: PemFile): Explanation {
  const { text, path } = file;
  const type = file.role === 'private key' ? 'pkey' : 'x509';
  if (text.trim() === '') return ['it is empty', 'Name another file, or copy it again'];
  if (text.startsWith(PKCS12_VERSION, 4))
    return ['it is in PKCS #12', `Convert it to PEM with \`openssl pkcs12 -nodes -in ${path}\``];
  if (isDer(text))
    return ['it is in DER', `Convert it to PEM with \`openssl ${type} -inform der -in ${path}\``];
  return damageIn(text) ?? contentIn(file);
}

/** Diagnoses malformed BEGIN and END lines. */
function damageIn(text: string): Explanation | undefined {
  const lineOf = (found: RegExpExecArray) => `line ${text.slice(0, found.index).split('\n').length}`;
  const indented = /^[ \t]+(?=-----(?:BEGIN|END) )/m.exec(text);
  if (indented !== null) return [`${lineOf(indented)} begins with whitespace`, 'Remove it from all lines'];
  const joined = /-----END [^-\n]+-----.*-----BEGIN /.exec(text);
  if (joined !== null)
    return [`${lineOf(joined)} ends one PEM block and begins another`, 'Insert a line break between them'];
  const open = OPEN_BLOCK.exec(text);
  if (open !== null)
    return [`the PEM block that begins in ${lineOf(open)} has no end`, 'Copy the whole file again'];
  return undefined;
}

/** Describes what the file contains instead of the expected certificate or key. */
function contentIn({ role, text, path }: PemFile): Explanation {
  const isKey = role === 'private key';
  const expected = isKey ? 'private key' : 'certificate';
  const labels = Array.from(text.matchAll(/-----BEGIN ([^-\n]+)-----/g), ([, label = '']) => label);
  const has = (end: string) => labels.some((label) => label.endsWith(end));
  if (isKey && (has('ENCRYPTED PRIVATE KEY') || /^Proc-Type: 4,ENCRYPTED/m.test(text)))
    return [
      'it is protected by a passphrase',
      `Remove the passphrase with \`openssl pkey -in ${path}\`, and protect the file instead`,
    ];
  if (has('OPENSSH PRIVATE KEY'))
    return ['it is in OpenSSH format', `Convert a copy with \`ssh-keygen -p -m PEM -f ${path}\``];
  if (has(isKey ? 'PRIVATE KEY' : 'CERTIFICATE'))
    return [`its ${expected} is damaged`, 'Copy the file again'];
  if (has('CERTIFICATE REQUEST'))
    return ['it is a certificate signing request', 'Have a CA sign it, and use the result'];
  if (has('PKCS7')) return ['it is in PKCS #7', `Convert it with \`openssl pkcs7 -print_certs -in ${path}\``];
  if (labels.length > 0)
    return [`it has no ${expected}, but ${aOrAn(defined(labels[0]))}`, `Name the file with the ${expected}`];
  return [
    `it has no ${expected} in PEM, which begins with -----BEGIN ${expected.toUpperCase()}-----`,
    'Name another file',
  ];
}

const aOrAn = (label: string) => `${/^[AEIOU]/.test(label) ? 'an' : 'a'} ${label.toLowerCase()}`;
