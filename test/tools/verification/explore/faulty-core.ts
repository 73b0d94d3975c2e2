/** The generated core with a fault that a test plants. */

import type { Server, Timeout } from '../../../../generated/server/role.ts';
import type { ServerEvent } from '../../../../generated/vocabulary.ts';
import { generatedCore, type ServerCore } from '../../../../runtime/raft/server-core.ts';

type Change = (server: Server, event: ServerEvent | Timeout) => void;

/** Changes the state before and after each step. */
export const withFault = (before: Change, after: Change = () => undefined): ServerCore => ({
  start: generatedCore.start,
  step: (server, event, effects) => {
    before(server, event);
    generatedCore.step(server, event, effects);
    after(server, event);
  },
});
