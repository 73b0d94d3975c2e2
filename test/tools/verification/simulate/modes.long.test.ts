/** Runs the first seeds of each mode. */

import './modes.system.test.ts';
