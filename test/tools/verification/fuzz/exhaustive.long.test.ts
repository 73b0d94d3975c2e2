/** Tries more of the corruptions. */

import './exhaustive.system.test.ts';
