import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { VersionFile } from '../../../../runtime/node/data-directory/versions/version-file.ts';
import { systemEnvironment } from '../../../../runtime/node/system/system-environment.ts';
import { newDirectory } from '../../../setup/new-directory.ts';

it('the delay of the cluster version survives a restart, but not a rollback to version 5', () => {
  const directory = newDirectory();
  const path = join(directory, 'version.json');
  const supportedForMs = (startCount: number) => {
    const clock = { ...systemEnvironment.clock, unixMs: () => 1000 * startCount };
    return new VersionFile({ ...systemEnvironment, clock }, directory, false, { startCount }).noteStart(1)
      .latestForMs;
  };
  expect([supportedForMs(1), supportedForMs(2)]).toEqual([0, 1000]);

  // That release updates the count, keeps the other fields that it knows, and drops the rest.
  const record = JSON.parse(readFileSync(path, 'utf8'));
  writeFileSync(path, JSON.stringify({ ...record, startCount: 3, foundedWith: undefined }));

  expect(supportedForMs(4)).toBe(0);
});
