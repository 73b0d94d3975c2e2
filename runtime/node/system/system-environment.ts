/** The real machine, and the environment in which each node and host runs. */

import { existsSync } from 'node:fs';
import * as backupFiles from 'node:fs/promises';
import { timedFileSystem } from './disk-syncs.ts';
import type { Environment } from './environment.ts';
import { nodeFileSystem } from './file-system.ts';
import { unlinkBackup } from './large-files.ts';
import { DirectoryLock } from './lock/directory-lock.ts';
import { systemClientEnvironment } from './system-client-environment.ts';

export const systemEnvironment: Environment = {
  ...systemClientEnvironment,
  files: { ...timedFileSystem(nodeFileSystem), exists: (path) => existsSync(path) },
  backupFiles: {
    ...backupFiles,
    rename: (from, to) => unlinkBackup(to, () => backupFiles.rename(from, to)),
    rm: (path, options) => unlinkBackup(path, () => backupFiles.rm(path, options)),
  },
  lockDirectory: DirectoryLock.acquire,
  printError: (line) => console.error(line),
};

/** By the result of `openNode` or `openHost`. */
export const environments = new WeakMap<object, Environment>();

/** A node that a program has assembled itself is on the real machine. */
export const environmentOf = (member: object): Environment => environments.get(member) ?? systemEnvironment;
