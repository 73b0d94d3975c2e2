/** Searches for every edit that is unsafe only during an upgrade. */

import './cluster-versions.system.test.ts';
