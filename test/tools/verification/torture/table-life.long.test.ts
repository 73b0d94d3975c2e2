/** Also injects the bug that shows only at the end of a table's life. */

import './table-life.system.test.ts';
