/** Tries enough edits that one of each kind compiles. */

import './random-edits.system.test.ts';
