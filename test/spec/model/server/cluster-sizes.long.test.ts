/** Explores the graph of each cluster size. */

import './cluster-sizes.system.test.ts';
