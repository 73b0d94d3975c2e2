/** Lets several jobs replace one file, without a lock that a crash could leave behind. See README.md. */

import { basename, dirname, resolve } from 'node:path';
import { codeOf } from '../../base/value-kinds.ts';
import type { Environment } from '../system/environment.ts';

const READY = /^(\.[0-9a-f]{8})\.ready\.part$/;

/**
 * Calls `prepare`, and renames `<stem>.part` to `target`. Both are repeated until no other job has replaced
 * `target` in between. `stem` is `target` with a dot and eight hex digits.
 */
export async function renameInTurn<Result>(
  environment: Environment,
  stem: string,
  target: string,
  prepare: () => Promise<Result>,
): Promise<Result> {
  const { backupFiles, clock, random } = environment;
  const rename = (from: string, to: string) =>
    backupFiles.rename(from, to).then(
      () => true,
      (cause) => (codeOf(cause) === 'ENOENT' ? false : Promise.reject(cause)),
    );
  for (;;) {
    const beganMs = clock.nowMs();
    await backupFiles.rename(`${stem}.part`, `${stem}.ready.part`);
    // Of two jobs, the one that gets ready later sees the other, and makes its last rename fail.
    for (const [, digits] of await suffixesBeside(environment, target, READY))
      if (target + digits !== stem) await rename(`${target}${digits}.ready.part`, `${target}${digits}.part`);
    const result = await prepare();
    if (await rename(`${stem}.ready.part`, target)) return result;
    // The other job needs about as long as this attempt. With shorter pauses, neither would ever finish.
    const pauseMs = random() * 4 * (clock.nowMs() - beganMs + 10);
    await new Promise<void>((resume) => clock.startTimer(pauseMs, resume));
  }
}

/** Matches what follows `prefix` in the sorted paths of its directory, which may be write-only. */
export async function suffixesBeside({ backupFiles }: Environment, prefix: string, suffix: RegExp) {
  const names = await backupFiles
    .readdir(dirname(resolve(prefix)))
    .catch((cause) => (codeOf(cause) === 'EACCES' ? [] : Promise.reject(cause)));
  const start = basename(prefix);
  return names
    .toSorted()
    .map((name) => (name.startsWith(start) ? suffix.exec(name.slice(start.length)) : null))
    .filter((match) => match !== null);
}
