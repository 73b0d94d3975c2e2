/** A new timer needs no edit outside spec/: the runtime knows it, and how long it is. */

import { cpSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, expect, it } from 'vitest';
import type { TimerName } from '../../../generated/server/role.ts';
import type { FollowerTimer, NodeId } from '../../../generated/vocabulary.ts';
import { VirtualClock } from '../../../runtime/raft/clock/virtual-clock.ts';
import type * as chartTimers from '../../../runtime/raft/effects/chart-timers.ts';
import { emitVocabularies } from '../../../tools/generate/emit/emit-vocabulary.ts';
import { translate } from '../../../tools/generate/generate.ts';
import { SpecSource } from '../../../tools/generate/spec-source.ts';
import { SpecFixture } from './spec-fixture.ts';

const repository = fileURLToPath(new URL('../../..', import.meta.url));
let fixture: SpecFixture;
beforeAll(() => {
  fixture = new SpecFixture();
  for (const folder of ['spec', 'runtime/raft/clock', 'runtime/raft/effects'])
    cpSync(join(repository, folder), join(fixture.root, folder), {
      recursive: true,
      filter: (path) => !path.endsWith('tsconfig.json'),
    });
});
afterAll(() => fixture.remove());

/** Adds a timer to a state that has none. */
function addTimer(machine: string, delays: string, state: string, target: string): void {
  fixture.plant(`spec/machines/${delays}.ts`, 'delays: {', 'delays: { patience: 4,');
  fixture.plant(
    `spec/machines/${machine}.ts`,
    ` ${state}: {`,
    ` ${state}: { after: { patience: { target: '${target}' } },`,
  );
}

it('runs a new timer of a server, and one of a follower', async () => {
  addTimer('follower', 'server-setup', 'silent', 'hearing');
  addTimer('follower-progress.machine', 'follower-progress.machine', 'full', 'late');
  fixture.plant(
    'spec/followers.ts',
    "FollowerTimer = 'probeRetry'",
    "FollowerTimer = 'patience' | 'probeRetry'",
  );
  const files = await translate(new SpecSource(fixture.root), [async () => emitVocabularies()]);
  fixture.write(Object.fromEntries(files.map(({ path, text }) => [`generated/${path}`, text])));
  const { ChartTimers } = (await fixture.load('runtime/raft/effects/chart-timers.ts')) as typeof chartTimers;
  const clock = new VirtualClock();
  const expired: unknown[] = [];
  const timers = new ChartTimers(
    clock,
    () => 0,
    { electionTimeoutMs: 500, heartbeatIntervalMs: 50 },
    (event) => expired.push(event),
  );

  timers.start('patience' as TimerName);
  timers.start('patience' as FollowerTimer, 'n2' as NodeId);
  const running = timers.running;
  clock.advance(199);
  const early = [...expired];
  clock.advance(1);

  expect(running).toEqual(['patience', 'patience/n2']);
  expect(early).toEqual([]);
  expect(expired).toEqual([
    { type: 'Timeout', timer: 'patience' },
    { type: 'FollowerTimeout', id: 'n2', timer: 'patience' },
  ]);
});
