/** The kernel enforces the memory limit of every cgroup above a process, such as a systemd slice. */

import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, it } from 'vitest';
import { processMemory } from '../../../../runtime/node/system/space-limits.ts';
import { newDirectory } from '../../../setup/new-directory.ts';

function rootWith(files: Readonly<Record<string, string>>): string {
  const root = newDirectory();
  for (const [path, content] of Object.entries(files)) {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    writeFileSync(join(root, path), `${content}\n`);
  }
  return root;
}

it.each([
  ['v2', '0::/a/b/c', { mount: 'sys/fs/cgroup', file: 'memory.max', unlimited: 'max' }],
  [
    'v1',
    '5:cpu:/d\n4:memory:/a/b/c\n0::/',
    { mount: 'sys/fs/cgroup/memory', file: 'memory.limit_in_bytes', unlimited: `${2 ** 63}` },
  ],
])('the lowest limit of a parent counts in cgroup %s', (_, cgroups, { mount, file, unlimited }) => {
  const root = rootWith({
    'proc/self/cgroup': cgroups,
    [`${mount}/a/${file}`]: '2000000',
    [`${mount}/a/b/${file}`]: '3000000',
    [`${mount}/a/b/c/${file}`]: unlimited,
    [`${mount}/d/${file}`]: '1000000',
  });

  expect(processMemory(root).bytes).toBe(2_000_000);
});

it('a system without cgroups has the memory of its machine', () => {
  expect(processMemory(rootWith({})).bytes).toBeGreaterThanOrEqual(processMemory().bytes);
});
