/** The patches in spec/variants, with their documented verdicts. */

import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { repository } from '../../build/repository.ts';

export interface Variant {
  /** For example 'witness' or 'exercises/forget-vote'. */
  readonly name: string;
  /** Relative to the root of the repository. */
  readonly patch: string;
  readonly verdict: 'unsafe' | 'stuck' | 'safe, but different' | 'safe, but outside the proof';
}

const folder = 'spec/variants';

export function readVariants(): readonly Variant[] {
  return [...variantsIn('README.md', ''), ...variantsIn('exercises/answers.md', 'exercises/')];
}

/** Why the patch cannot be tried, or null. An edit of the spec that makes it stale is not at fault. */
export function staleNotice({ name, patch }: Variant): string | null {
  // Without a repository, git resolves the paths in this folder, even if a larger one contains it.
  const env = { ...process.env, GIT_DIR: '' };
  const { status, error } = spawnSync('git', ['apply', '--check', patch], { cwd: repository, env });
  if (error !== undefined) throw error;
  return status === 0
    ? null
    : `The variant ${name} no longer applies. ${folder}/README.md says how to update it.`;
}

/** Reads the variants from those table rows of a Markdown page that contain a verdict. */
function variantsIn(page: string, prefix: string): readonly Variant[] {
  const text = readFileSync(join(repository, folder, page), 'utf8');
  const rows = text.matchAll(
    /^\| \[?`([\w-]+)`.*\| (unsafe|stuck|safe, but (?:different|outside the proof)) \|/gm,
  );
  return [...rows].map(([, name, verdict]) => ({
    name: `${prefix}${name}`,
    patch: `${folder}/${prefix}${name}.patch`,
    verdict: verdict as Variant['verdict'],
  }));
}
