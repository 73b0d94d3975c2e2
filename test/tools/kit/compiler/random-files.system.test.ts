/**
 * A program runs a random chart file with the generated `createActor`, and another with XState's. Both have
 * another environment than the compiler had. FILE_BATCHES sets the number of batches.
 */

import { cpSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import * as xstate from 'xstate';
import { roleOfValue } from '../../../../spec/machines/role-path.ts';
import { generateProject } from '../../../../tools/kit/compiler/generate-project.ts';
import { SeededRandom } from '../../../../tools/lib/seeded-random.ts';
import { byTier } from '../../../setup/tier.ts';
import { SpecFixture } from '../../generate/spec-fixture.ts';
import { EVENTS, LIBRARY, randomFile } from './random-file.ts';

const FILES_PER_BATCH = byTier({ system: 15, long: 50 });
const STEPS = 40;

/** What both kinds of actor have in common. */
interface Actor {
  start(): unknown;
  stop(): unknown;
  send(event: { type: string }): void;
  on(type: '*', listen: (event: { n: number }) => void): unknown;
  getSnapshot(): { value: never; context: unknown } | undefined;
}

/** The application around one actor. It logs all that it sees. */
class Program {
  readonly log: unknown[] = [];
  readonly #random: SeededRandom;
  readonly #jobs: { resolve(output: number): void; reject(error: unknown): void }[] = [];
  readonly #links: ((event: { type: string }) => void)[] = [];
  #hasFailed = false;

  readonly actors = {
    job: xstate.fromPromise<number, number>(({ input, signal }) => {
      this.log.push(`job ${input}`);
      signal.addEventListener('abort', () => this.log.push(`abort ${input}`));
      return new Promise((resolve, reject) => this.#jobs.push({ resolve, reject }));
    }),
    link: xstate.fromCallback<{ type: string }, number>(({ input, receive, sendBack }) => {
      const run = (what: string, rest: number) => {
        this.log.push(`${what} ${input}`);
        if (input % 11 !== rest) return;
        // XState would deliver the events of a callback that has thrown, even after its state was left.
        this.#links.length = 0;
        throw new Error('thrown by a callback');
      };
      run('link', 1);
      this.#links.push(sendBack);
      receive(() => run('ping', 2));
      return () => run('unlink', 3);
    }),
  };

  constructor(seed: number) {
    this.#random = new SeededRandom(seed, 'program');
  }

  /** `touch` is the export of the chart's file, if it has one. */
  async run(actor: Actor, touch?: () => unknown): Promise<void> {
    let echoes = 3;
    this.#catchErrors();
    actor.on('*', ({ n }) => {
      this.log.push(`said ${n}`);
      if (n % 5 === 1 && echoes-- > 0) actor.send({ type: 'B' });
      if (n % 5 === 2) throw new Error('thrown by a listener');
    });
    actor.on('*', () => this.log.push('second listener'));
    for (let step = 0; step < STEPS && !this.#hasFailed; step++) {
      const start = this.log.length;
      if (step === 0) actor.start();
      else this.#act(actor, touch);
      await vi.advanceTimersByTimeAsync(0);
      const { value, context } = actor.getSnapshot() ?? {};
      // XState leaves the children of a chart that has thrown running, and may have started some.
      if (this.#hasFailed) this.log.splice(start, Number.POSITIVE_INFINITY, 'failed');
      else this.log.push(JSON.stringify([pathOf(value as never), context]));
    }
    vi.clearAllTimers();
    vi.unstubAllGlobals();
  }

  #act(actor: Actor, touch?: () => unknown): unknown {
    const random = this.#random;
    const event = { type: random.pick(EVENTS) };
    const job = () => this.#jobs.splice(random.below(Math.max(1, this.#jobs.length)), 1)[0];
    return random.pick([
      () => actor.send(event),
      () => actor.send(event),
      () => vi.advanceTimersByTime(random.pick([5, 12, 30])),
      () => job()?.resolve(4),
      () => job()?.reject(touch?.() ?? new Error('rejected')),
      () => this.#links.at(-1)?.(event),
    ])();
  }

  /** Both kinds of actor throw an unhandled error from a timer without a delay. */
  #catchErrors(): void {
    const start = setTimeout;
    vi.stubGlobal('setTimeout', (run: (argument: unknown) => void, ms?: number, argument?: unknown) => {
      if (ms !== undefined) return start(run, ms, argument);
      try {
        return run(argument);
      } catch (error) {
        if (String(error).includes('by a listener')) this.log.push('reported');
        else this.#hasFailed = true;
      }
    });
  }
}

const pathOf = (value: never) => (typeof value === 'string' ? value : roleOfValue(value));

/** Compiles the files, and removes those that are refused. Returns the seeds of the others. */
async function compile(fixture: SpecFixture, seeds: readonly number[]): Promise<readonly number[]> {
  const { refusals } = await generateProject(fixture.root, { check: false });
  const refused = seeds.filter((seed) =>
    refusals.some(({ location }) => location.startsWith(`spec/${seed}/`)),
  );
  const isWrong = (seed: number) => !randomFile(new SeededRandom(seed)).mayBeRefused;
  if (refused.length === 0 || refused.some(isWrong)) expect(refusals).toEqual([]);
  for (const seed of refused) rmSync(join(fixture.root, `spec/${seed}`), { recursive: true });
  const left = seeds.filter((seed) => !refused.includes(seed));
  return refused.length === 0 ? left : compile(fixture, left);
}

async function logOf(fixture: SpecFixture, seed: number, side: 'xstate' | 'compiled'): Promise<unknown[]> {
  const program = new Program(seed);
  const { actors } = program;
  Reflect.deleteProperty(globalThis, 'chartScript');
  // The compiled program loads the chart's file only if it needs an export, so that cannot hide a lost
  // effect.
  const needsFile = side === 'xstate' || randomFile(new SeededRandom(seed)).text.includes('touch');
  const file = needsFile ? await fixture.load(`${side}/spec/${seed}/order.machine.ts`) : {};
  const { machine } = side === 'xstate' ? file : await fixture.load(`${side}/generated/${seed}/order.ts`);
  const { createActor } = await fixture.load('generated/actor.ts');
  const actor =
    side === 'xstate'
      ? xstate.createActor((machine as xstate.AnyStateMachine).provide({ actors }))
      : (createActor as (...parameters: unknown[]) => unknown)(machine, { actors });
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  await program.run(actor as Actor, file.touch as never).finally(() => vi.useRealTimers());
  return program.log;
}

const batches = Array.from(
  { length: Number(process.env.FILE_BATCHES ?? byTier({ system: 1, long: 2 })) },
  (_, batch) => batch,
);

it.each(batches)('a compiled file runs as in XState, or is refused: batch %i', async (batch) => {
  const fixture = new SpecFixture();
  const warn = vi.spyOn(console, 'warn').mockImplementation(() => {});
  onTestFinished(() => {
    fixture.remove();
    warn.mockRestore();
    vi.unstubAllEnvs();
  });
  const seeds = Array.from({ length: FILES_PER_BATCH }, (_, at) => batch * FILES_PER_BATCH + at + 1);
  for (const seed of seeds)
    fixture.write({
      [`spec/${seed}/order.machine.ts`]: randomFile(new SeededRandom(seed)).text,
      [`spec/${seed}/library.ts`]: LIBRARY,
      [`spec/${seed}/plugin.ts`]:
        "import { setFactor } from './library.ts';\nexport const factor = setFactor(5);\n",
      [`spec/${seed}/script.ts`]: "Reflect.set(globalThis, 'chartScript', 4);\n",
      [`spec/${seed}/setup.ts`]: "import { setFactor } from './library.ts';\nsetFactor(3);\n",
    });

  const compiled = await compile(fixture, seeds);

  vi.stubEnv('CHART_MS', '17');
  // Copies, so that each side loads all modules anew.
  for (const side of ['xstate', 'compiled'])
    for (const folder of ['spec', 'generated'])
      cpSync(join(fixture.root, folder), join(fixture.root, side, folder), { recursive: true });
  for (const seed of compiled)
    expect
      .soft(await logOf(fixture, seed, 'compiled'), `seed ${seed}`)
      .toEqual(await logOf(fixture, seed, 'xstate'));
  expect(compiled.length).toBeGreaterThan(FILES_PER_BATCH / 3);
});
