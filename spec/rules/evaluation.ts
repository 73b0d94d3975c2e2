/** A leader may run a command once, and replicate what it did instead of the call. @paper §8 */

import type { ServerState } from '../state.ts';
import { ledTerm } from './leadership.ts';
import { termAt } from './log.ts';
import { transferIsUnderWay } from './transfer.ts';

/**
 * True if this server leads, accepts proposals, and has applied an entry of its own term. That entry comes
 * after all entries that earlier leaders committed, so the state machine has them. @paper §5.4.2, §8
 */
export function mayEvaluateCommands(state: ServerState): boolean {
  return !transferIsUnderWay(state) && ledTerm(state) === termAt(state, state.lastApplied);
}

/**
 * The leader of the previous term handed over to this server, so no command had stalled it. Only the count of
 * a call's lost runs depends on this, and no lemma does. @thesis §3.10
 */
export function tookOverFromLastLeader({ receivedTransfer, currentTerm }: ServerState): boolean {
  return receivedTransfer?.term === currentTerm;
}
