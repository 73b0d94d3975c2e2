/** Runs more seeds. */

import './stately-stream.system.test.ts';
