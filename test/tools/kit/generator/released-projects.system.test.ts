/** The archive has the lock example of two releases, nine more charts, and what each kit generated. */

import { execFileSync, spawnSync } from 'node:child_process';
import { cpSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import type { AnyStateMachine } from 'xstate';
import { nativeCompiler } from '../../../../tools/generate/native-compiler.ts';
import { generateProject } from '../../../../tools/kit/generator/generate-project.ts';
import type { Chart } from '../../../../tools/kit/generator/templates/actor.ts';
import { nodesOf } from '../../../../tools/lib/chart/state-nodes.ts';
import { SeededRandom } from '../../../../tools/lib/seeded-random.ts';
import { SpecFixture } from '../../generate/spec-fixture.ts';
import { recordedStep } from './recorded-step.ts';
import { outputWithoutPackages } from './run-program.ts';

type State = { value: string; context: object; active?: string[]; last?: object; spawned?: string[] };
type AnyChart = Chart<State, object, unknown, object>;

const names = 'client door editor order oven player search server todos turnstile washer'.split(' ');
/** The fields of all events. */
const fields = { from: 'ann', by: 'ann', id: '1', text: 'a', song: 'a', filter: 'open', coin: 'large' };
const numbers = ['token', 'count', 'amount', 'keep', 'degrees'];

describe.each(['3375d153', '8f76b3c7'])('a project of the kit %s', (release) => {
  const fixture = new SpecFixture();
  const { root } = fixture;
  beforeAll(async () => {
    const archive = join(import.meta.dirname, 'released-projects.tgz');
    execFileSync('tar', ['-xzf', archive, '--strip-components=1', release], { cwd: root });
    cpSync(join(root, 'generated'), join(root, 'released'), { recursive: true });
    const { refusals } = await generateProject(root, { check: false, stately: true });
    expect(refusals).toEqual([]);
  });
  afterAll(() => fixture.remove());

  it('still runs without any package', () => {
    expect(outputWithoutPackages(root)).toContain("server → bob { type: 'Written', token: 2 }");
  });

  it('gets the same files from the next run', async () => {
    expect(await generateProject(root, { check: true })).toMatchObject({
      refusals: [],
      missing: [],
      changed: [],
      stale: [],
    });
  });

  it('passes its type check, and each chart has the type that it had', () => {
    const assignments = names.map(
      (name) =>
        `export const ${name}: typeof import('./released/${name}.ts') = await import('./generated/${name}.ts');`,
    );
    fixture.write({ 'types.ts': assignments.join('\n') });

    expect(spawnSync(nativeCompiler, { cwd: root, encoding: 'utf8' })).toMatchObject({
      stdout: '',
      status: 0,
    });
  });

  it.each(names)('%s has the same exports, and takes the same steps from stored states', async (name) => {
    const log = vi.spyOn(console, 'log').mockReturnValue();
    onTestFinished(() => log.mockRestore());
    const { [name]: before, ...othersBefore } = await fixture.load(`released/${name}.ts`);
    const { [name]: now, ...others } = await fixture.load(`generated/${name}.ts`);
    const { events } = (await fixture.load(`spec/${name}.machine.ts`))[name] as AnyStateMachine;

    expect([others, (now as AnyChart).delays]).toEqual([othersBefore, (before as AnyChart).delays]);
    for (let seed = 0; seed < 20; seed += 1)
      walkBoth(before as AnyChart, now as AnyChart, {
        types: events,
        input: name === 'order' ? { items: 0 } : {},
        seed,
      });
  });

  it.each(names)('%s is exported for the editor of Stately with all its transitions', async (name) => {
    const { [name]: machine } = await fixture.load(`spec/${name}.machine.ts`);
    const { [name]: shown } = await fixture.load(`stately/${name}.ts`);

    expect(transitionsOf(shown as AnyStateMachine)).toEqual(transitionsOf(machine as AnyStateMachine));
  });
});

interface Walk {
  readonly types: readonly string[];
  readonly input: object;
  readonly seed: number;
}

function walkBoth(before: AnyChart, now: AnyChart, { types, input, seed }: Walk): void {
  const random = new SeededRandom(seed);
  // Equal histories can have different paths, so `last` is compared by the steps that it leads to.
  const comparable = ({ state: { last, spawned, active, ...state }, ...rest }: typeof expected) => ({
    ...rest,
    state: { ...state, active: active?.toSorted(), last: Object.keys(last ?? {}).sort() },
  });
  const timers = new Set<string>();
  let expected = recordedStep((effects) => before.start(input, effects));
  let found = recordedStep((effects) => now.start(input, effects));
  for (let step = 0; step < 30; step += 1) {
    expect(comparable(found), `seed ${seed}`).toEqual(comparable(expected));
    if (now.isDone?.(found.state)) return;
    for (const [call, timer] of expected.calls as [string, string][]) {
      if (call === 'startTimer') timers.add(timer);
      if (call === 'cancelTimer') timers.delete(timer);
    }
    const values = { ...fields, ...Object.fromEntries(numbers.map((key) => [key, random.below(3)])) };
    const events = types.filter((type) => !/^xstate\.|\*/.test(type)).map((type) => ({ ...values, type }));
    const event = random.pick([...events, ...timers]);
    // Half of the states are those of the release, which did not list spawned children.
    const stored = structuredClone({ ...found.state, ...(random.chance(0.5) && expected.state) });
    found = recordedStep((effects) => now.step(stored, event, effects));
    expected = recordedStep((effects) => before.step(expected.state, event, effects));
  }
}

function transitionsOf({ root }: AnyStateMachine) {
  return nodesOf(root).flatMap((node) =>
    [...node.transitions.values(), node.always ?? []]
      .flat()
      .map(({ eventType, target, reenter, guard, actions }) => ({
        source: node.path,
        event: eventType.replace(/^(xstate\.(?:after\.\w+|done\.state)).*/, '$1'),
        targets: target?.map(({ path }) => path),
        reenter,
        hasGuard: guard !== undefined,
        actions: actions.length,
      })),
  );
}
