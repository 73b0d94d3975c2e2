/** Without a kernel lock, a paused container looks like a dead one. */

import { readdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { thisProcess } from '../../../../runtime/node/system/lock/lock-holder.ts';
import { LOCK_HOLDER } from '../../../../tools/build/built-program.ts';
import { newDirectory } from '../../../setup/new-directory.ts';
import { TestProcess } from '../../../setup/test-process.ts';
import { imageIn } from '../storage/storage-directory.ts';

describe.runIf(process.platform === 'linux')('on Linux', () => {
  it('a server without koffi and flock does not start, and writes nothing', async () => {
    const [directory, programs] = [newDirectory(), newDirectory()];
    writeFileSync(join(programs, 'flock'), '#!/bin/sh\necho not found >&2\nexit 127\n', { mode: 0o755 });

    const server = new TestProcess([process.execPath, '--no-addons', LOCK_HOLDER, directory], {
      env: { ...process.env, PATH: programs },
    });
    await server.until(() => server.stdout !== '' || server.hasEnded);

    expect(server.stderr).toContain('Install the package koffi');
    expect(readdirSync(directory)).toEqual([]);
  });

  it('a server leaves the directory to a silent container of an earlier release that has no kernel lock', async () => {
    const directory = newDirectory();
    const holder = { ...thisProcess(false), pidNamespace: 'that of another container' };
    writeFileSync(join(directory, 'lock-1'), JSON.stringify(holder));

    await expect(imageIn(directory)).rejects.toThrow('If it has ended, delete the files lock-*');

    rmSync(join(directory, 'lock-1'));
    expect((await imageIn(directory)).log).toEqual([]);
  });
});
