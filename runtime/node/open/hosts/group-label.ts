/** Derives the label that prefixes a group's messages. It is part of the wire format and must not change. */

import { createHash } from 'node:crypto';
import type { GroupLabel } from '../../../groups/group-messages.ts';
import { initialVotersId } from '../../cluster/cluster-id.ts';

export function labelOf(name: string, initialVoters: readonly string[]): GroupLabel {
  const digest = createHash('sha256').update(name).digest();
  const group = (digest.readUInt32LE(0) % 2 ** 21) * 2 ** 32 + digest.readUInt32LE(4);
  const voters =
    initialVoters.length === 0 ? 0 : Number.parseInt(initialVotersId(initialVoters).slice(0, 8), 16);
  return { group, voters };
}
