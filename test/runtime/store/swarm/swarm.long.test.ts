/** Runs more seeds. */

import './swarm.system.test.ts';
