/** Plants an edit and searches for a violation, as `npm run verify` would. */

import { generatedCore as oldCore } from '../../../../runtime/raft/server-core.ts';
import { loadEditedSearch } from '../../bugs/edited-search.ts';
import { SpecCopy } from '../../bugs/spec-copy.ts';

import type { SearchOptions, SearchResult } from '../../search/search.ts';
import { findEditedBranches } from '../safety/edited-branches.ts';
import type { PlantedEdit } from './planted-edits.ts';

type SearchEdit = (
  options: Pick<SearchOptions, 'seed' | 'isDeep' | 'mayContinue' | 'phasesAfterFinding'>,
) => SearchResult;

export class EditPlanter {
  readonly #copy = new SpecCopy();

  /** Loads the edited protocol. The search prefers the transitions that the edit affects. */
  async plant(edit: PlantedEdit): Promise<SearchEdit> {
    try {
      const overlay = await edit.plant(this.#copy);
      const { search, searchedBranches, generatedCore } = await loadEditedSearch(overlay);
      const { affected, charts } = findEditedBranches(this.#copy.folder, searchedBranches);

      return (options) =>
        search({ ...options, core: generatedCore, oldCore, charts, affectedBranches: affected });
    } finally {
      this.#copy.restore();
    }
  }

  close(): void {
    this.#copy.remove();
  }
}
