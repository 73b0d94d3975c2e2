/** The files needed to run commit 81d82b8. A shallow clone lacks the commit itself. */

import { fileURLToPath } from 'node:url';

export const releasedSource = fileURLToPath(new URL('fixtures/81d82b8.tgz', import.meta.url));

/** The files that `openHost` and `openTable` of commit 22528746 need. `hosts.ts` exports the two. */
export const releasedHostSource = fileURLToPath(new URL('fixtures/22528746-hosts.tgz', import.meta.url));
