/** The thread of a node, with the clock and the log segments of the tests. */

import { systemEnvironment } from '../../../../runtime/node/system/system-environment.ts';
import { paceClocks } from '../../../setup/paced-clock.ts';
import { SMALL_SEGMENTS } from '../system/small-segments.ts';

paceClocks();
Object.assign(systemEnvironment, { limits: SMALL_SEGMENTS });
await import('../../../../runtime/node/thread/node-thread.ts');
