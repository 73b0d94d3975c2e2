/** Random charts of any shape do the same in XState and compiled. */

import { afterAll, expect, it } from 'vitest';
import { generateProject, loadCompiled } from '../../../tools/kit/compiler/generate-project.ts';
import { SeededRandom } from '../../../tools/lib/seeded-random.ts';
import { Workshop } from '../../generate/workshop.ts';
import { walkBoth } from './compared-walk.ts';
import { randomChart } from './random-chart.ts';

const workshop = new Workshop();
afterAll(() => workshop.remove());

const names = Array.from({ length: 6 }, (_, seed) => `chart${seed + 1}`);
const events = ['A', 'B', 'C', 'Go1', 'Go2', 'Go3', 'Go4', 'Go5', 'Stop', 'Unknown'].map((type) => ({
  type,
}));

it('compiles random charts, and takes the same steps as XState', async () => {
  for (const [seed, name] of names.entries())
    workshop.write({ [`spec/${name}.machine.ts`]: randomChart(name, new SeededRandom(seed)) });

  const result = await generateProject(workshop.root, { check: false });
  const charts = await loadCompiled(workshop.root, result);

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
