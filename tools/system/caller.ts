/** Finds the file that has called a function. */

import { fileURLToPath } from 'node:url';

/** Returns the path of the calling file, or null if the engine does not report it. */
export function callerOf(called: (given: never) => unknown): string | null {
  const { prepareStackTrace } = Error;
  const holder: { stack?: unknown } = {};
  Error.prepareStackTrace = (_error, sites) => sites[0]?.getFileName() ?? null;
  Error.captureStackTrace(holder, called);
  const file = holder.stack;
  Error.prepareStackTrace = prepareStackTrace;
  if (typeof file !== 'string') return null;
  return file.startsWith('file:') ? fileURLToPath(file.replace(/\?.*$/, '')) : file;
}
