/** Makes more edits. */

import './random-edits.system.test.ts';
