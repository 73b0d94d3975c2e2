/** The real machine, and the environment in which each node and host runs. */

import { existsSync } from 'node:fs';
import * as backupFiles from 'node:fs/promises';
import { timedFileSystem } from './disk-syncs.ts';
import type { Environment } from './environment.ts';
import { nodeFileSystem } from './file-system.ts';
import { DirectoryLock } from './lock/directory-lock.ts';
import { systemClientEnvironment } from './system-client-environment.ts';

export const systemEnvironment: Environment = {
  ...systemClientEnvironment,
  files: { ...timedFileSystem(nodeFileSystem), exists: (path) => existsSync(path) },
  backupFiles,
  lockDirectory: DirectoryLock.acquire,
  printError: (line) => console.error(line),
};

/** By the result of `openNode` or `openHost`. */
export const environments = new WeakMap<object, Environment>();

/** A node that a program has assembled itself is on the real machine. */
export const environmentOf = (member: object): Environment => environments.get(member) ?? systemEnvironment;
