/** Plants an edit and searches for a violation, as `npm run verify` would. */

import { generatedCore as oldCore } from '../../../../runtime/raft/server-core.ts';
import { loadEditedSearch } from '../../bugs/edited-search.ts';
import { SpecCopy } from '../../bugs/spec-copy.ts';

import type { SearchOptions, SearchResult } from '../../search/search.ts';
import { findEditedBranches } from '../safety/edited-branches.ts';
import { insertProbes } from '../safety/insert-probes.ts';
import type { PlantedEdit } from './planted-edits.ts';

type SearchEdit = (
  options: Pick<
    SearchOptions,
    'seed' | 'isDeep' | 'brokenRun' | 'onFinding' | 'mayContinue' | 'phasesAfterFinding'
  >,
  isNearEdit?: boolean,
) => SearchResult;

export class EditPlanter {
  readonly #copy = new SpecCopy();

  /** Loads the edited protocol. By default, the search prefers the transitions that the edit affects. */
  async plant(edit: PlantedEdit): Promise<SearchEdit> {
    try {
      const overlay = await edit.plant(this.#copy);
      const { sources } = insertProbes(this.#copy.folder);
      const { search, searchedBranches, generatedCore, deriveCorePaths } = await loadEditedSearch({
        ...overlay,
        ...sources,
      });
      const { affected, charts, editsMessages } = findEditedBranches(this.#copy.folder, searchedBranches);
      const paths = deriveCorePaths();
      const guidance = { oldCore, charts, editsMessages, affectedBranches: affected };
      return (options, isNearEdit = true) =>
        search({ ...options, core: generatedCore, paths, ...(isNearEdit && guidance) });
    } finally {
      this.#copy.restore();
    }
  }

  close(): void {
    this.#copy.remove();
  }
}
