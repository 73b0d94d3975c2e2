/** The thread of a node, with the clock of the tests. */

import { paceClocks } from '../../../setup/paced-clock.ts';

paceClocks();
await import('../../../../runtime/node/thread/node-thread.ts');
