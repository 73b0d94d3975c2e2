/** Injects every bug of the default mode. */

import './injected-bugs.system.test.ts';
