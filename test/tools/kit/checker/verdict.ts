/** What `raftchart explore` would print for a small system. */

import { exploreSystem } from '../../../../tools/kit/checker/explore-system.ts';
import { textOfExploration } from '../../../../tools/kit/checker/report.ts';
import type { System } from '../../../../tools/kit/checker/system.ts';

export const verdictOf = (given: System): string =>
  textOfExploration(given, exploreSystem(given, { maxStates: 2000 }));
