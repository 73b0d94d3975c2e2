/** Tries every edit. */

import './models.system.test.ts';
