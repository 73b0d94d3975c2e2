/** A recovery takes a group with a `stateMachine` from the survivor, and not quietly from a backup. */

import { readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { defined } from '../../../runtime/base/assert.ts';
import { openMap } from '../../../runtime/calls/maps/shared-map.ts';
import type { RaftHost } from '../../../runtime/groups/raft-host.ts';
import { backUp } from '../../../runtime/node/backup/back-up.ts';
import { BackupReader } from '../../../runtime/node/backup/backup-file.ts';
import { restoreBackup } from '../../../runtime/node/backup/restore-backup.ts';
import { systemEnvironment } from '../../../runtime/node/system/system-environment.ts';
import { whenPossible } from '../../runtime/groups/opened-hosts.ts';
import { newDirectory } from '../../setup/new-directory.ts';
import { run } from '../command-line/raftchart-process.ts';
import { LibraryCluster, newCounter, newFile } from './library-cluster.ts';

const sessions = new URL('../../../dist/runtime/raft/sessions/session-machine.js', import.meta.url);

const openCounter = (host: RaftHost) => host.openGroup('counter', { stateMachine: newCounter() });

/** The counter is 1 in the backup, and 2 on the disks of the stopped hosts. */
async function lostCluster(...founders: string[]) {
  const [cluster, backup] = [await LibraryCluster.prepare(...founders), newFile()];
  const hosts = await cluster.hosts();
  const counters = await Promise.all(hosts.map(openCounter));
  const counter = defined(counters[0]);
  await whenPossible(() => openMap(hosts[0], 'settings').set('colour', 'green'));
  await whenPossible(() => openMap(counter, 'settings').set('colour', 'red'));
  await counter.propose(Buffer.of(1));
  await backUp(hosts[0], backup);
  await counter.propose(Buffer.of(1));
  await Promise.all(hosts.map((host) => host.close()));
  /** `source` is the body of `stateMachineOf`. */
  const save = async (id: string, source?: string) => {
    const [saved, module] = [newDirectory(), join(newDirectory(), 'machines.mjs')];
    writeFileSync(
      module,
      `import { SessionMachine } from '${sessions}';\n${newCounter}\nexport const stateMachineOf = (group) => ${source};`,
    );
    const flags = source === undefined ? [] : ['--machines', module];
    const { stdout, stderr } = await run(
      'tables',
      'save',
      saved,
      '--data-dir',
      cluster.dataDirOf(id),
      ...flags,
    );
    return { text: stdout + stderr, files: readdirSync(saved).map((name) => join(saved, name)) };
  };
  return { backup, save };
}

const headersIn = (files: readonly string[]) =>
  BackupReader.using(systemEnvironment, files, async (readers) =>
    (await Promise.all(readers.map((reader) => reader.outline()))).flat().map(({ header }) => header),
  );

it('a group is saved with the state machine of --machines, and one such survivor is enough', async () => {
  const { backup, save } = await lostCluster('h1', 'h2');

  const [saved, other] = [await save('h1', 'newCounter()'), await save('h2')];

  expect(saved.text).toContain('Saved the group "counter"');
  expect(await headersIn(saved.files)).toContainEqual(
    expect.objectContaining({ group: 'counter', machine: 'a plain state machine' }),
  );
  const [host] = await (
    await LibraryCluster.restored([backup, ...saved.files, ...other.files], 'h1')
  ).hosts();
  const counter = await openCounter(host);
  expect(await whenPossible(() => openMap(counter, 'settings').get('colour'))).toBe('red');
  expect(`${Buffer.from(await counter.read(Buffer.of(1)))}`).toBe('2');
});

it.each([
  ['is not supplied', undefined, 'stateMachineOf'],
  ['throws', "({ ...newCounter(), apply() { throw new Error('wrong machine'); } })", 'wrong machine'],
  ['is of another kind', 'new SessionMachine(newCounter())', 'written for a plain state machine'],
  ['has no snapshots', '({ ...newCounter(), snapshot: undefined })', 'snapshot()'],
])('the older copy of a backup needs allowMissing if the state machine %s', async (_, source, reason) => {
  const { backup, save } = await lostCluster('h1');

  const { text, files } = await save('h1', source);

  expect(/^NOT SAVED: the group "counter".*/m.exec(text)?.[0]).toContain(reason);
  await expect(restoreBackup([backup, ...files], newDirectory())).rejects.toThrow(/"counter".*--machines/);
  const { warnings } = await restoreBackup([backup, ...files], newDirectory(), { allowMissing: true });
  expect(warnings.at(-1)).toBe(`Only as recent as the backup ${backup}: the group "counter".`);
});
