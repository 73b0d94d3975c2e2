/** The only use of `import.meta`, which is empty in a CommonJS bundle. */

import { isAbsolute } from 'node:path';
import { fileURLToPath } from 'node:url';

/** The path of this module, or of the bundle that contains it. Packages are resolved from there. */
export function moduleFile(): string {
  // `node --eval` has a global __filename, which is not a path.
  const isCommonJs = typeof __filename === 'string' && isAbsolute(__filename);
  return isCommonJs ? __filename : fileURLToPath(import.meta.url);
}
