/** Validates the membership changes passed to `reconfigure`. */

import { utf8Length } from '../../../generated/messages/utf8.ts';
import type { MemberChange, NodeId } from '../../../generated/vocabulary.ts';
import { invalidArgument, type TypesOf, validateOptions } from '../../base/option-checks.ts';
import { kindOf } from '../../base/value-kinds.ts';
import { validateName } from '../raft-node-options.ts';

/** A change of one member. */
export interface RequestedChange {
  /**
   * A learner receives the log but does not vote, and can be promoted once it has caught up. A future voter
   * is a learner that the leader promotes automatically once it has caught up, even after a leader change;
   * the request completes before that. A new voter counts towards the quorum immediately, even if it is not
   * running yet.
   */
  readonly kind: MemberChange['kind'];
  readonly id: string;
  /**
   * For additions and updates: the address of the server, at most 4096 bytes. It is opaque to the node, which
   * passes it to the transport.
   */
  readonly address?: string;
}

const changeOptions: TypesOf<RequestedChange> = { kind: 'any', id: 'any', address: 'any' };

const kinds: ReadonlySet<unknown> = new Set<MemberChange['kind']>([
  'addLearner',
  'addFutureVoter',
  'addVoter',
  'promote',
  'remove',
  'update',
]);
const MAX_ADDRESS_BYTES = 4096;

/** Throws InvalidOptionsError. */
export function checkedChanges(changes: readonly RequestedChange[]): readonly MemberChange[] {
  if (!Array.isArray(changes)) {
    throw invalidArgument(
      `Cannot change the members: the changes are ${kindOf(changes)}, not a list. Write [{ kind: 'addVoter', id: 'n4' }], ` +
        'for example.',
    );
  }
  if (changes.length === 0) {
    throw invalidArgument(
      'Cannot change the members: the list of changes is empty. Add at least one change.',
    );
  }
  return changes.map(checkedChange);
}

function checkedChange(change: RequestedChange): MemberChange {
  validateOptions('reconfigure', change, changeOptions);
  const { kind, id, address = '' } = change;
  validateName(id);
  if (!kinds.has(kind)) {
    throw invalidArgument(
      `Cannot make the change "${kind}" of ${id}: the kinds are ${[...kinds].join(', ')}. Correct it.`,
    );
  }
  if (typeof address !== 'string' || utf8Length(address) > MAX_ADDRESS_BYTES) {
    throw invalidArgument(
      `Cannot use the address of ${id}: it must be a string of at most ${MAX_ADDRESS_BYTES} bytes. Correct it.`,
    );
  }
  return { kind, id: id as NodeId, address };
}
