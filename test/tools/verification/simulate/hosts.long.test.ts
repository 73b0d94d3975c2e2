/** Runs every story, with and without its bug. */

import './hosts.system.test.ts';
