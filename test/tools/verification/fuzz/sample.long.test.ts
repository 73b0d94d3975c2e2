/** Gives each target as many inputs as `npm run fuzz -- --runs 5000`. */

import './sample.system.test.ts';
