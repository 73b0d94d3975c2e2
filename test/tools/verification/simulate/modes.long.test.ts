/** Runs more seeds of each mode. */

import './modes.system.test.ts';
