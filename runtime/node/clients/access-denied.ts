import { RaftError } from '../../base/errors.ts';

/** The members reject this client's secret, certificate or protocol version. Retrying does not help. */
export class AccessDeniedError extends RaftError {
  override readonly name = 'AccessDeniedError';
  override readonly outcome = 'refused';
}
