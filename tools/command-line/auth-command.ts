/** `raftchart auth`: the auth operations that etcdctl has no command for. */

import { Command } from 'commander';
import {
  type ClientFlags,
  clientSettings,
  withClientFlags,
} from '../../runtime/server/command-line/client/client-settings.ts';

/**
 * The request timeout. It is longer than the server's own, so that the server can report an unknown outcome
 * first.
 */
const TIMEOUT_MS = 15_000;

export function authCommand(): Command {
  const rotateKey = withClientFlags(new Command('rotate-key'), 'a user with the role root')
    .description('Replace the key that signs auth tokens. All tokens become invalid; passwords are kept.')
    .exitOverride()
    .action(async (flags: ClientFlags) => {
      const { tryEndpoints: askFirst, ClusterClient } = await import(
        '../../runtime/server/command-line/client/cluster-client.ts'
      );
      const settings = { ...clientSettings(flags), timeoutMs: TIMEOUT_MS };
      const client = new ClusterClient(settings);
      await askFirst('rotate the signing key', settings, (endpoint, signal) =>
        client.json(endpoint, '/v3/auth/rotate-key', { body: {}, signal }),
      );
      process.stdout.write(
        'The signing key was replaced. All auth tokens are invalid; clients authenticate again.\n',
      );
    });
  return new Command('auth')
    .description('Rotate the signing key. etcdctl manages users and roles.')
    .exitOverride()
    .addCommand(rotateKey);
}
