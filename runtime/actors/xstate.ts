/**
 * The only place that loads XState. The package accepts any version as its peer, because npm would otherwise
 * refuse projects that have an older one and use no actors. So the version is checked here.
 */

import module from 'node:module';
// With XState 4, named imports would fail before the check, and name neither the cause nor the fix.
import * as xstate from 'xstate';
import { moduleFile } from '../node/module-file.ts';

const OLDEST = '5.33.3';

/** Undefined in an application's bundle, whose XState need not be the one that is installed beside it. */
function installedVersion(): string | undefined {
  try {
    const file = moduleFile();
    const isBundled = !/(node[/\\]module-file\.[jt]s|bundle[/\\]module-file\.chunk\.js)$/.test(file);
    return isBundled ? undefined : module.createRequire(file)('xstate/package.json').version;
  } catch {
    // The package cannot be resolved from here. The caller then checks XState's exports instead.
    return undefined;
  }
}

const isAccepted = (version: string) =>
  version.startsWith('5.') && version.localeCompare(OLDEST, 'en', { numeric: true }) >= 0;

const version = installedVersion();
if (version === undefined ? typeof xstate.createActor !== 'function' : !isAccepted(version))
  throw new Error(
    `Cannot load raftchart/actors: it needs XState 5, at least ${OLDEST}, and this project has ${version ?? 'an older one'}. Run npm install xstate@5.`,
  );

export const { createActor, createMachine, matchesState, toObserver } = xstate;
