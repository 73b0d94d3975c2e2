/** The known bugs that mode-bugs.system.test.ts does not inject. */

import { describeModeBugs } from './mode-bugs.ts';

describeModeBugs((bugs) => bugs.slice(1));
