/** Containers that share a volume have separate pid namespaces, so only the kernel sees all processes. */

import { spawnSync } from 'node:child_process';
import { readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { isHeld, lockedError } from '../../../../runtime/node/system/lock/directory-lock.ts';
import { thisProcess } from '../../../../runtime/node/system/lock/lock-holder.ts';
import { holderResponds } from '../../../../runtime/node/system/lock/lock-probe.ts';
import { LOCK_ANSWERER, LOCK_HOLDER } from '../../../../tools/build/built-program.ts';
import { newDirectory } from '../../../setup/new-directory.ts';
import { TestProcess } from '../../../setup/test-process.ts';
import { imageIn } from '../storage/storage-directory.ts';

const ownProcesses = ['--pid', '--fork', '--kill-child'];

/** Commands that start a program in a namespace. */
const places: readonly (readonly [where: string, command: readonly string[]])[] = [
  ['as a process beside it', []],
  ['in a container', ['unshare', ...ownProcesses, '--mount-proc', '--net', '--uts', '--ipc']],
  ['in a PID namespace that shows the processes of another one', ['unshare', ...ownProcesses]],
  ['in a container without root', ['unshare', '--user', '--map-root-user', ...ownProcesses, '--mount-proc']],
];
const isPossible = ([unshare, ...flags]: readonly string[]) =>
  unshare === undefined || spawnSync(unshare, [...flags, 'true']).status === 0;

function lockIn(directory: string): string {
  return join(directory, readdirSync(directory).find((name) => /^lock-\d+$/.test(name)) ?? '');
}

/** Resolves when the process has locked the directory, or has exited. */
async function holderOf(command: readonly string[], directory: string): Promise<TestProcess> {
  // A separate process group lets a signal reach the program in the namespace.
  const holder = new TestProcess([...command, process.execPath, LOCK_HOLDER, directory], { detached: true });
  await holder.until(() => holder.stdout !== '' || holder.hasEnded);
  return holder;
}

describe('a locked directory', () => {
  it.for(places)(
    '%s excludes all others, even while the holder is paused and its lock file is deleted',
    async ([, command], { skip }) => {
      skip(!isPossible(command), `this machine does not allow \`${command.join(' ')}\``);
      const directory = newDirectory();
      const holder = await holderOf(command, directory);
      expect(holder.stderr).toBe('');
      holder.signal('SIGSTOP');

      const refusal = await imageIn(directory).catch((cause: unknown) => cause);
      rmSync(lockIn(directory));
      const second = await holderOf(command, directory);

      expect(refusal).toMatchObject({ name: 'StorageLockedError', path: directory });
      expect(second).toMatchObject({ stdout: '', hasEnded: true });
      expect(second.stderr).toContain('StorageLockedError');
      await holder.end();
      expect((await imageIn(directory)).log.length).toBeGreaterThan(0);
      expect((await holderOf(command, directory)).stdout).not.toBe('');
    },
  );
});

describe('a volume shared by several machines', () => {
  it('is locked while a process on another machine answers probes, and free once it has exited', async () => {
    const path = join(newDirectory(), 'lock-1');
    const elsewhere = { ...thisProcess(true), boot: 'that of another machine' };
    const text = JSON.stringify(elsewhere);
    writeFileSync(path, text);
    // The kernel lock of another machine is not visible here.
    const answerer = new TestProcess([process.execPath, LOCK_ANSWERER, path, String(text.length)]);
    await answerer.until(() => answerer.stdout !== '');

    const whileItLives = isHeld(elsewhere, path, false);

    expect(whileItLives).toBe(true);
    await answerer.end();
    expect(isHeld(elsewhere, path, false)).toBe(false);
    expect(lockedError('/volume', elsewhere).message).toContain('on another machine');
  });
});

describe('a lock file', () => {
  it('names the process in the released format, and probes are answered only while it is alive', async () => {
    const directory = newDirectory();
    const holder = await holderOf([], directory);
    const path = lockIn(directory);
    const text = readFileSync(path, 'utf8');

    const whileItLives = holderResponds(path);

    expect(whileItLives).toBe(true);
    expect(readFileSync(path, 'utf8')).toBe(text);
    expect(JSON.parse(text)).toMatchObject({ pid: expect.any(Number) });
    await holder.end();
    expect(holderResponds(path)).toBe(false);
    expect(JSON.parse(readFileSync(path, 'utf8'))).toEqual(JSON.parse(text));
  });
});
