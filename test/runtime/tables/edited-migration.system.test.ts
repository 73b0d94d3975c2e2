/** The runtime follows an edited migration chart. */

import { readFileSync } from 'node:fs';
import { setImmediate } from 'node:timers/promises';
import { expect, it } from 'vitest';
import type { MigrationRun, migrate } from '../../../runtime/tables/migration.ts';
import { loadEdited } from '../../../tools/verification/bugs/edited-modules.ts';
import { withGenerated } from '../../../tools/verification/bugs/regenerate.ts';

const path = 'spec/machines/migration.machine.ts';

it('a state that starts no effect waits for the next event, and does not get the last one again', async () => {
  const text = readFileSync(path, 'utf8')
    .replace("StepFailed: { target: 'failed' }", "StepFailed: { target: 'paused' }")
    .replace('ended: {', "paused: { on: { CancelRequested: 'ended', StepFailed: 'failed' } }, $&");
  const edited = await loadEdited(await withGenerated({ [path]: text }), ['runtime/tables/migration.ts']);
  const unreachable = new Proxy({}, { get: () => () => Promise.reject(new Error('The shard is down.')) });
  const run = { source: unreachable, target: unreachable, migration: { number: 1 }, targetRange: null };

  const cancellation = setImmediate();
  const ended = (edited as { migrate: typeof migrate }).migrate({ ...run, cancellation } as MigrationRun);

  await expect(ended).resolves.toBe(true);
});
