/** Gives each target as many inputs as `npm run fuzz -- --runs 2000`. */

import './sample.system.test.ts';
