/** Random charts of any shape do the same in XState and compiled. */

import { afterAll, expect, it } from 'vitest';
import { generateProject, loadCompiled } from '../../../../tools/kit/compiler/generate-project.ts';
import { SeededRandom } from '../../../../tools/lib/seeded-random.ts';
import { SpecFixture } from '../../generate/spec-fixture.ts';
import { walkBoth } from './compared-walk.ts';
import { randomChart } from './random-chart.ts';

const fixture = new SpecFixture();
afterAll(() => fixture.remove());

const names = Array.from({ length: 6 }, (_, seed) => `chart${seed + 1}`);
const events = ['A', 'B', 'C', 'Go1', 'Go2', 'Go3', 'Go4', 'Go5', 'Stop', 'Unknown'].map((type) => ({
  type,
}));

it('compiles random charts, and takes the same steps as XState', async () => {
  for (const [seed, name] of names.entries())
    fixture.write({ [`spec/${name}.machine.ts`]: randomChart(name, new SeededRandom(seed)) });

  const result = await generateProject(fixture.root, { check: false });
  const charts = await loadCompiled(fixture.root, result);

  expect(result.refusals).toEqual([]);
  for (const [machine, compiled] of charts) {
    const random = new SeededRandom(1, machine.id);
    for (let walk = 0; walk < 12; walk += 1) {
      const choices = Array.from({ length: 25 }, () => random.next());
      walkBoth({ machine, compiled, events }, choices);
    }
  }
  expect(charts.size).toBe(names.length);
});
