/** Temporary directories for tests. */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { onTestFinished } from 'vitest';

/** Registers a cleanup function for the end of a test or a file. */
export type AtEnd = (end: () => void | Promise<void>) => void;

/**
 * Creates a directory that is removed after the test. Cleanup functions run in reverse order, so whatever
 * the test starts later has stopped by then.
 */
export function newDirectory(atEnd: AtEnd = onTestFinished): string {
  const directory = mkdtempSync(join(tmpdir(), 'raftchart-test-'));
  atEnd(() => rmSync(directory, { recursive: true, force: true }));
  return directory;
}
