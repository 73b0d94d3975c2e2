/** Detects etcd data directories. Starting an empty store instead would look like total data loss. */

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { CommandRefusedError } from '../command-errors.ts';

/**
 * Throws CommandRefusedError, with instructions for copying the keys, if the data directory belongs to etcd.
 */
export function refuseEtcdData(dataDir: string): void {
  if (isOfEtcd(dataDir)) throw etcdDataError(dataDir, 'another --data-dir');
}

/**
 * etcd and raftchart have different default data directories. Throws CommandRefusedError if the server would
 * create an empty default directory while etcd's default directory has data.
 */
export function refuseToReplaceEtcd(name: string, dataDir: string): void {
  const ofEtcd = `${name}.etcd`;
  if (dataDir !== `${name}.raftchart` || existsSync(dataDir) || !isOfEtcd(ofEtcd)) return;
  throw etcdDataError(ofEtcd, `--data-dir ${dataDir}`);
}

function isOfEtcd(path: string): boolean {
  return existsSync(join(path, 'member')) && !existsSync(join(path, 'identity.json'));
}

function etcdDataError(path: string, choice: string): CommandRefusedError {
  return new CommandRefusedError(
    `Cannot serve the data in ${path}: etcd wrote it (${join(path, 'member')}), in an incompatible ` +
      'format.\n' +
      `Keep etcd running, start raftchart next to it with ${choice} and other ports, and copy the keys:\n` +
      'etcdctl --endpoints=http://ETCD:2379 make-mirror http://RAFTCHART:PORT',
  );
}
