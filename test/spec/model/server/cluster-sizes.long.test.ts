/** Explores the graph of every other cluster. */

import './cluster-sizes.system.test.ts';
