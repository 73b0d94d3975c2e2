/** What `raftchart explore` would print for a small system. */

import { exploreSystem } from '../../tools/system/explore-system.ts';
import { textOfExploration } from '../../tools/system/report.ts';
import type { System } from '../../tools/system/system.ts';

export const verdictOf = (given: System): string =>
  textOfExploration(given, exploreSystem(given, { maxStates: 2000 }));
