/**
 * Finds the bundle that `npm run build` makes for `serve`. Node needs a millisecond to load a module, and a
 * server has hundreds, so the bundle halves the time until a restarted server is back.
 */

import { existsSync, readdirSync, statSync } from 'node:fs';

/**
 * Returns the URL of the bundle next to `entryPoint`. Returns null if there is none, or if `tsc -b` has
 * compiled anything since, so that a checkout never runs outdated code. A package has no build records.
 */
export function currentServeBundle(entryPoint: string): string | null {
  const bundle = new URL('serve.bundle.js', entryPoint);
  const records = new URL('../../.build/', entryPoint);
  if (!existsSync(bundle)) return null;
  const { mtimeMs } = statSync(bundle);
  const names = existsSync(records) ? readdirSync(records) : [];
  return names.every((name) => statSync(new URL(name, records)).mtimeMs <= mtimeMs) ? bundle.href : null;
}
