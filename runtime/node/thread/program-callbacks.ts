/** The callbacks of an application whose node runs in a worker thread. */

import { guardedCallback } from '../../raft/node-problem.ts';
import { isBytes, kindOf } from '../../raft/value-kinds.ts';
import type { OpenNodeOptions } from '../open-node.ts';

export type ProgramCallbacks = Required<
  Pick<OpenNodeOptions, 'onLeader' | 'onReachable' | 'onProblem' | 'onPeerQuery' | 'onFailure'>
>;

/** Errors thrown by the callbacks are reported to `onProblem`, as with `openNode`. */
export function programCallbacks(options: Partial<ProgramCallbacks>): ProgramCallbacks {
  const onProblem = guardedCallback('onProblem', options.onProblem);
  return {
    onProblem,
    onLeader: guardedCallback('onLeader', options.onLeader, onProblem),
    onReachable: guardedCallback('onReachable', options.onReachable, onProblem),
    onFailure: guardedCallback('onFailure', options.onFailure, onProblem),
    async onPeerQuery(query) {
      const answer = await options.onPeerQuery?.(query.slice());
      if (isBytes(answer)) return answer;
      throw new TypeError(`onPeerQuery has returned ${kindOf(answer)}, not a Uint8Array.`);
    },
  };
}
