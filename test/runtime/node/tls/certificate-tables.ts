/** Certificates and chains that a remote end may present, and who is admitted with them. */

import { X509Certificate } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import type { SecureContextOptions } from 'node:tls';
import { asPem } from '../../../../runtime/node/tls/certificate.ts';
import {
  ecKey,
  extension,
  issue,
  issueCa,
  type OddCertificate,
  type Oddities,
  rsaKey,
} from './odd-certificates.ts';
import { nameOf, revocationList } from './revocation-lists.ts';
import { certificateDirectory } from './test-certificates.ts';
import type { OpenPort } from './tls-ports.ts';

/** Who admits a client with the certificates. `docs/operations/certificates.md` states each difference. */
type Verdict = 'both' | 'neither' | 'only etcd' | 'only raftchart';
type Row = readonly [title: string, verdict: Verdict, own: OddCertificate, ...others: OddCertificate[]];

export interface CertificateTable {
  readonly name: string;
  readonly trusted: readonly OddCertificate[];
  /** Each with the name of its issuer. */
  readonly revoked: readonly (readonly [string, OddCertificate])[];
  readonly rows: readonly Row[];
}

const root = issueCa('root');
const EXPIRED = { days: [-3, -2] } as const;
/** Another certificate for the name and the key of `ca`. */
const reissued = (ca: OddCertificate, issuer: OddCertificate, oddities: Oddities = {}) =>
  issueCa(ca.name, issuer, { privateKey: ca.privateKey, ...oddities });

function chains(): CertificateTable {
  const [upper, lost, anchor] = [issueCa('upper', root), issueCa('lost', root), issueCa('anchor', root)];
  const [lower, belowLost] = [issueCa('lower', upper), issueCa('below lost', lost)];
  const [ann, bob, eve] = [issue('ann', lower), issue('bob', lost), issue('eve', belowLost)];
  const [dismissed, alone, dismissedAlone] = [issue('dismissed', root), issue('alone'), issue('gone')];
  const foreign = issueCa('foreign');
  // Bob also has a valid certificate. With its key he signs a copy of his CA, to which an expired one leads.
  const other = issue('other', root);
  const copy = reissued(lost, other);
  const issuerSerial = extension('551d23', `300b8209${new X509Certificate(copy.cert).serialNumber}`);
  const pointer = issue('lost', issueCa('lost'), { ...EXPIRED, extensions: [issuerSerial] });
  const decoys = [pointer, lost, copy, other, foreign];
  const [east, west] = [issueCa('east'), issueCa('west')];
  return {
    name: 'chains',
    trusted: [reissued(east, west), reissued(west, east), east, west, root, anchor, alone, dismissedAlone],
    revoked: [
      ['root', lost],
      ['root', dismissed],
      ['gone', dismissedAlone],
    ],
    rows: [
      ['from the root', 'both', issue('ann', root)],
      ['from a trusted intermediate CA, which is not sent', 'both', issue('ann', anchor)],
      ['from one of two roots that have signed each other', 'both', issue('ann', east)],
      ['self-signed and trusted', 'both', alone],
      ['a chain in order', 'both', ann, lower, upper],
      ['a chain with its root', 'both', ann, lower, upper, root],
      ['a chain out of order', 'both', ann, upper, lower],
      ['a chain among others', 'both', ann, foreign, root, upper, upper, lower],
      [
        'a chain behind an expired copy of its CA',
        'both',
        ann,
        reissued(lower, upper, EXPIRED),
        lower,
        upper,
      ],
      ['a chain behind twelve others', 'only etcd', ann, ...Array(12).fill(foreign), upper, lower],
      ['a chain with a gap', 'neither', ann, lower],
      ['self-signed', 'neither', issue('root')],
      ['from a foreign CA', 'neither', issue('ann', foreign), foreign],
      ['expired', 'neither', issue('ann', root, EXPIRED)],
      ['revoked', 'neither', dismissed],
      ['self-signed, trusted and revoked', 'neither', dismissedAlone],
      ['from a revoked CA', 'neither', bob, lost],
      ['below a revoked CA', 'neither', eve, belowLost, lost],
      ['below a revoked CA, out of order', 'neither', eve, lost, belowLost],
      ['below a revoked CA, among others', 'neither', eve, foreign, lost, root, belowLost],
      ['a revoked CA behind an expired copy', 'neither', bob, reissued(lost, root, EXPIRED), lost],
      ['a revoked CA behind a forged copy', 'neither', bob, reissued(lost, issueCa('root'), EXPIRED), lost],
      ['a revoked CA behind an expired namesake', 'neither', bob, issueCa('lost', undefined, EXPIRED), lost],
      ['a revoked CA behind a copy from an issuer that is no CA', 'neither', bob, ...decoys],
      ['a revoked CA behind twelve others', 'neither', eve, ...Array(12).fill(foreign), lost, belowLost],
      ['a valid chain, and a revoked certificate beside it', 'only raftchart', ann, lower, upper, dismissed],
    ],
  };
}

const [earlier, later] = [issueCa('ca'), issueCa('ca')];
const rsaCa = () => issueCa('rsa', undefined, { privateKey: rsaKey() });
const [earlierRsa, laterRsa] = [rsaCa(), rsaCa()];

/** OpenSSL tries only the earlier CA of each name, so our own check decides about all these rows. */
function rotation(): CertificateTable {
  const having = (...extensions: Buffer[]) => issue('ann', later, { extensions });
  const below = (oddities: Oddities): [OddCertificate, OddCertificate] => {
    const middle = issueCa('middle', later, oddities);
    return [issue('ann', middle), middle];
  };
  const [ann, dismissed, lost] = [issue('ann', later), issue('bob', later), issueCa('lost', later)];
  const withPem = extension('2a0304', Buffer.from(`\n${ann.cert}`).toString('hex'));
  const limited = issueCa('limited', later, { extensions: [extension('551d13', '30060101ff020100', true)] });
  const tooDeep = issueCa('too deep', limited);
  return {
    name: 'CAs with one name',
    trusted: [root, earlier, later, earlierRsa, laterRsa],
    revoked: [
      ['ca', dismissed],
      ['ca', lost],
    ],
    rows: [
      ['from the later CA', 'both', ann],
      ['from an intermediate CA', 'both', ...below({})],
      ['of version 1', 'both', issue('ann', later, { isVersion1: true })],
      ['with ECDSA and SHA-384', 'both', issue('ann', later, { digest: 'sha384' })],
      ['with RSA', 'both', issue('ann', laterRsa)],
      ['with RSA-PSS', 'both', issue('ann', laterRsa, { isPss: true })],
      ['with an unknown extension', 'both', having(extension('2a0304', '0500'))],
      ['for signatures', 'both', having(extension('551d0f', '03020780', true))],
      ['from a third CA of that name', 'neither', issue('root', issueCa('ca'))],
      [
        'from a third CA, with a valid certificate inside',
        'neither',
        issue('root', issueCa('ca'), { extensions: [withPem] }),
      ],
      ['revoked', 'neither', dismissed],
      ['from a revoked CA', 'neither', issue('ann', lost), lost],
      ['expired', 'neither', issue('ann', later, EXPIRED)],
      ['from an expired CA', 'neither', ...below(EXPIRED)],
      ['from an issuer that is no CA', 'neither', ...below({ extensions: [] })],
      ['from a CA that is too deep', 'neither', issue('ann', tooDeep), tooDeep, limited],
      ['with ECDSA and SHA-1', 'neither', issue('ann', later, { digest: 'sha1' })],
      ['with RSA and SHA-1', 'neither', issue('ann', laterRsa, { digest: 'sha1' })],
      ['with RSA-PSS and SHA-1', 'neither', issue('ann', laterRsa, { digest: 'sha1', isPss: true })],
      ['with MD5', 'neither', issue('ann', laterRsa, { digest: 'md5' })],
      ['from a CA with SHA-1', 'neither', ...below({ digest: 'sha1' })],
      ['from a CA with a short key', 'only etcd', ...below({ privateKey: rsaKey(512) })],
      ['from a CA with an explicit curve', 'neither', ...below({ privateKey: ecKey('explicit') })],
      ['with an unknown critical extension', 'neither', having(extension('2a0304', '0500', true))],
      ['only for email', 'neither', having(extension('551d25', '300a06082b06010505070304'))],
      ['for no purpose', 'only etcd', having(extension('551d25', '3000'))],
      ['only for signing lists', 'only etcd', having(extension('551d0f', '03020102'))],
      ['of the Netscape type for email', 'only etcd', having(extension('6086480186f8420101', '03020520'))],
    ],
  };
}

export const ROTATION = rotation();
export const CHAINS = chains();
export const TABLES = [CHAINS, ROTATION];
/** The CAs of `ROTATION` that OpenSSL would not try. With only these, it decides by itself. */
export const LATER_CAS = [root, later, laterRsa];

export function filesFor(
  { trusted, revoked }: Pick<CertificateTable, 'trusted' | 'revoked'>,
  form?: 'for etcd',
) {
  const authorities = { ...root, cert: trusted.map(({ cert }) => cert).join('') };
  const { certFile, keyFile, trustedCaFile } = certificateDirectory(authorities, issue('server', root));
  const lists = revoked.map(([issuer, one]) => asPem('X509 CRL', revocationList(nameOf(issuer), [one])));
  const crlFile = `${certFile}.crl`;
  // etcd reads one list, and ignores its issuer.
  const single = revocationList(
    nameOf('root'),
    revoked.map(([, one]) => one),
  );
  writeFileSync(crlFile, form === 'for etcd' ? single : lists.join(''));
  return { certFile, keyFile, trustedCaFile, crlFile };
}

export const VERSIONS = ['TLSv1.2', 'TLSv1.3'] as const;

/** The titles of the rows that `port` admits. */
export async function admittedBy(
  port: Pick<OpenPort, 'admits'>,
  { rows }: CertificateTable,
  maxVersion: (typeof VERSIONS)[number],
): Promise<string[]> {
  const admitted: string[] = [];
  for (const [title, , own, ...others] of rows) {
    const cert = [own, ...others].map((link) => link.cert).join('');
    // At its usual security level, OpenSSL would not send a weak certificate.
    const options: SecureContextOptions = { cert, key: own.key, maxVersion, ciphers: 'DEFAULT@SECLEVEL=0' };
    if (await port.admits(options)) admitted.push(title);
  }
  return admitted;
}

export const expectedOf = (product: 'etcd' | 'raftchart', { rows }: CertificateTable) =>
  rows.filter(([, verdict]) => verdict === 'both' || verdict === `only ${product}`).map(([title]) => title);
