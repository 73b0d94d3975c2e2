/** Precedes each command that runs generated code: regenerates it if spec/ has changed, or fails. */

import { spawnSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { isOutOfDate } from './spec-digest.ts';

if (isOutOfDate(fileURLToPath(new URL('../..', import.meta.url)))) {
  console.error('generated/ is out of date, because spec/ has changed. Regenerating it.');
  const generator = fileURLToPath(new URL('./main.ts', import.meta.url));
  // Standard output belongs to the command that follows, which may print JSON.
  const { status } = spawnSync(process.execPath, [...process.execArgv, generator], {
    stdio: ['ignore', 2, 2],
  });
  process.exitCode = status ?? 1;
}
