/** Copies a backup, which may be large, without blocking the event loop. */

import type { Environment } from '../system/environment.ts';
import { writeAll } from '../system/file-system.ts';

const COPIED_BYTES = 1024 * 1024;

/** The content is durable afterwards. The name is not, until its directory is flushed. */
export async function copyFile({ files, backupFiles }: Environment, from: string, to: string): Promise<void> {
  const source = await backupFiles.open(from, 'r');
  const bytes = Buffer.allocUnsafe(COPIED_BYTES);
  let file: number | undefined;
  try {
    file = files.open(to, 'create');
    for (let position = 0, count = 1; count > 0; position += count) {
      count = (await source.read(bytes, 0, bytes.length, position)).bytesRead;
      await writeAll(files, { file, bytes, from: 0, to: count, position });
    }
    await files.flush(file);
  } finally {
    if (file !== undefined) files.close(file);
    await source.close();
  }
}
