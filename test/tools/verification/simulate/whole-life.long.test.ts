/** Runs more seeds of `--life`. */

import './whole-life.system.test.ts';
