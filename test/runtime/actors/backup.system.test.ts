/** Actors in a backup, with real files and sockets, and through a client. */

import { expect, it, onTestFinished } from 'vitest';
import { createMachine, fromPromise } from 'xstate';
import { actorStore, openActors } from '../../../runtime/entry-points/actors.ts';
import { backUp } from '../../../runtime/node/backup/back-up.ts';
import { connect } from '../../../runtime/node/clients/connect.ts';
import { CLIENT_SECRET, LibraryCluster, newFile } from '../../product/backup/library-cluster.ts';
import { whenPossible } from '../groups/opened-hosts.ts';
import { isDone, startWorker } from './opened-actors.ts';

it.each(['node', 'host'] as const)(
  'after the restore of a %s, a due timer fires again, and its effect has the same key as before',
  async (kind) => {
    const keys: string[] = [];
    const src = fromPromise(async ({ self }) => keys.push(self.sessionId));
    const machine = createMachine({
      id: 'subscription',
      initial: 'trial',
      states: {
        trial: { after: { 1: 'charging' } },
        charging: { invoke: { src, onDone: 'paid' } },
        paid: { type: 'final' },
      },
    });
    const file = newFile();
    const old = await (await LibraryCluster.prepare('old')).node('old', { machines: [actorStore] });
    const before = openActors(old, machine);
    await whenPossible(() => before.start('a'));
    await backUp(old, file);
    startWorker(before);
    await before.waitFor('a', isDone);
    await old.stop();

    const cluster = await LibraryCluster.restored(file, 'new');
    await cluster[kind]('new', { machines: [actorStore] });
    const client = connect({ endpoints: [cluster.endpointOf('new')], secret: CLIENT_SECRET });
    onTestFinished(() => client.close());
    const restored = openActors(client, machine);
    expect((await whenPossible(() => restored.getSnapshot('a')))?.value).toBe('trial');
    startWorker(restored);

    await restored.waitFor('a', isDone);
    expect(keys).toEqual([keys[0], keys[0]]);
  },
);
