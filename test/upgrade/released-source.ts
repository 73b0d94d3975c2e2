/** The files needed to run commit 81d82b8. A shallow clone lacks the commit itself. */

import { fileURLToPath } from 'node:url';

export const releasedSource = fileURLToPath(new URL('fixtures/81d82b8.tgz', import.meta.url));
