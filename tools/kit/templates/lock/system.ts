/** Three clients and a server, their faults, and the properties to check. */

import { system } from '../../checker/index.ts';
import { client } from './spec/client.machine.ts';
import { server } from './spec/server.machine.ts';

export default system({
  actors: { server, ann: client, bob: client, eve: client },

  /** A message may take longer than a lease. */
  network: { delayMs: [1, 15_000] },
  crashes: 1,
  disk: { server: ['token', 'written'] },

  never: {
    'a write replaces that of a newer holder': (now, before) =>
      now.server.context.written < before.server.context.written,
  },
  leadsTo: {
    /** Without a queue, others may overtake a waiting client forever. But no holder blocks them. */
    'a lock that is granted becomes free again': [
      ({ server }) => server.matches('lent'),
      ({ server }) => server.matches('free'),
    ],
  },

  /** Bounds the state space: two successive holders are enough. */
  until: ({ server }) => server.context.token > 2,
});
