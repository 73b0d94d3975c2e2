/** Finds the bundle that `npm run build` makes for a command. */

import { existsSync, readdirSync, statSync } from 'node:fs';

const bundles = new Map([
  // Node needs a millisecond to load a module, and a server has hundreds, so this halves the time until a
  // restarted server is back.
  ['serve', 'serve.bundle.js'],
  // It loads the application's machines, and must share the classes of the library that they import.
  ['tables', '../../bundle/tables.js'],
]);

/**
 * Returns the URL of the bundle. Returns null if there is none, or if `tsc -b` has compiled anything since,
 * so that a checkout never runs outdated code. A package has no build records.
 */
export function currentBundle(command: string, entryPoint: string): string | null {
  const path = bundles.get(command);
  if (path === undefined) return null;
  const bundle = new URL(path, entryPoint);
  const records = new URL('../../.build/', entryPoint);
  if (!existsSync(bundle)) return null;
  const { mtimeMs } = statSync(bundle);
  const names = existsSync(records) ? readdirSync(records) : [];
  return names.every((name) => statSync(new URL(name, records)).mtimeMs <= mtimeMs) ? bundle.href : null;
}
