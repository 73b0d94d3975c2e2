/** Loads `system.ts` of the current project. */

import { existsSync, readFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { pathToFileURL } from 'node:url';
import { register } from 'tsx/esm/api';
import { CommandRefusedError } from '../../runtime/server/command-line/command-errors.ts';
import type { System } from '../system/index.ts';

/** Lets this process import TypeScript, on every supported version of Node. */
export function acceptTypeScript(): void {
  register({ tsconfig: false });
}

/** Rejects with CommandRefusedError if the project has no system, or if it fails to load. */
export async function loadSystem(folder: string): Promise<System> {
  const path = join(folder, 'system.ts');
  if (!existsSync(path))
    throw new CommandRefusedError(
      'This folder has no system.ts, which describes the actors and their properties. Go to the folder of a project, ' +
        'or create one: raftchart new my-protocol',
    );
  if (!isModule(folder))
    throw new CommandRefusedError(
      'Cannot load system.ts: this project does not use ES modules. Run this, and try again: npm pkg set type=module',
    );
  const module = await import(pathToFileURL(path).href).catch((cause: unknown) => {
    throw new CommandRefusedError(`Cannot load system.ts: ${describe(cause, folder)}`, { cause });
  });
  if (module.default !== undefined) return module.default;
  throw new CommandRefusedError('system.ts exports no system. Write: export default system({ … });');
}

function isModule(folder: string): boolean {
  const path = join(folder, 'package.json');
  return existsSync(path) && JSON.parse(readFileSync(path, 'utf8')).type === 'module';
}

/** The error message, with the first source location in the stack that belongs to the project. */
function describe(cause: unknown, folder: string): string {
  if (!(cause instanceof Error)) return String(cause);
  const locations = [...(cause.stack ?? '').matchAll(/(\/[^\s?():]+\.[cm]?[jt]s)(?:\?[^:\s]*)?:(\d+)/g)];
  const own = locations.find(([, path = '']) => path.startsWith(folder) && !path.includes('/node_modules/'));
  return own === undefined
    ? cause.message
    : `${cause.message} (${relative(folder, own[1] as string)}:${own[2]})`;
}
