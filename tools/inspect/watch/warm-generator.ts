/** A program that runs the generator on each message. Later runs are much faster than the first. */

import { repository as root } from '../../build/repository.ts';
import { emitters } from '../../generate/emitters.ts';
import { ReloadedSource } from '../../generate/reloaded-source.ts';
import { run } from '../../generate/update-generated.ts';

process.on('message', async (task: 'generate' | 'warm up') => {
  const lines: string[] = [];
  const print = (line: string) => lines.push(line);
  // No RunCache: its key covers the tools on disk, which may differ by now from those that run here.
  const code = await run({ root, isCheck: task === 'warm up', emitters, print, Source: ReloadedSource });
  process.send?.({ isSuccess: code === 0, stdout: lines.join('\n'), stderr: '' });
});
