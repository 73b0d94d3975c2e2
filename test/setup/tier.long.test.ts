/** The long tier would also pass with the sizes of the system tier. */

import './tier.system.test.ts';
