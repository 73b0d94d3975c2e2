/**
 * What Linux can show of the rules for macOS and Windows. test/product/windows runs the real code for
 * Windows.
 */

import { chmodSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { isHeld } from '../../../../runtime/node/system/lock/directory-lock.ts';
import { thisProcess } from '../../../../runtime/node/system/lock/lock-holder.ts';
import { despiteScanners, isWindows } from '../../../../runtime/node/system/windows.ts';
import { newDirectory } from '../../../setup/new-directory.ts';
import { imageIn, storageIn } from './storage-directory.ts';

it.skipIf(isWindows())('a free kernel lock outweighs a running pid whose start time is unknown', () => {
  const path = join(newDirectory(), 'lock-1');
  const holder = { ...thisProcess(true), pid: process.ppid, start: null };
  writeFileSync(path, JSON.stringify(holder));

  expect(isHeld(holder, path, false)).toBe(false);
  expect(isHeld({ ...holder, hasKernelLock: false }, path, false)).toBe(true);
});

it('a second open in one process does not tell its user to stop that process', async () => {
  const directory = newDirectory();
  const first = storageIn(directory);
  await first.open();
  onTestFinished(() => first.close());

  await expect(storageIn(directory).open()).rejects.toThrow(/this process has opened it|a node of this one/);
});

it.skipIf(isWindows())('a directory opens below one that its user may only pass through', async () => {
  const parent = newDirectory();
  const directory = join(parent, 'data');
  mkdirSync(directory);
  chmodSync(directory, 0o777);
  chmodSync(parent, 0o111);
  const isRoot = process.geteuid?.() === 0;
  if (isRoot) process.seteuid?.(65_534);
  onTestFinished(() => {
    if (isRoot) process.seteuid?.(0);
    chmodSync(parent, 0o700);
  });

  expect((await imageIn(directory)).log).toEqual([]);
});

it.each([
  ['win32', 'EPERM', 3],
  ['win32', 'ENOENT', 1],
  ['linux', 'EPERM', 1],
])('on %s, a change that fails twice with %s is tried %i times', (platform, code, expected) => {
  const real = Object.getOwnPropertyDescriptor(process, 'platform') as PropertyDescriptor;
  let count = 0;
  const change = () => {
    count += 1;
    if (count < 3) throw Object.assign(new Error(code), { code });
  };

  Object.defineProperty(process, 'platform', { value: platform });
  try {
    despiteScanners(change);
  } catch (error) {
    expect(error).toMatchObject({ code });
  } finally {
    Object.defineProperty(process, 'platform', real);
  }

  expect(count).toBe(expected);
});
