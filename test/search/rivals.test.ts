/** Servers that could contradict each other as leaders, and what the search does about them. */

import { beforeEach, expect, it } from 'vitest';
import { type Configuration, simpleConfiguration } from '../../generated/vocabulary.ts';
import { generatedCore } from '../../runtime/raft/server-core.ts';
import { letRivalsWin } from '../../tools/cluster/search/attacks.ts';
import { nameOfServer } from '../../tools/cluster/search/cluster-settings.ts';
import { elect } from '../../tools/cluster/search/elections.ts';
import { everyone } from '../../tools/cluster/search/phases.ts';
import { findRivals } from '../../tools/cluster/search/rivals.ts';
import { drawRound } from '../../tools/cluster/search/rounds.ts';
import { Run } from '../../tools/cluster/search/run.ts';
import { RunEffects } from '../../tools/cluster/search/run-effects.ts';
import { SeededRandom } from '../../tools/explore/seeded-random.ts';

let random: SeededRandom;
let run: Run;

/** A cluster of three, which follows the first server. */
beforeEach(() => {
  random = new SeededRandom(1, 'rivals');
  const { limits } = drawRound(random).settings;
  const settings = { size: 3, voters: 3, clockRates: [1, 1, 1], limits: { ...limits, leaseLimits: null } };
  run = Run.start(settings, { core: generatedCore, effects: new RunEffects() });
  elect(run, { candidate: 0, connected: everyone(run), random });
});

/** The server believes that these are the voters. */
function mislead(server: number, ...voters: readonly number[]): void {
  const { live } = run.servers[server] as Run['servers'][number];
  const configuration: Configuration = simpleConfiguration(voters.map(nameOfServer));
  live.configuration = configuration;
  live.configurations = [{ index: live.logStart.index, configuration }];
}

it('servers that agree on the members have no rivals (§6)', () => {
  expect(findRivals(run)).toEqual([]);
});

it('two disjoint majorities can both decide, which violates safety (§6)', () => {
  mislead(0, 0);

  const rivals = findRivals(run);
  expect(rivals.map(({ supporters }) => supporters)).toEqual([0b001, 0b110]);

  letRivalsWin(run, rivals, random);
  expect(run.harm.violation).not.toBeNull();
});
