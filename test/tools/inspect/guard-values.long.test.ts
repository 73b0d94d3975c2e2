/** Explains more random runs. */

import './guard-values.system.test.ts';
