/** Validates the trace files given on the command line before the server starts. */

import { stat } from 'node:fs/promises';
import { resolve } from 'node:path';
import { readTextLines, type TextLine } from '../../../runtime/node/read-text-lines.ts';
import { lacksBeginning } from '../../trace/torn-lines.ts';
import { TracedGroup } from '../../trace/traced-group.ts';
import { formatOf, type TraceFormat } from '../protocol/trace-format.ts';

/**
 * Stops the search for the first line in a large file without line breaks. No trace has a line nearly this
 * long at its start.
 */
const MAX_FIRST_LINE_BYTES = 16 * 1_048_576;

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
  const format = await formatOf(line.text).catch((cause: Error) => {
    throw new Error(`Cannot open ${path}: ${cause.message}.`, { cause });
  });
  try {
    const first: unknown = JSON.parse(line.text);
    format.take(first);
    return { format, first };
  } catch (cause) {
    throw new Error(
      `Cannot open ${path}: its line ${line.number} is not a trace line. Pass a file written by ` +
        '`npm run verify`, `npm run explore`, `npm run simulate -- --trace` or `raftchart serve --trace`.',
      { cause },
    );
  }
}

/** The first line that is complete and not blank; null if there is none. */
async function firstLineOf(path: string): Promise<Pick<TextLine, 'number' | 'text'> | null> {
  for await (const { lines, bytes } of readTextLines(path)) {
    const first = lines.find(
      ({ number, text }) => text.trim() !== '' && !(number === 1 && lacksBeginning(text)),
    );
    if (first !== undefined) return first;
    if (bytes > MAX_FIRST_LINE_BYTES) return { number: 1, text: '' };
  }
  return null;
}
