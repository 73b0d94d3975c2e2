/** Takes more walks in each graph. */

import './random-walks.system.test.ts';
