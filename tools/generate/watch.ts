/** Runs a function after each change of the specification, never twice at the same time. */

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readdirSync, watch } from 'node:fs';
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
    debounce = setTimeout(() => {
      renewWatchers();
      void runUntilUnchanged();
    }, DEBOUNCE_MS);
  };

  const watchers = foldersIn(folder).map((each) => watch(each, onChange));
  /** A change may have added or replaced folders. */
  const renewWatchers = () => {
    const { length } = watchers;
    try {
      for (const each of foldersIn(folder)) watchers.push(watch(each, onChange));
      for (const old of watchers.splice(0, length)) old.close();
    } catch (cause) {
      // A folder was deleted meanwhile. The old watchers report that as another change.
      if ((cause as NodeJS.ErrnoException).code !== 'ENOENT') throw cause;
    }
  };

  const closing = new AbortController();
  void runUntilUnchanged();
  return {
    ended: once(closing.signal, 'abort').then(() => undefined),
    close: () => {
      clearTimeout(debounce);
      for (const watcher of watchers) watcher.close();
      closing.abort();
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
