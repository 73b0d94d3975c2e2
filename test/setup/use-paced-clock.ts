/** The setup file of the projects whose nodes run in the test's process. */

import { paceClocks } from './paced-clock.ts';

paceClocks();
