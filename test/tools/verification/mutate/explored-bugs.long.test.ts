/** Explores every bug that has bounds. */

import './explored-bugs.system.test.ts';
