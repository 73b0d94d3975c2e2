/** Leaves out each condition of the model in turn. */

import './needed-conditions.system.test.ts';
