/** Compares more runs. */

import './short-log-claims.system.test.ts';
