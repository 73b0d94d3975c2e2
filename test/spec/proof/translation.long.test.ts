/** Compares the translation in more worlds. */

import './translation.system.test.ts';
