/** Keeps raftchart and etcd out of each other's directories. An empty store would look like data loss. */

import { closeSync, constants, existsSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { openDataFile } from '../../../node/system/file-system.ts';
import { CommandLineError } from '../command-errors.ts';

/**
 * Throws CommandLineError, with instructions for moving the data, if the data directory belongs to etcd.
 */
export function throwIfEtcdData(dataDir: string, target = 'NEW_DIRECTORY'): void {
  if (!isOfEtcd(dataDir)) return;
  throw existsSync(join(dataDir, 'identity.json')) ? mixedDataError(dataDir) : etcdDataError(dataDir, target);
}

/** Creates the empty file `member` where etcd needs a directory, so that etcd does not start empty. */
export function keepEtcdOut(dataDir: string): void {
  closeSync(openDataFile(join(dataDir, 'member'), constants.O_RDONLY));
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
  const member = join(path, 'member');
  return existsSync(member) && statSync(member).isDirectory();
}

function mixedDataError(path: string): CommandLineError {
  const member = join(path, 'member');
  return new CommandLineError(
    `Cannot serve the data in ${path}: etcd has run there too, and ${member} may have writes that ` +
      `raftchart lacks.\nStop etcd, and move ${member} to another directory, where etcd can still serve it.`,
  );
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
