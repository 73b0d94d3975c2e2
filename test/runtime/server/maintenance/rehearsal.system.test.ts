/** `raftchart snapshot rehearse`: a backup is restored to a temporary cluster, and compared. */

import { readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, expect, it } from 'vitest';
import { Passwords } from '../../../../runtime/server/api/etcd/auth/passwords.ts';
import { snapshotBlobs } from '../../../../runtime/server/api/etcd/services/snapshot-blobs.ts';
import { rehearse } from '../../../../runtime/server/snapshot-files/rehearsal.ts';
import { type AuthState, ROOT } from '../../../../runtime/store/auth/auth-state.ts';
import { KeyValueMachine } from '../../../../runtime/store/key-value-machine.ts';
import { encodeRequest } from '../../../../runtime/store/request-encoding.ts';
import { COMMAND_LINE } from '../../../../tools/build/built-program.ts';
import { newDirectory } from '../../../setup/new-directory.ts';
import { put } from '../../store/kv-driver.ts';

let directory: string;
let path: string;
beforeEach(async () => {
  directory = newDirectory();
  path = join(directory, 'saved.db');
  await save(() => undefined);
});

async function save(change: (machine: KeyValueMachine) => unknown, keys = ['a', 'b', 'a']): Promise<void> {
  const machine = new KeyValueMachine();
  for (const key of keys) machine.apply(encodeRequest(put(key, 'x')));
  await change(machine);
  const blobs: Uint8Array[] = [];
  for await (const { blob } of snapshotBlobs(machine.snapshot())) blobs.push(blob);
  writeFileSync(path, Buffer.concat(blobs));
}

it('a backup passes if the servers of a new cluster have its data; the cluster is then removed', async () => {
  const status = await rehearse({ path, directory, nodes: 1, entryPoint: COMMAND_LINE });

  expect(status).toMatchObject({ revision: 4, totalKey: 2 });
  expect(readdirSync(directory)).toEqual(['saved.db']);
});

it('the backup of a store that never had a key passes', async () => {
  await save(() => undefined, []);

  expect(await rehearse({ path, directory, nodes: 1, entryPoint: COMMAND_LINE })).toMatchObject({
    totalKey: 0,
  });
});

it('a backup with users needs no password, but a given password must be correct', async () => {
  await save(async (machine) => {
    const auth = machine.auth as AuthState;
    auth.change({ action: 'addUser', user: ROOT, password: await new Passwords().hash('secret') });
    auth.change({ action: 'grantRole', user: ROOT, role: ROOT });
    auth.change({ action: 'enable', secret: Buffer.alloc(32, 1) });
  });
  const options = { path, directory, nodes: 1, entryPoint: COMMAND_LINE };
  const withPassword = (password: string) => rehearse({ ...options, user: { name: 'root', password } });

  expect(await rehearse(options)).toMatchObject({ totalKey: 2 });
  expect(await withPassword('secret')).toMatchObject({ totalKey: 2 });
  await expect(withPassword('old')).rejects.toThrow(
    /^Cannot rehearse with this user: .*authentication failed/,
  );
});

it('a server that does not start makes the rehearsal fail, with its reason', async () => {
  const entryPoint = join(directory, 'missing.js');

  const rehearsal = rehearse({ path, directory, nodes: 1, entryPoint });

  await expect(rehearsal).rejects.toThrow(/n1, which was restored from the file, .*Cannot find module/s);
  expect(readdirSync(directory)).toEqual(['saved.db']);
});
