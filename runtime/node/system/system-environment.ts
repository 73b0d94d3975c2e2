/** The environment of the real machine. */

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
