/** Writes an output file of the snapshot commands. */
import { existsSync, rmSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { UnreadableSnapshotError } from '../../base/errors.ts';
import { messageOf } from '../../base/value-kinds.ts';
import { linkTarget } from '../../node/backup/link-target.ts';
import { createPrivateFile, nodeFileSystem as files, writeAllSync } from '../../node/system/file-system.ts';
import { systemEnvironment } from '../../node/system/system-environment.ts';
import { CommandLineError } from '../command-line/command-errors.ts';

/**
 * Lets `fill` write a temporary file, and renames it after fsync, so that a crash cannot leave a truncated
 * backup. Rejects with CommandLineError.
 */
export async function replaceFile(
  path: string,
  fill: (write: (position: number, bytes: Uint8Array) => void, file: number) => void | Promise<void>,
): Promise<void> {
  let part = `${path}.part`;
  try {
    const target = await linkTarget(systemEnvironment.backupFiles, path);
    part = `${target}.part`;
    // Do not reuse a leftover file: it may be readable by other users.
    rmSync(part, { force: true });
    const file = createPrivateFile(part);
    try {
      await fill((position, { buffer, byteOffset, length }) => {
        const bytes = Buffer.from(buffer, byteOffset, length);
        writeAllSync(files, { file, bytes, from: 0, to: length, position });
      }, file);
      files.flushSync(file);
    } finally {
      files.close(file);
    }
    files.rename(part, target);
    files.flushDirectorySync(dirname(resolve(target)));
  } catch (cause) {
    // If the path is out of reach, removing it would fail too, and hide the explanation.
    if (existsSync(part)) rmSync(part, { force: true });
    const advice = cause instanceof UnreadableSnapshotError ? '' : '. Correct that, or name another file.';
    throw new CommandLineError(`Cannot write ${path}: ${messageOf(cause)}${advice}`, { cause });
  }
}
