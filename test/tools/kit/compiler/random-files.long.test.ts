/** Compiles more files. */

import './random-files.system.test.ts';
