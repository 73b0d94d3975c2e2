/** Repeated `kill -9` under load. */

import { afterEach, expect, test } from 'vitest';
import { ProcessCluster } from './process-cluster.ts';
import { RecordedLoad } from './recorded-load.ts';
import { type Choose, oneOf, printedSeed, seededRandom } from './seeded-random.ts';

const ROUNDS = 30;
const MISSED_PUTS = 20;
const PUTS_WHILE_CATCHING_UP = 10;

const cluster = await ProcessCluster.prepare();
afterEach(() => cluster.destroy());

type Target = 'the leader' | 'a follower' | 'all three';

async function serversOf(target: Target, choose: Choose): Promise<string[]> {
  if (target === 'all three') return [...cluster.names];
  const leader = await cluster.leader();
  return target === 'the leader' ? [leader] : [oneOf(cluster.othersThan(leader), choose)];
}

/**
 * Returns the milliseconds until a put was acknowledged again, by the remaining servers or after the restart.
 */
async function killAndRestart(names: readonly string[], load: RecordedLoad): Promise<number> {
  await cluster.kill(names);
  const killedMs = performance.now();
  if (names.length === cluster.names.length) await load.holdUntil(cluster.start(names));
  const recoveryMs = await load.recoveryMs(killedMs);
  if (names.length < cluster.names.length) {
    await load.progress(MISSED_PUTS);
    await load.holdUntil(cluster.start(names));
    await load.progress(PUTS_WHILE_CATCHING_UP);
  }
  return recoveryMs;
}

function summaryOf(millis: readonly number[]): string {
  const sorted = millis.map(Math.round).sort((a, b) => a - b);
  const at = (share: number) => sorted[Math.floor(share * (sorted.length - 1))];
  return `${sorted.length} times, min ${at(0)} median ${at(0.5)} p90 ${at(0.9)} max ${at(1)} ms`;
}

test('killing servers 30 times under load loses or repeats no acknowledged put', async () => {
  const choose = seededRandom(printedSeed('30 kills'));
  const load = new RecordedLoad({ endpoints: cluster.endpoints, choose });
  const recoveries: Record<Target, number[]> = { 'the leader': [], 'a follower': [], 'all three': [] };
  await cluster.start();

  for (let round = 1; round <= ROUNDS; round += 1) {
    const target = oneOf<Target>(
      ['the leader', 'the leader', 'a follower', 'a follower', 'all three'],
      choose,
    );
    load.start();
    await load.progress(20 + choose(100));
    const names = await serversOf(target, choose);
    recoveries[target].push(await killAndRestart(names, load));
    await load.stop();
    await cluster.leader();

    expect(await load.differences(), `after round ${round}, which killed ${target}`).toEqual([]);
  }

  for (const [target, millis] of Object.entries(recoveries))
    console.info(`Time to the next acknowledged put after killing ${target}: ${summaryOf(millis)}`);
  console.info('Puts:', load.counts);
});
