/** Real files, of which each is read in one call. A reader would ask the thread pool twice for each frame. */

import { readFileSync } from 'node:fs';
import type { BackupFile, Environment } from '../../../../runtime/node/system/environment.ts';
import { systemEnvironment } from '../../../../runtime/node/system/system-environment.ts';
import { failure } from '../../../../runtime/node/testing/memory-files.ts';

function opened(path: string): BackupFile {
  const content = readFileSync(path);
  const refuse = () => Promise.reject(failure('EBADF', path));
  return {
    stat: async () => ({ size: content.length }),
    read: async (bytes, at, length, offset) => ({
      bytesRead: content.subarray(offset, offset + length).copy(bytes, at),
    }),
    close: async () => {},
    write: refuse,
    truncate: refuse,
    datasync: refuse,
  };
}

const { backupFiles } = systemEnvironment;

export const readingAtOnce: Environment = {
  ...systemEnvironment,
  backupFiles: {
    ...backupFiles,
    open: async (path, flags, mode) => (flags === 'r' ? opened(path) : backupFiles.open(path, flags, mode)),
  },
};
