/** The causes of failed TLS handshakes, as the operator reads them. */
import { X509Certificate } from 'node:crypto';
import type { TLSSocket } from 'node:tls';
import { beforeEach, describe, expect, it, vi } from 'vitest';
import { issueCertificate } from '../../../../runtime/node/tls/certificate.ts';
import { explainTlsFailure } from '../../../../runtime/node/tls/tls-failure.ts';
import { logRejectedClients } from '../../../../runtime/server/api/http/connections/shared-port.ts';
import { certificateFrom, inDays, makeAuthority } from './test-certificates.ts';

const authority = makeAuthority();
const failure = (code: string) => Object.assign(new Error('text of OpenSSL'), { code });

describe('a client that does not accept the certificate of the server', () => {
  /** The alert that Go clients send for any certificate problem. */
  const alert = failure('ERR_SSL_SSLV3_ALERT_BAD_CERTIFICATE');
  const reasonFor = (sought: Partial<Record<'servername' | 'localAddress', string>>, cert: string) =>
    explainTlsFailure(alert, { authorizationError: null, ...sought } as unknown as TLSSocket, cert).reason;
  const { cert } = certificateFrom(authority);

  it.each([
    [
      { servername: 'db.example' },
      'it connected to db.example, and our certificate is for localhost, 127.0.0.1',
    ],
    [
      { localAddress: '10.0.0.1' },
      'it connected to 10.0.0.1, and our certificate is for localhost, 127.0.0.1',
    ],
    [{ servername: 'localhost', localAddress: '10.0.0.1' }, 'it does not accept our certificate'],
    [{ localAddress: '127.0.0.1' }, 'it does not accept our certificate'],
    [{}, 'it does not accept our certificate'],
  ])('and has connected to %j: %s', (sought, reason) => {
    expect(reasonFor(sought, cert)).toBe(reason);
  });

  it('may need a certificate with a host name, or one that has not expired', () => {
    const withoutName = issueCertificate({
      name: 'localhost',
      hosts: [],
      notAfter: inDays(1),
      issuer: authority,
    });
    const expired = certificateFrom(authority, 'n1', -1);

    expect(reasonFor({ servername: 'localhost' }, withoutName.cert)).toContain('it has no subjectAltName');
    expect(reasonFor({ servername: 'localhost' }, expired.cert)).toMatch(
      /^our certificate expired on .* GMT$/,
    );
  });
});

describe('warnings about rejected clients', () => {
  let warnings: string[];
  let refuse: (code: string, address?: string) => void;
  beforeEach(() => {
    vi.useFakeTimers({ toFake: ['performance'] });
    warnings = [];
    const take = logRejectedClients((warning) => warnings.push(warning));
    refuse = (code, address) => take(explainTlsFailure(failure(code)), address);
    return () => void vi.useRealTimers();
  });

  it('are logged once an hour per cause, with the number of suppressed ones', () => {
    const [none, foreign] = ['ERR_SSL_PEER_DID_NOT_RETURN_A_CERTIFICATE', 'UNABLE_TO_VERIFY_LEAF_SIGNATURE'];
    for (const code of [none, none, foreign, none]) refuse(code, '10.0.0.1');

    vi.advanceTimersByTime(3_600_000);
    refuse(none);

    expect(warnings).toEqual([
      expect.stringMatching(/: it sent no certificate\. Give it .*\. It connected from 10\.0\.0\.1\.$/),
      expect.stringMatching(/: its certificate is signed by an unknown authority\. Give it /),
      expect.stringMatching(/: it sent no certificate\. .* 2 others were refused for this reason/),
    ]);
  });

  it('are rate-limited even if a client keeps producing new causes', () => {
    for (let code = 0; code < 1000; code++) refuse(`ERR_SSL_${code}`);

    expect(warnings).toHaveLength(50);
  });
});

it.each([2049, 2050])('a generated certificate can be valid until %i', (year) => {
  const { cert } = issueCertificate({ name: 'n', hosts: [], notAfter: new Date(Date.UTC(year, 5)) });

  expect(new X509Certificate(cert).validTo).toContain(`${year} GMT`);
});

it('a generated certificate uses minimal DER lengths, because Go rejects any others', () => {
  const names = ['n', 'n'.repeat(60), 'n'.repeat(200)];

  const lengths = names.flatMap((name) =>
    lengthsIn(new X509Certificate(issueCertificate({ name, hosts: [name], notAfter: inDays(1) }).cert).raw),
  );

  expect(lengths.filter(([length, bytes]) => bytes !== (length < 128 ? 1 : length < 256 ? 2 : 3))).toEqual(
    [],
  );
  for (const bytes of [1, 2, 3]) expect(lengths.map(([, used]) => used)).toContain(bytes);
});

/** The lengths of all values in DER, and how many bytes each of them takes. */
function lengthsIn(der: Buffer): readonly (readonly [length: number, bytes: number])[] {
  if (der.length === 0) return [];
  const first = der[1] as number;
  const bytes = first < 128 ? 1 : first - 127;
  const length = first < 128 ? first : der.readUIntBE(2, first - 128);
  const [start, end] = [1 + bytes, 1 + bytes + length];
  const isConstructed = ((der[0] as number) & 0x20) !== 0;
  const inner = isConstructed ? lengthsIn(der.subarray(start, end)) : [];
  return [[length, bytes], ...inner, ...lengthsIn(der.subarray(end))];
}
