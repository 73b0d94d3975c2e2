/** Compares more charts. */

import './random-charts.system.test.ts';
