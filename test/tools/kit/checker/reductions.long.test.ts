/** Compares more systems. */

import './reductions.system.test.ts';
