/** Injects every known bug of these modes. */

import './mode-bugs.system.test.ts';
