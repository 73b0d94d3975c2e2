/** Compares more charts. */

import './finite-inputs.system.test.ts';
