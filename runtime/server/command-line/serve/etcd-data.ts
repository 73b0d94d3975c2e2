/** Detects etcd data directories. Starting an empty store instead would look like total data loss. */

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { CommandLineError } from '../command-errors.ts';

/**
 * Throws CommandLineError, with instructions for moving the data, if the data directory belongs to etcd.
 */
export function throwIfEtcdData(dataDir: string, target = 'NEW_DIRECTORY'): void {
  if (isOfEtcd(dataDir)) throw etcdDataError(dataDir, target);
}

/**
 * etcd and raftchart have different default data directories. Throws CommandLineError if the server would
 * create an empty default directory while etcd's default directory has data.
 */
export function throwIfReplacingEtcd(name: string, dataDir: string): void {
  const ofEtcd = `${name}.etcd`;
  if (dataDir !== `${name}.raftchart` || existsSync(dataDir) || !isOfEtcd(ofEtcd)) return;
  throw etcdDataError(ofEtcd, dataDir);
}

function isOfEtcd(path: string): boolean {
  return existsSync(join(path, 'member')) && !existsSync(join(path, 'identity.json'));
}

function etcdDataError(path: string, target: string): CommandLineError {
  return new CommandLineError(
    `Cannot serve the data in ${path}: etcd wrote it (${join(path, 'member')}), in an incompatible ` +
      'format.\n' +
      'Take a snapshot of the running etcd with etcdctl snapshot save FILE, and convert it on each server. ' +
      'If etcdutl has just restored this directory, use its backup as FILE:\n' +
      `raftchart snapshot restore FILE --data-dir ${target} --name … --initial-cluster …`,
  );
}
