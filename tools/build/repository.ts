/** The folder of the repository, which holds spec/, tools/ and package.json. */

import { basename, join } from 'node:path';
import { fileURLToPath } from 'node:url';

/** Two levels above this file: the repository if it runs from source, or dist/ if it runs compiled. */
const above = fileURLToPath(new URL('../..', import.meta.url));

export const repository = basename(above) === 'dist' ? join(above, '..') : above;
