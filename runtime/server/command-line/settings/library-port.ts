/** --listen-library-url: the port for `raftchart/client`. It serves locks and maps, not etcd's keys. */

import { messageOf } from '../../../base/value-kinds.ts';
import type { ClientPortOptions } from '../../../node/client-port/open-client-port.ts';
import { readTextFile } from '../../../node/text-files/read-text-file.ts';
import { isSelfSigned, type TlsOptions } from '../../../node/tls/tls-options.ts';
import { hostAndPort, isThisMachine, urlOf } from '../../../node/transport/endpoint.ts';
import { CommandLineError } from '../command-errors.ts';
import type { ParsedSettings } from './setting-table.ts';

/** Null if there is no such port. Throws CommandLineError. */
export function libraryPortOf(
  parsed: ParsedSettings,
  clientTls: TlsOptions | null,
): ClientPortOptions | null {
  const { 'listen-library-url': endpoint, 'library-secrets-file': secretsFile } = parsed;
  if (endpoint === undefined) {
    if (secretsFile === undefined) return null;
    throw new CommandLineError(
      'Cannot use --library-secrets-file: no port asks for these secrets. Add --listen-library-url.',
    );
  }
  const tls = endpoint.isTls === true ? clientTls : null;
  const hasCertificates = tls !== null && !isSelfSigned(tls) && tls.trustedCaFile !== undefined;
  if (secretsFile === undefined && !hasCertificates && !isThisMachine(endpoint.host))
    throw new CommandLineError(
      `Cannot listen on ${urlOf(endpoint)} without authentication: any machine that reaches it could change ` +
        'all locks and maps. Add --library-secrets-file, or use https:// with --trusted-ca-file.',
    );
  return {
    listen: hostAndPort(endpoint),
    ...(tls !== null && { tls }),
    ...(secretsFile !== undefined && { secrets: secretsIn(secretsFile) }),
  };
}

function secretsIn(path: string): readonly string[] {
  try {
    const lines = readTextFile(path).split('\n');
    const secrets = lines.map((line) => line.trim()).filter((line) => line !== '');
    if (secrets.length === 0) throw new Error('it is empty');
    return secrets;
  } catch (cause) {
    throw new CommandLineError(
      `Cannot use --library-secrets-file ${path}: ${messageOf(cause)}. Name a readable file with one secret per line.`,
      { cause },
    );
  }
}
