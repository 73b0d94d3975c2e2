/** Atomically replaces a small file: after a crash it has either the old or the new content. */

import { dirname } from 'node:path';
import { type FileSystem, writeAll, writeAllSync } from './file-system.ts';

/** The content is durable on return. Throws Node's errors; a failed write leaves the old file intact. */
export function replaceFileSync(files: FileSystem, path: string, text: string): void {
  const file = files.open(`${path}.new`, 'create');
  try {
    writeAllSync(files, wholeFile(file, text));
    files.flushSync(file);
  } finally {
    files.close(file);
  }
  files.rename(`${path}.new`, path);
  files.flushDirectorySync(dirname(path));
}

/** Like replaceFileSync, without blocking the event loop. Do not call it concurrently for the same path. */
export async function replaceFile(files: FileSystem, path: string, text: string): Promise<void> {
  const file = files.open(`${path}.new`, 'create');
  try {
    await writeAll(files, wholeFile(file, text));
    await files.flush(file);
  } finally {
    files.close(file);
  }
  files.rename(`${path}.new`, path);
  await files.flushDirectory(dirname(path));
}

function wholeFile(file: number, text: string) {
  const bytes = Buffer.from(text);
  return { file, bytes, from: 0, to: bytes.length, position: 0 };
}
