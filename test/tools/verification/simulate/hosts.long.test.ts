/** Injects the bug of every story. */

import './hosts.system.test.ts';
