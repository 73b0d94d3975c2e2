/** The example project, a lock with leases: the correct version and two buggy ones. */

import { createMachine } from 'xstate';
import { system } from '../../../../tools/kit/checker/index.ts';
import { client } from '../../../../tools/kit/templates/lock/spec/client.machine.ts';
import { server } from '../../../../tools/kit/templates/lock/spec/server.machine.ts';

export const lock = system({
  actors: { server, ann: client, bob: client, eve: client },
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
  until: ({ server }) => server.context.token > 2,
});

/** The server accepts every write. */
export const careless = server.provide({ guards: { tokenIsNewest: () => true } });

/** The server's lease never expires. */
export const patient = withoutLease(server);

/** The client never takes the lock that it is granted. */
export const deaf = withoutGrant(client);

function withoutGrant(machine: typeof client): typeof client {
  const { on: _, ...waiting } = machine.config.states?.waiting ?? {};
  const states = { ...machine.config.states, waiting };
  return createMachine({ ...machine.config, states } as never, machine.implementations as never) as never;
}

function withoutLease(machine: typeof server): typeof server {
  const { after: _, ...lent } = machine.config.states?.lent ?? {};
  const states = { ...machine.config.states, lent };
  return createMachine({ ...machine.config, states } as never, machine.implementations as never) as never;
}
