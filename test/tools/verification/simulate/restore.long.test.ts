/** Injects every known bug of backups. */

import './restore.system.test.ts';
