/** Mutates the generated code of every machine. */

import './mutants.system.test.ts';
