/** Runs a function after each change of the specification, never twice at the same time. */

import { spawn } from 'node:child_process';
import { type FSWatcher, readdirSync, watch } from 'node:fs';
import { join } from 'node:path';

/** The debounce delay: editors often write a file several times in a row. */
const DEBOUNCE_MS = 100;

export interface Watch {
  /** Settles when the watch is closed. */
  readonly ended: Promise<void>;
  close(): void;
}

/**
 * The folder and all folders in it. Each has its own watcher, because a recursive one misses files that an
 * editor replaces.
 */
function foldersIn(folder: string): readonly string[] {
  const inside = readdirSync(folder, { withFileTypes: true }).filter((entry) => entry.isDirectory());
  return [folder, ...inside.flatMap(({ name }) => foldersIn(join(folder, name)))];
}

/** Runs immediately and after each change. A change during a run causes one more run. */
export function watchSpec(folder: string, run: () => Promise<unknown>): Watch {
  let isRunning = false;
  let hasChanged = false;
  let debounce: NodeJS.Timeout | undefined;

  const runUntilUnchanged = async () => {
    hasChanged = true;
    if (isRunning) return;
    isRunning = true;
    while (hasChanged) {
      hasChanged = false;
      await run();
    }
    isRunning = false;
  };

  const onChange = () => {
    clearTimeout(debounce);
    debounce = setTimeout(runUntilUnchanged, DEBOUNCE_MS);
  };
  const watchers = foldersIn(folder).map((each) => watch(each, onChange));
  const ended = new Promise<void>((resolve) => (watchers[0] as FSWatcher).once('close', resolve));
  void runUntilUnchanged();
  return {
    ended,
    close: () => {
      clearTimeout(debounce);
      for (const watcher of watchers) watcher.close();
    },
  };
}

/**
 * The kit's `--watch`: runs Node.js with `program` and the flags that are set, now and after each change in
 * the spec/ of `root`. Each run needs a new process, because Node.js never reloads an imported module.
 */
export function generateOnChange(
  root: string,
  program: readonly string[],
  { check, stately }: { readonly check: boolean; readonly stately: boolean },
): Promise<void> {
  const words = [...program, ...(check ? ['--check'] : []), ...(stately ? ['--stately'] : [])];
  console.log('Watching spec/. Press Ctrl+C to stop.');
  const generate = () =>
    new Promise<void>((resolve) => spawn(process.execPath, words, { stdio: 'inherit' }).on('exit', resolve));
  return watchSpec(join(root, 'spec'), generate).ended;
}
