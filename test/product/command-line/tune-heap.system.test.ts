import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { promisify } from 'node:util';
import { expect, it } from 'vitest';
import { heapFlags } from '../../../runtime/server/command-line/tune-heap.ts';
import { COMMAND_LINE } from '../../../tools/build/built-program.ts';

const MODULE = pathToFileURL(join(COMMAND_LINE, '../../../runtime/server/command-line/tune-heap.js')).href;

/**
 * Allocates many objects, some of which survive, and prints the median size of V8's young generation in MiB.
 * A single reading would depend on timing, because V8 shrinks the generation now and then.
 */
const load = `
  import { getHeapSpaceStatistics } from 'node:v8';
  const kept = [];
  const sizes = [];
  for (let round = 0; round < 300; round += 1) {
    for (let at = 0; at < 10_000; at += 1) kept[(round % 10) * 10_000 + at] = { at, list: [at] };
    await new Promise(setImmediate);
    sizes.push(getHeapSpaceStatistics().find(({ space_name }) => space_name === 'new_space').space_size);
  }
  console.log(Math.round(sizes.sort((a, b) => a - b)[sizes.length / 2] / 2 ** 20));
`;

async function youngSpaceUnderLoad(start: string): Promise<number> {
  const words = ['--input-type=module', '--eval', `${start}\n${load}`];
  return Number((await promisify(execFile)(process.execPath, words)).stdout);
}

it('V8’s young generation stays small on a server', async () => {
  const limited = `import { tuneHeap } from '${MODULE}';\ntuneHeap();`;

  expect(await youngSpaceUnderLoad(limited)).toBe(16);
  expect(await youngSpaceUnderLoad('')).toBeGreaterThan(16);
});

it.each([
  [24, 400],
  [48, 200],
  [96, 0],
  [2000, 0],
])('an old generation of %i MiB may grow by %i percent, where 0 leaves it to V8', (mebibytes, percent) => {
  expect(heapFlags(0, mebibytes * 2 ** 20).split(' ')).toContain(`--heap-growing-percent=${percent}`);
});
