/** Tries every named bug, and lets the simulator search from seed 1. */

import './found-bugs.system.test.ts';
