/** Clusters that are explored within a second. */

import type { Bounds } from '../../../../tools/verification/explore/bounds.ts';
import { faultFree } from '../../../../tools/verification/explore/presets.ts';

/** Three servers, the elections of one term, no faults. */
export const oneTerm: Bounds = { ...faultFree, term: 1, log: 1, requests: 0 };

/** Two servers with a little of everything. */
export const two: Bounds = {
  ...oneTerm,
  servers: 2,
  voters: 2,
  log: 2,
  requests: 1,
  restarts: 1,
  duplicates: 1,
};
