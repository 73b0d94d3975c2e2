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
export async function replaceFile(files: FileSystem, path: string, content: string | Buffer): Promise<void> {
  const file = files.open(`${path}.new`, 'create');
  try {
    await writeAll(files, wholeFile(file, content));
    await files.flush(file);
  } finally {
    files.close(file);
  }
  files.rename(`${path}.new`, path);
  await files.flushDirectory(dirname(path));
}

function wholeFile(file: number, content: string | Buffer) {
  const bytes = Buffer.from(content);
  return { file, bytes, from: 0, to: bytes.length, position: 0 };
}
