/** A program that runs the generator on each message. Later runs are much faster than the first. */

import { realpathSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { repository as root } from '../../build/repository.ts';
import { emitters } from '../../generate/emitters.ts';
import { type SourceFile, SpecSource } from '../../generate/spec-source.ts';
import { run } from '../../generate/update-generated.ts';

const require = createRequire(import.meta.url);

/** Node.js never reloads an imported module, but it can forget a required one. */
class ReloadedSource extends SpecSource {
  override async load(file: SourceFile): Promise<Readonly<Record<string, unknown>>> {
    return require(file.getFilePath());
  }
}

process.on('message', async (task: 'generate' | 'warm up') => {
  const spec = join(realpathSync(join(root, 'spec')), '/');
  for (const path of Object.keys(require.cache)) if (path.startsWith(spec)) delete require.cache[path];
  const lines: string[] = [];
  const print = (line: string) => lines.push(line);
  // No RunCache: its key covers the tools on disk, which may differ by now from those that run here.
  const code = await run({ root, isCheck: task === 'warm up', emitters, print, Source: ReloadedSource });
  process.send?.({ isSuccess: code === 0, stdout: lines.join('\n'), stderr: '' });
});
