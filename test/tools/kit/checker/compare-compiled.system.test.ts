/** The example's compiled charts behave like XState in every explored step. */

import { cpSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { compareCompiled } from '../../../../tools/kit/checker/compare-compiled.ts';
import { generateProject, loadCompiled } from '../../../../tools/kit/compiler/generate-project.ts';
import { SpecFixture } from '../../generate/spec-fixture.ts';
import { lock } from './lock-system.ts';

const fixture = new SpecFixture();
afterAll(() => fixture.remove());

it('compares every step, including those after a crash, and detects a chart that differs', async () => {
  cpSync(join(import.meta.dirname, '../../../../tools/kit/templates/lock/spec'), join(fixture.root, 'spec'), {
    recursive: true,
  });
  const result = await generateProject(fixture.root, { check: false });
  const [client, server] = [...(await loadCompiled(fixture.root, result)).values()];
  const { server: lender, ann: borrower } = lock.actors;

  const { compared, skipped } = compareCompiled(
    lock,
    new Map([
      [lender, server],
      [borrower, client],
    ] as never),
  );
  const exchanged = () => compareCompiled(lock, new Map([[lender, client]] as never));

  expect(compared).toBeGreaterThan(100);
  expect(skipped).toBe(0);
  expect(exchanged).toThrow('behaves differently from XState');
});
