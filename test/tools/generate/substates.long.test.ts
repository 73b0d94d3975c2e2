/** Compiles the whole repository, not only the core of the runtime. */

import './substates.system.test.ts';
