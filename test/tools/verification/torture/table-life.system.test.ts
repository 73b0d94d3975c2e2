/** The life of a table in real processes, with bugs that its checks must detect. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { repository } from '../../../../tools/build/repository.ts';
import { simulatedBug } from '../../../../tools/verification/bugs/all-bugs.ts';
import { bundle } from '../../../../tools/verification/bugs/bundle.ts';
import { type KnownBug, textsWith } from '../../../../tools/verification/bugs/known-bug.ts';
import { tableLife } from '../../../../tools/verification/torture/tables/table-life.ts';
import { HUNG_MS } from '../../../product/server/eventually.ts';
import { newDirectory } from '../../../setup/new-directory.ts';
import { sampleOf } from '../../../setup/tier.ts';
import { shortRun } from './run-options.ts';

/** It shows only after hosts have joined, were lost and have retired, which takes more than a minute. */
const backupOmitsRows: KnownBug = {
  id: 'backup-omits-rows',
  name: 'the backup of a table lacks every second row',
  why: 'The file is valid, so only a comparison with the history shows the loss.',
  path: 'runtime/node/backup/back-up-table.ts',
  from: 'for await (const rows of pages) {',
  to: 'for await (const page of pages) { const rows = page.filter((_, at) => at % 2 === 0);',
};

const cases = [
  { bug: simulatedBug('scan-ignores-its-end'), violation: /which is outside of the range/ },
  { bug: backupOmitsRows, violation: /is not linearizable.*a backup scan/s },
];

/** Returns the path of the hosts' program. */
async function hostWith(bug: KnownBug): Promise<string> {
  const outfile = join(newDirectory(), 'table-host.mjs');
  const overlay = textsWith(bug, (path) => readFileSync(join(repository, path), 'utf8'));
  // The bundler would drop a static import, because package.json declares the module free of side effects.
  const entry = "await import('./tools/verification/torture/tables/table-host.ts');";
  await bundle(repository, overlay, { entry, outfile });
  return outfile;
}

// Each step has its own deadline to detect a hang. On a busy machine, together they exceed a test's timeout.
for (const { bug, violation } of sampleOf(cases, { oneIn: 2 }))
  it(`--life detects that ${bug.name}`, { timeout: 8 * HUNG_MS }, async () => {
    const program = await hostWith(bug);

    const { violations } = await tableLife({ ...shortRun(), largeBytesPerSecond: 2e6, from: null, program });

    expect(violations[0]).toMatch(violation);
  });
