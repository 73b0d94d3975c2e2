/** The specification for a generator that keeps running. It needs the CommonJS hook of `tsx`. */

import { realpathSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { readSources } from './diagnostics/spec-sources.ts';
import { isTyped, type SourceFile, SpecSource } from './spec-source.ts';

const require = createRequire(import.meta.url);

/** Parses only the rules and types whose text has changed since the last instance, which becomes unusable. */
export class ReloadedSource extends SpecSource {
  static #last: SpecSource | undefined;

  constructor(root: string) {
    const last = ReloadedSource.#last;
    // If the edits fail halfway, the next run parses everything.
    ReloadedSource.#last = undefined;
    super(root, last, last && editsSince(last));
    ReloadedSource.#last = this;
    const spec = join(realpathSync(join(root, 'spec')), '/');
    for (const path of Object.keys(require.cache)) if (path.startsWith(spec)) delete require.cache[path];
  }

  /** Node.js never reloads an imported module, but it can forget a required one. */
  override async load(file: SourceFile): Promise<Readonly<Record<string, unknown>>> {
    return require(file.getFilePath());
  }
}

/** The new text of each file with rules or types that has changed. Null stands for a deleted file. */
function editsSince(source: SpecSource): ReadonlyMap<string, string | null> {
  const texts = [...readSources(source.root)].filter(([path]) => isTyped(path));
  const edits = new Map<string, string | null>(texts);
  for (const file of source.files) {
    const path = source.pathOf(file);
    if (!edits.has(path)) edits.set(path, null);
    else if (edits.get(path) === file.getFullText()) edits.delete(path);
  }
  return edits;
}
