/** Compares more runs. */

import './raft-claims.system.test.ts';
