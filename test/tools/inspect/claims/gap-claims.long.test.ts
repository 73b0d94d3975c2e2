/** Compares more runs. */

import './gap-claims.system.test.ts';
