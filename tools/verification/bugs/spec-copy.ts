/** A copy of the spec in its own git repository, to which edits are applied one at a time. */

import { execFileSync } from 'node:child_process';
import { cpSync, existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { repository } from '../../build/repository.ts';
import type { Overlay } from './bundle.ts';

export class SpecCopy {
  /**
   * The copy's directory. It is inside the main repository, so that imports resolve from `node_modules`. The
   * copy's only commit holds the unedited spec.
   */
  readonly folder: string;
  /** The files that differ from the last commit. */
  readonly #edited = new Set<string>();

  constructor() {
    const cache = join(repository, '.cache');
    mkdirSync(cache, { recursive: true });
    this.folder = mkdtempSync(join(cache, 'spec-'));
    cpSync(join(repository, 'spec'), join(this.folder, 'spec'), { recursive: true });
    this.#git('init', '--quiet');
    this.#git('add', 'spec');
    this.#git('commit', '--quiet', '--message', 'without an edit');
  }

  /**
   * Applies the patch file at `path`, which is relative to the repository root. Returns the changed files.
   * Throws an Error if the patch does not apply.
   */
  apply(path: string): Overlay {
    const counts = this.#git('apply', '--numstat', '--apply', join(repository, path));
    const paths = counts.match(/(?<=\t)spec\/.*/g) ?? [];
    for (const one of paths) this.#edited.add(one);
    return Object.fromEntries(paths.map((one) => [one, readFileSync(join(this.folder, one), 'utf8')]));
  }

  write(texts: Overlay): void {
    for (const [path, text] of Object.entries(texts)) {
      this.#edited.add(path);
      mkdirSync(dirname(join(this.folder, path)), { recursive: true });
      writeFileSync(join(this.folder, path), text);
    }
  }

  /** Undoes all edits. */
  restore(): void {
    for (const path of this.#edited) {
      const [original, copy] = [join(repository, path), join(this.folder, path)];
      if (existsSync(original)) cpSync(original, copy);
      else rmSync(copy);
    }
    this.#edited.clear();
  }

  remove(): void {
    rmSync(this.folder, { recursive: true, force: true });
  }

  #git(...words: string[]): string {
    const author = ['-c', 'user.name=copy', '-c', 'user.email=copy@localhost'];
    return execFileSync('git', [...author, ...words], { cwd: this.folder, encoding: 'utf8', stdio: 'pipe' });
  }
}
