/** Validates the trace files given on the command line before the server starts. */

import { readFile, stat } from 'node:fs/promises';
import { resolve } from 'node:path';
import { MergedTraces } from '../traces/merged-traces.ts';
import type { TraceFile } from '../traces/trace-bytes.ts';

/** Reads their beginning as the browser will. Rejects with an error that names the file and the fix. */
export async function checkTraceFiles(paths: readonly string[]): Promise<void> {
  if (paths.length === 0) return;
  const traces = await MergedTraces.open(await Promise.all(paths.map(fileAt)));
  const { items, failure } = traces.next(1);
  if (failure !== null && items.length === 0) throw new Error(failure);
}

async function fileAt(path: string): Promise<TraceFile> {
  const found = await stat(path).catch((cause: NodeJS.ErrnoException) => {
    const reason = cause.code === 'ENOENT' ? `there is no file ${resolve(path)}` : cause.message;
    throw new Error(`Cannot open ${path}: ${reason}. Check the path.`, { cause });
  });
  if (!found.isFile())
    throw new Error(`Cannot open ${path}: it is not a regular file. Pass the trace files themselves.`);
  return {
    name: path,
    size: found.size,
    arrayBuffer: async () => new Uint8Array(await readFile(path)).buffer,
  };
}
