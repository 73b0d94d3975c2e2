/** The exports in generated/xstate/ have every state and transition of the charts in spec/. */

import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { compileFunction } from 'node:vm';
import type * as Extractor from '@xstate/machine-extractor';
import { buildSync } from 'esbuild';
import { describe, expect, it } from 'vitest';
import { type AnyStateMachine, createMachine } from 'xstate';
import { repository } from '../../../tools/build/repository.ts';
import { nodesOf } from '../../../tools/lib/chart/state-nodes.ts';
import { machines } from '../../../tools/paths/machines.ts';

/** The extractor imports XState 4 as a peer, which npm cannot install beside XState 5 under the same name. */
function loadExtractor(): typeof Extractor {
  const require = createRequire(import.meta.url);
  const entryPoints = [require.resolve('@xstate/machine-extractor')];
  const [bundle] = buildSync({
    entryPoints,
    bundle: true,
    write: false,
    platform: 'node',
    packages: 'external',
    alias: { xstate: 'xstate-4' },
  }).outputFiles;
  const exports = {};
  compileFunction(bundle?.text ?? '', ['exports', 'require'])(exports, require);
  return exports as typeof Extractor;
}

const { extractMachinesFromFile } = loadExtractor();

/** The states, each with the targets of its transitions in their order. */
function outlineOf({ root }: AnyStateMachine) {
  return nodesOf(root).map(({ id, type, config, transitions, always = [] }) => {
    const lists = [...transitions, ['always', always] as const];
    const targets = lists.map(([event, list]) => [event, list.map(({ target }) => target?.[0]?.id)]);
    return { id, type, initial: config.initial, targets: Object.fromEntries(targets) };
  });
}

describe.each(machines.flatMap(({ charts }) => charts))('the export of $name', ({ name, table }) => {
  const read = (extension: string) =>
    readFileSync(join(repository, `generated/xstate/${name}.${extension}`), 'utf8');

  it("gives Stately's extractor every state and transition", () => {
    const [extracted] = extractMachinesFromFile(read('machine.ts'))?.machines ?? [];

    // The extractor answers in the words of XState 4.
    const config = JSON.stringify(extracted?.toConfig()).replaceAll('"cond":', '"guard":');
    expect(outlineOf(createMachine(JSON.parse(config)))).toEqual(outlineOf(table.machine));
  });

  it('has the same chart as JSON', () => {
    expect(outlineOf(createMachine(JSON.parse(read('json'))))).toEqual(outlineOf(table.machine));
  });

  it('has a Mermaid diagram with an arrow to every state', () => {
    const targets = [...read('mmd').matchAll(/--> _(\w+)/g)].map(([, id]) => id);

    const states = nodesOf(table.machine.root).slice(1);
    expect(new Set(targets)).toEqual(new Set(states.map(({ path }) => path.join('_'))));
  });

  it('is named at the head of the chart', () => {
    const [head] = readFileSync(join(repository, `spec/machines/${name}.machine.ts`), 'utf8').split('*/');

    expect(head).toContain(`generated/xstate/${name}.machine.ts`);
  });
});
