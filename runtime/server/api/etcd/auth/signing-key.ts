/**
 * Creates and replaces the key that signs tokens. It consists of random bytes and, in a cluster that was
 * forced, the name of the forced cluster.
 */
import { randomBytes } from 'node:crypto';
import { NoLeaderError, RequestTimeoutError } from '../../../../raft/errors.ts';
import type { RaftNode } from '../../../../shared/raft-node.ts';
import type { AuthChange } from '../../../../store/auth/auth-requests.ts';
import { WITH_KEY_ROTATION } from '../../../../store/command-version.ts';
import { encodeRequest } from '../../../../store/request-encoding.ts';
import type { EtcdBackend } from '../etcd-backend.ts';

const RANDOM_BYTES = 32;

export function newSecret(): Uint8Array {
  return randomBytes(RANDOM_BYTES);
}

export function replacementOf(previous: Uint8Array, owner = previous.subarray(RANDOM_BYTES)): AuthChange {
  return { action: 'replaceSecret', previous, secret: Buffer.concat([newSecret(), owner]) };
}

/**
 * A forced cluster must not share its key with the former one, which may still run elsewhere. Call this at
 * each start, before clients are accepted. The name in the key shows whether it was replaced, so a crash in
 * between is harmless. Rejects if the server cannot write its log.
 *
 * @param forcedName From `forced-cluster.json`; undefined if there is none.
 */
export async function replaceKeyOfFormerCluster(
  node: RaftNode,
  backend: EtcdBackend,
  forcedName: string | undefined,
): Promise<void> {
  // Members are added through the client port, so after the key was replaced. They may be down now.
  if (forcedName === undefined || node.status().configuration.addresses.length > 1) return;
  const owner = Buffer.from(forcedName);
  try {
    await backend.read(encodeRequest({ kind: 'alarms' }));
    const secret = backend.auth?.().secret;
    if (secret === undefined || secret.length === 0 || owner.equals(secret.subarray(RANDOM_BYTES))) return;
    await backend.requireVersion?.(WITH_KEY_ROTATION);
    await backend.propose(encodeRequest({ kind: 'auth', change: replacementOf(secret, owner) }));
  } catch (thrown) {
    // The server has not elected itself yet, or still applies a long log.
    if (!(thrown instanceof NoLeaderError || thrown instanceof RequestTimeoutError)) throw thrown;
    await replaceKeyOfFormerCluster(node, backend, forcedName);
  }
}
