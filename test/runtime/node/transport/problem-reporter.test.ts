import { expect, it } from 'vitest';
import {
  ProblemReporter,
  type TransportProblem,
} from '../../../../runtime/node/transport/transport-problem.ts';
import { n1, n2 } from './messages.ts';

it('a problem is reported once for each peer and cause, until the peer is reachable again', () => {
  const reported: TransportProblem['detail'][] = [];
  const reporter = new ProblemReporter(({ detail }) => reported.push(detail));
  const report = (peer: typeof n1 | null, detail: string, cause?: string) =>
    reporter.report({ kind: 'untrustedCertificate', peer, detail }, cause);

  report(null, 'expired', 'CERT_HAS_EXPIRED');
  report(null, 'unknown', 'UNABLE_TO_VERIFY_LEAF_SIGNATURE');
  report(null, 'expired again', 'CERT_HAS_EXPIRED');
  report(n1, 'of n1');
  report(n2, 'of n2');
  reporter.forget(n1);
  report(n1, 'of n1 again');
  report(n2, 'of n2 again');

  expect(reported).toEqual(['expired', 'unknown', 'of n1', 'of n2', 'of n1 again']);
});
