/** Compares more charts. */

import './program-claims.system.test.ts';
