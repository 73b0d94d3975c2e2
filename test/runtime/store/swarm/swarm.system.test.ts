/** `SWARM_SEEDS=1000-4999` searches further, and `SWARM_SEEDS=7` replays one seed and prints its steps. */
import { inspect } from 'node:util';
import { expect, it } from 'vitest';
import { byTier } from '../../../setup/tier.ts';
import { trackCalls } from './members.ts';
import { bundleRun } from './small-sizes.ts';

const seeds = process.env.SWARM_SEEDS ?? byTier({ system: '0-199', long: '0-4999' });
const [first = 0, last = first] = seeds.split('-').map(Number);
/** Seeds share their sizes in groups, because newly loaded code is slow. */
const GROUP_SEEDS = 25;

function trace(step: string, ...details: unknown[]): void {
  if (first === last) console.log(step, ...details.map((detail) => inspect(detail, { depth: null })));
}

it('the store behaves like its model, whatever is interleaved, and all its members are called', async () => {
  const load = await bundleRun();
  const isCalled = new Map<string, boolean>();
  const failures = new Map<number, unknown>();

  for (let group = Math.floor(first / GROUP_SEEDS); group * GROUP_SEEDS <= last; group++) {
    const { run, COVERED_CLASSES } = load(group);
    for (const covered of COVERED_CLASSES) trackCalls(covered, isCalled);
    const end = Math.min(last + 1, (group + 1) * GROUP_SEEDS);
    for (let seed = Math.max(first, group * GROUP_SEEDS); seed < end; seed++)
      await run(seed, trace).catch((cause) => failures.set(seed, cause));
  }

  for (const [seed, cause] of failures) {
    // Vitest hides the stack frames of the bundle.
    trace('fails', cause);
    const replay = `SWARM_SEEDS=${seed} npx vitest run test/runtime/store/swarm/swarm.system.test.ts`;
    throw new Error(`${failures.size} seeds fail: ${[...failures.keys()]}. Replay the first: ${replay}`, {
      cause,
    });
  }
  const uncalled = [...isCalled.keys()].filter((member) => !isCalled.get(member));
  // A few seeds do not reach every member.
  expect(process.env.SWARM_SEEDS === undefined ? uncalled : [], 'Call these in run.ts').toEqual([]);
});
