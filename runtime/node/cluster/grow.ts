/** The option `grow`: turns a standalone node into the first member of a cluster. */

import { invalidArgument } from '../../base/option-checks.ts';
import type { RaftNode } from '../../member/raft-node.ts';
import { STANDALONE } from '../base/member-options.ts';

/** Call this at the first start in a directory. Throws InvalidOptionsError. */
export function throwIfNothingToGrow({
  id,
  dataDir,
}: {
  readonly id: string;
  readonly dataDir: string;
}): void {
  if (id !== STANDALONE.id) return;
  throw invalidArgument(
    `Cannot grow ${id}: ${dataDir} has no data. Use the directory of the standalone node. If that is lost, replace ` +
      'the member under a new id; during a restore, restore the backup here too. To found a new cluster, omit ' +
      'the option grow.',
  );
}

export interface GrowOptions {
  readonly peers?: object;
  readonly grow?: boolean;
}

/** For the status of a sole member whose `peers` wait in vain to be added. Otherwise false. */
export function growProblem(node: RaftNode, { peers = {}, grow }: GrowOptions = {}): string | false {
  const [own, ...members] = node.status().configuration.addresses;
  const others = Object.keys(peers).filter((id) => id !== node.id);
  if (own?.id !== node.id || members.length > 0 || others.length === 0) return false;
  const fact = `${node.id} is the only member, although its peers list ${others.join(', ')}.`;
  if (grow)
    return `${fact} The option grow acts once, on a standalone node. Run add-member, or correct peers.`;
  return own.address === '' && `${fact} To add them, open it with grow: true.`;
}

/**
 * Adds the peers. Only a standalone node lacks its own address, and the same entry records it. So this takes
 * effect once, and never adds a member again that was removed since. Rejects like `reconfigure`.
 */
export async function growOnce(node: RaftNode, peers: Readonly<Record<string, string>>): Promise<void> {
  const [own, ...others] = node.status().configuration.addresses;
  const isStandalone = own?.id === node.id && own.address === '' && others.length === 0;
  if (!isStandalone) return;
  const changes = Object.entries(peers).map(
    ([id, address]) => ({ kind: id === node.id ? 'update' : 'addFutureVoter', id, address }) as const,
  );
  await node.whileLeading(() => node.reconfigure(changes));
}
