import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { promisify } from 'node:util';
import { expect, it } from 'vitest';
import { heapFlags } from '../../runtime/server/command-line/tune-heap.ts';
import { COMMAND_LINE } from '../../tools/build/built-program.ts';

const MODULE = pathToFileURL(join(COMMAND_LINE, '../../../runtime/server/command-line/tune-heap.js')).href;

/** Allocates many objects, some of which survive, and prints the size of V8's young generation in MiB. */
const load = `
  import { getHeapSpaceStatistics } from 'node:v8';
  const kept = [];
  for (let round = 0; round < 300; round += 1) {
    for (let at = 0; at < 10_000; at += 1) kept[(round % 10) * 10_000 + at] = { at, list: [at] };
    await new Promise(setImmediate);
  }
  const { space_size } = getHeapSpaceStatistics().find(({ space_name }) => space_name === 'new_space');
  console.log(Math.round(space_size / 2 ** 20));
`;

async function youngSpaceAfterLoad(start: string): Promise<number> {
  const words = ['--input-type=module', '--eval', `${start}\n${load}`];
  return Number((await promisify(execFile)(process.execPath, words)).stdout);
}

it('V8’s young generation stays small on a server', async () => {
  const limited = `import { tuneHeap } from '${MODULE}';\ntuneHeap();`;

  expect(await youngSpaceAfterLoad(limited)).toBe(16);
  expect(await youngSpaceAfterLoad('')).toBeGreaterThan(16);
});

it.each([
  [24, 400],
  [48, 200],
  [96, 0],
  [2000, 0],
])('an old generation of %i MiB may grow by %i percent, where 0 leaves it to V8', (mebibytes, percent) => {
  expect(heapFlags(0, mebibytes * 2 ** 20).split(' ')).toContain(`--heap-growing-percent=${percent}`);
});
