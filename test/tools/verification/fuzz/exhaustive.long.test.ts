/** Tries four times as many corruptions of the log. */

import './exhaustive.system.test.ts';
