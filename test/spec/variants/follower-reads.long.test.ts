/** Follows the page with its three runs of `verify`. */

import './follower-reads.system.test.ts';
