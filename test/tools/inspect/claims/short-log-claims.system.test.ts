/** To replay a failure, run this file with `-t 'seed 17$'`. */

import { expect, test } from 'vitest';
import type { Server, StepEffects } from '../../../../generated/server/role.ts';
import { WatchedCore } from '../../../../runtime/node/trace/live-trace.ts';
import { generatedCore } from '../../../../runtime/raft/server-core.ts';
import { MAX_OMITTED_ENTRIES } from '../../../../runtime/raft/trace/trace-lines.ts';
import { commandBytesOf } from '../../../../spec/log-record.ts';
import { copyServerState } from '../../../../spec/state.ts';
import type { LogEntry, LogIndex, Term } from '../../../../spec/vocabulary.ts';
import { explain } from '../../../../tools/inspect/why/explain.ts';
import { ServerReplay } from '../../../../tools/inspect/why/replay.ts';
import { recordEffectCalls } from '../../../../tools/lib/chart/effect-call.ts';
import { toBase64 } from '../../../../tools/trace/base64.ts';
import { byTier } from '../../../setup/tier.ts';
import { RandomRun } from './random-run.ts';
import type { TrueStep } from './truth.ts';

const seeds = Array.from({ length: byTier({ system: 4, long: 100 }) }, (_, at) => at + 1);
const END_MS = 3000;
const STREAM_STEPS = 30;

test.each(seeds)('a stream that omits entries explains steps as the whole log does, seed %i', (seed) => {
  const simulation = new RandomRun(seed);
  const { playground, random } = simulation;
  while (playground.nowMs < END_MS) simulation.step(0.1, END_MS);

  for (const steps of streamsIn(simulation.truth.steps)) {
    const [first, ...later] = steps as [TrueStep, ...TrueStep[]];
    const short = replayOfStream(first.after, later, random.below(3));
    const whole = replayOfStream(first.after, later, Number.MAX_SAFE_INTEGER);

    for (const [at, { after: truth }] of steps.slice(0, -1).entries()) {
      expect(withoutCommands(beforeStep(short, at + 1).server)).toEqual(withoutCommands(truth));
      if (random.chance(0.1)) expect(explained(short, at + 1)).toEqual(explained(whole, at + 1));
    }
  }
});

test('a stream describes as many omitted entries as its limit allows, and no more', () => {
  const { truth } = electedRun();
  const [last, next] = truth.steps.filter(({ server }) => server === 'n2').slice(-2) as [TrueStep, TrueStep];
  const log = Array.from({ length: MAX_OMITTED_ENTRIES + 1 }, (_, at) => ({
    ...(last.after.log[0] as LogEntry),
    index: (at + 1) as LogIndex,
    term: (1 + Math.floor(at / 100_000)) as Term,
  }));

  const within = replayOfStream({ ...last.after, log }, [next], 1);
  const beyond = replayOfStream({ ...last.after, log }, [next], 0);

  expect(beforeStep(within, 1).server.log.slice(99_999, 100_001)).toMatchObject([
    { index: 100_000, term: 1 },
    { index: 100_001, term: 2 },
  ]);
  expect(beyond.before({ life: 0, step: 1 }).kind).toBe('unknown');
});

function beforeStep(replay: ServerReplay, step: number) {
  const before = replay.before({ life: 0, step });
  if (before.kind !== 'step') throw new Error(`Step ${step}: ${JSON.stringify(before)}`);
  return before;
}

function explained(replay: ServerReplay, step: number) {
  const { server, event } = beforeStep(replay, step);
  return explain(server, event);
}

function electedRun(): RandomRun {
  const simulation = new RandomRun(1);
  for (const command of ['elect n1', 'settle']) simulation.playground.perform(command);
  return simulation;
}

/** Splits the steps of each server into short sequences. A start of the server begins a new one. */
function streamsIn(steps: readonly TrueStep[]): readonly TrueStep[][] {
  const streams: TrueStep[][] = [];
  for (const step of steps) {
    const last = streams.findLast(([first]) => first?.server === step.server);
    if (last === undefined || last.length === STREAM_STEPS || step.event === null) streams.push([step]);
    else last.push(step);
  }
  return streams;
}

/** Replays the stream of a server in this state, which begins with its last `entries` entries. */
function replayOfStream(state: Server, steps: readonly TrueStep[], entries: number): ServerReplay {
  const replay = new ServerReplay();
  const effects = recordEffectCalls<StepEffects>(() => {});
  const running = { start: () => copyServerState(state), step: generatedCore.step };
  const core = new WatchedCore({ core: running, nowMs: () => 0, base64: toBase64, version: 'test' });
  const server = core.start(state, effects);
  const append = (line: string) => {
    replay.take(JSON.parse(line));
    return true;
  };
  const appendSeries = (lines: Iterator<string>) => {
    for (let next = lines.next(); next.done !== true; next = lines.next()) append(next.value);
  };
  core.watch({ append, appendSeries, hasRoom: true }, { timers: [], entries });
  for (const { event } of steps) if (event !== null) core.step(server, event, effects);
  return replay;
}

const withoutCommands = (server: Server) => ({
  ...server,
  log: server.log.map((entry) => [entry.index, entry.term, entry.kind, commandBytesOf(entry)].join()),
});
