/** The callbacks of an application whose node runs in a worker thread. */

import { isBytes, kindOf } from '../../base/value-kinds.ts';
import { guardedCallback } from '../../raft/node-problem.ts';
import type { OpenNodeOptions } from '../open/open-node.ts';
import { warnOfFailure, warnOfProblem } from '../transport/default-callbacks.ts';

export type ApplicationCallbacks = Required<
  Pick<OpenNodeOptions, 'onLeader' | 'onReachable' | 'onProblem' | 'onPeerQuery' | 'onFailure'>
>;

/** Errors thrown by the callbacks are reported to `onProblem`, as with `openNode`. */
export function applicationCallbacks(options: Partial<ApplicationCallbacks>): ApplicationCallbacks {
  const onProblem = guardedCallback('onProblem', options.onProblem ?? warnOfProblem);
  return {
    onProblem,
    onLeader: guardedCallback('onLeader', options.onLeader, onProblem),
    onReachable: guardedCallback('onReachable', options.onReachable, onProblem),
    onFailure: guardedCallback('onFailure', options.onFailure ?? warnOfFailure, onProblem),
    async onPeerQuery(query) {
      const response = await options.onPeerQuery?.(query.slice());
      if (isBytes(response)) return response;
      throw new TypeError(`onPeerQuery returned ${kindOf(response)}, not a Uint8Array.`);
    },
  };
}
