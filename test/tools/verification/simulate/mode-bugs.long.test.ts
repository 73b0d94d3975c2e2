/** The known bugs of each mode but the first, which the system tier has. */

import { describeModeBugs } from './mode-bugs.ts';

describeModeBugs((bugs) => bugs.slice(1));
