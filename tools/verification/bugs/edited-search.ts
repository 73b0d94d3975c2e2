/** Loads the random search with an edited spec. */

import type { generatedCore } from '../../../runtime/raft/server-core.ts';
import type { deriveCorePaths } from '../../paths/server/core-paths.ts';
import type { search } from '../search/search.ts';
import type { searchedBranches } from '../search/searched-branches.ts';
import type { Overlay } from './bundle.ts';
import { loadEdited } from './edited-modules.ts';

export interface EditedSearch {
  readonly search: typeof search;
  readonly deriveCorePaths: typeof deriveCorePaths;
  readonly generatedCore: typeof generatedCore;
  readonly searchedBranches: typeof searchedBranches;
}

const entries = [
  'tools/verification/search/search.ts',
  'tools/verification/search/searched-branches.ts',
  'tools/paths/server/core-paths.ts',
  'runtime/raft/server-core.ts',
];

/** If the edit changes the generated code, `overlay` must include the regenerated files. */
export async function loadEditedSearch(overlay: Overlay): Promise<EditedSearch> {
  return (await loadEdited(overlay, entries)) as EditedSearch;
}
