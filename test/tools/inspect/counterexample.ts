/** The trace that the explorer writes for an injected bug. */

import { generatedCore, type ServerCore } from '../../../runtime/raft/server-core.ts';
import { explore } from '../../../tools/verification/explore/explore-cluster.ts';
import { two } from '../verification/explore/tiny-bounds.ts';

/** The bug: a follower commits every entry that it receives. */
export function counterexampleLines(): readonly string[] {
  const core: ServerCore = {
    start: generatedCore.start,
    step(server, event, effects) {
      generatedCore.step(server, event, effects);
      if (event.type === 'AppendEntriesRequest')
        server.commitIndex = server.log.length as typeof server.commitIndex;
    },
  };
  return explore(two, { core, maxStates: 100_000 }).traceLines;
}
