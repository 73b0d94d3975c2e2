/** Compares more runs. */

import './client-truth.system.test.ts';
