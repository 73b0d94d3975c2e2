/** Validates the trace files given on the command line before the server starts. */

import { stat } from 'node:fs/promises';
import { resolve } from 'node:path';
import type { ParsedLine } from '../../trace/line-parser.ts';
import { MalformedTrace } from '../../trace/malformed.ts';
import { readLines } from '../../trace/read-lines.ts';
import { TracedGroup } from '../../trace/traced-group.ts';
import { formatOf, type TraceFormat } from '../protocol/trace-format.ts';

/** Rejects with an error that names the file, the problem and the fix. */
export async function checkTraceFiles(paths: readonly string[]): Promise<void> {
  const group = new TracedGroup();
  for (const path of paths) {
    const { format, first } = await beginningOf(path);
    if (!format.isOfServer && paths.length > 1)
      throw new Error(`Cannot open ${path} with other files: it describes a whole cluster. Open it alone.`);
    const conflict = group.conflictIn(first, path);
    if (conflict !== null) throw new Error(`Cannot open ${path}: ${conflict}`);
  }
}

async function beginningOf(path: string): Promise<{ readonly format: TraceFormat; readonly first: unknown }> {
  const found = await stat(path).catch((cause: NodeJS.ErrnoException) => {
    const reason = cause.code === 'ENOENT' ? `there is no file ${resolve(path)}` : cause.message;
    throw new Error(`Cannot open ${path}: ${reason}. Check the path.`, { cause });
  });
  if (!found.isFile())
    throw new Error(`Cannot open ${path}: it is not a regular file. Pass the trace files themselves.`);
  const line = await firstLineOf(path).catch((cause: Error) => {
    throw new Error(`Cannot open ${path}: ${cause.message}.`, { cause });
  });
  if (line === null) throw new Error(`Cannot open ${path}: it is empty. Record the run again.`);
  let format: TraceFormat;
  try {
    format = formatOf(line.value);
  } catch (cause) {
    throw new Error(`Cannot open ${path}: ${(cause as Error).message}.`, { cause });
  }
  try {
    format.take(line.value);
    return { format, first: line.value };
  } catch (cause) {
    throw new Error(
      `Cannot open ${path}: its line ${line.number} is not a trace line. Pass a file written by ` +
        '`npm run verify`, `npm run explore`, `npm run simulate -- --trace` or `raftchart serve --trace`.',
      { cause },
    );
  }
}

/** The first line that is complete and not blank, or null. Its value is null if it is not JSON. */
async function firstLineOf(path: string): Promise<Pick<ParsedLine, 'number' | 'value'> | null> {
  try {
    for await (const line of readLines(path)) if (line.value !== null) return line;
    return null;
  } catch (cause) {
    if (!(cause instanceof MalformedTrace)) throw cause;
    return { number: cause.line ?? 1, value: null };
  }
}
