/** A state machine with sessions, as a thread loads it. */

import { SessionMachine } from '../../../runtime/raft/sessions/session-machine.ts';

export const echoMachine = () => new SessionMachine({ apply: (command) => command, query: (query) => query });

// biome-ignore lint/style/noDefaultExport: a thread reads the default export.
export default echoMachine();
