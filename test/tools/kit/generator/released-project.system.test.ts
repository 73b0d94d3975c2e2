/** The archive has eleven charts, a program, and the modules that OLDEST_PEER_RELEASE has generated. */

import { execFileSync, spawnSync } from 'node:child_process';
import { cpSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it, onTestFinished, vi } from 'vitest';
import type { AnyStateMachine } from 'xstate';
import { nativeCompiler } from '../../../../tools/generate/native-compiler.ts';
import { generateProject } from '../../../../tools/kit/generator/generate-project.ts';
import type { Chart, createActor } from '../../../../tools/kit/generator/templates/actor.ts';
import type { AnyState } from '../../../../tools/kit/generator/templates/raftchart/plain-state.ts';
import { nodesOf } from '../../../../tools/lib/chart/state-nodes.ts';
import { SeededRandom } from '../../../../tools/lib/seeded-random.ts';
import { SpecFixture } from '../../generate/spec-fixture.ts';
import { outputOf } from './run-program.ts';

const names = 'client door editor order oven player search server todos turnstile washer'.split(' ');
/** The fields of all events. */
const fields = { from: 'ann', by: 'ann', id: '1', text: 'a', song: 'a', filter: 'open', coin: 'large' };
const numbers = ['token', 'count', 'amount', 'keep', 'degrees'];

const fixture = new SpecFixture();
const { root } = fixture;
beforeAll(async () => {
  execFileSync('tar', ['-xzf', join(import.meta.dirname, 'released-project.tgz')], { cwd: root });
  cpSync(join(root, 'generated'), join(root, 'released'), { recursive: true });
  const { refusals } = await generateProject(root, { check: false, stately: true });
  expect(refusals).toEqual([]);
});
afterAll(() => fixture.remove());

it('the program passes its type check, and runs', () => {
  expect(spawnSync(nativeCompiler, { cwd: root, encoding: 'utf8' })).toMatchObject({ stdout: '', status: 0 });
  expect(outputOf(root)).toContain("server → bob { type: 'Written', token: 2 }");
});

it.each(names)('%s has the same snapshots as with the released modules', async (name) => {
  const log = vi.spyOn(console, 'log').mockReturnValue();
  onTestFinished(() => log.mockRestore());
  const { events } = (await fixture.load(`spec/${name}.machine.ts`))[name] as AnyStateMachine;
  const types = events.filter((type) => !/^xstate\.|\*/.test(type));

  for (let seed = 0; seed < 10; seed += 1)
    expect(await walk('generated', name, types, seed)).toEqual(await walk('released', name, types, seed));
});

it.each(names)('%s is exported for the editor of Stately with all its transitions', async (name) => {
  const { [name]: machine } = await fixture.load(`spec/${name}.machine.ts`);
  const { [name]: shown } = await fixture.load(`stately/${name}.ts`);

  expect(transitionsOf(shown as AnyStateMachine)).toEqual(transitionsOf(machine as AnyStateMachine));
});

/** Sends random events in one turn, so that no timer fires. Returns the snapshots without contexts. */
async function walk(folder: string, name: string, types: readonly string[], seed: number) {
  const random = new SeededRandom(seed);
  const create = (await fixture.load(`${folder}/actor.ts`)).createActor as typeof createActor;
  const chart = (await fixture.load(`${folder}/${name}.ts`))[name] as Chart<AnyState, object, never, object>;
  const receiver = { send() {} };
  const system = { parent: receiver, server: receiver, ann: receiver };
  const actor = create(chart, { input: name === 'order' ? { items: 0 } : {}, system });
  actor.start();
  const snapshots = Array.from({ length: 30 }, () => {
    const values = Object.fromEntries(numbers.map((key) => [key, random.below(3)]));
    actor.send({ ...fields, ...values, type: random.pick(types) });
    return { ...actor.getSnapshot(), context: null };
  });
  actor.stop();
  return snapshots;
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
