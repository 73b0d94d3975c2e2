/** The first known bug of each mode. The long tier has the others. */

import { describeModeBugs } from './mode-bugs.ts';

describeModeBugs((bugs) => bugs.slice(0, 1));
