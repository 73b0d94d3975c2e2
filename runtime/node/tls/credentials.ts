/** The current certificates of a server. A changed file is reloaded for the next connection. */

import { messageOf } from '../../raft/value-kinds.ts';
import { issueCertificate } from './certificate.ts';
import { type Certificates, readCertificates, versionOfFiles } from './certificate-files.ts';
import { isSelfSigned, type TlsOptions } from './tls-options.ts';

/** The validity of a self-signed certificate. Each start issues a new one, so it never expires in use. */
const SELF_SIGNED_MS = 10 * 365 * 86_400_000;

export class TlsCredentials {
  readonly #options: TlsOptions;
  readonly #onProblem: (message: string) => void;
  #current: Certificates;
  #version = '';

  /**
   * Throws InvalidOptionsError if a file is unusable. If a later reload fails, `onProblem` is called once for
   * that change, and the previous certificates stay in use.
   */
  constructor(options: TlsOptions, onProblem: (message: string) => void) {
    this.#options = options;
    this.#onProblem = onProblem;
    if (isSelfSigned(options)) {
      const notAfter = new Date(Date.now() + SELF_SIGNED_MS);
      this.#current = issueCertificate({
        name: 'raftchart',
        hosts: ['localhost', '127.0.0.1', '::1'],
        notAfter,
      });
    } else {
      this.#version = versionOfFiles(options);
      this.#current = readCertificates(options);
    }
  }

  /** Returns the same object until a file changes, so callers can detect a reload by identity. */
  get certificates(): Certificates {
    const options = this.#options;
    if (isSelfSigned(options)) return this.#current;
    const version = versionOfFiles(options);
    if (version === this.#version) return this.#current;
    this.#version = version;
    try {
      this.#current = readCertificates(options);
    } catch (thrown) {
      this.#onProblem(`${messageOf(thrown)} Until then the previous certificate stays in use.`);
    }
    return this.#current;
  }

  /** True if this server verifies the certificates of the servers that it connects to. */
  get checksServers(): boolean {
    return !isSelfSigned(this.#options);
  }
}
