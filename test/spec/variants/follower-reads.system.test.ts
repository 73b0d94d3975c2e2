/** Follows docs/spec/follower-reads.md in a copy of the repository. Only the long tier runs `verify`. */

import { execFileSync } from 'node:child_process';
import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { repository } from '../../../tools/build/repository.ts';
import { readVariants, staleNotice, type Variant } from '../../../tools/verification/bugs/variants.ts';
import { byTier } from '../../setup/tier.ts';
import { edit, newCopy, verify } from '../../tools/verification/verify/repository-copy.ts';

/** The usual limit against a hang, for each of three runs. */
const HANG_MS = 3 * 900_000;

const page = readFileSync(join(repository, 'docs/spec/follower-reads.md'), 'utf8');
/** The code blocks that have a language. A comment in the first line names a file. */
const blocks = Array.from(
  page.matchAll(/^```(\w+)\n(?:\/\/ (\S+)\n)?(.*?)^```/gms),
  ([, language = '', path = '', code = '']) => ({ language, path, code }),
);

const unindented = (code: string) => code.replaceAll(/^ +/gm, '');

/** Does what the block tells its reader to do, or checks what it quotes from the spec. */
function follow(root: string, { language, path, code }: (typeof blocks)[number]): void {
  const file = join(root, path);
  if (language === 'sh') {
    const [program, ...words] = code.trim().replaceAll("'", '').split(' ');
    expect(program).toBe('git');
    execFileSync('git', words, { cwd: root });
  } else if (language === 'diff') {
    const [from = '', to = ''] = code.split('\n').map((line) => line.slice(1));
    edit(file, from, to);
  } else if (path.startsWith('test/')) writeFileSync(file, code);
  else expect(unindented(readFileSync(file, 'utf8'))).toContain(unindented(code));
}

it(
  'the steps of the page lead from a stale read to no objection',
  async ({ skip }) => {
    const notice = staleNotice(readVariants().find(({ name }) => name === 'follower-reads') as Variant);
    if (notice !== null) skip(notice);
    const root = newCopy();
    // With these, `verify` checks the types of the tools and the tests too.
    for (const name of ['.biome.json', '.knip.json', '.gitignore'])
      cpSync(join(repository, name), join(root, name));
    const runsVerify = byTier({ system: false, long: true });
    const verdicts: string[] = [];

    for (const [index, block] of blocks.entries()) {
      if (block.language === 'text') continue;
      if (block.code !== 'npm run verify\n') follow(root, block);
      else if (runsVerify) {
        const { verdict, text } = await verify(root);
        verdicts.push(verdict);
        for (const line of blocks[index + 1]?.code.split('\n') ?? []) expect(text).toContain(line);
      }
    }

    expect(verdicts).toEqual(runsVerify ? ['unsafe', 'uncertain', 'unchanged'] : []);
    // The reader has ended up with the whole patch.
    execFileSync('git', ['apply', '--check', '-R', 'spec/variants/follower-reads.patch'], { cwd: root });
  },
  HANG_MS,
);
