/** A folder on the operator's machine that all other machines mount. */

import { resolve } from 'node:path';
import type { Environment } from '../../../../runtime/node/system/environment.ts';
import type { Life } from '../life.ts';

export const BACKUP_FOLDER = resolve('/backups');

/** Returns the environment of a process whose calls with a path in the folder go to `server`. */
export function mountBackupFolder(local: Environment, server: Environment, life: Life): Environment {
  const mount = <Files extends object>(own: Files, remote: Files) =>
    new Proxy(own, {
      get(_, method) {
        if (!(method in own)) return undefined;
        return (...parameters: unknown[]) => {
          const [path] = parameters;
          // The code of a crashed process runs on briefly. It must not rename or delete a backup.
          const isRemote = life.isAlive && typeof path === 'string' && path.startsWith(BACKUP_FOLDER);
          const files = isRemote ? remote : own;
          return Reflect.apply(Reflect.get(files, method) as () => unknown, files, parameters);
        };
      },
    });
  return {
    ...local,
    files: mount(local.files, server.files),
    backupFiles: mount(local.backupFiles, server.backupFiles),
  };
}
