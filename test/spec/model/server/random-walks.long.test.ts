/** Takes more walks. */

import './random-walks.system.test.ts';
