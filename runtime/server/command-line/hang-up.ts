/**
 * Handles SIGHUP, which arrives when the terminal closes. `nohup` ignores the signal, but Node restores the
 * default action of exiting. So the process assumes that it runs under nohup if neither stdout nor stderr is
 * a terminal.
 */

import { closeSync, openSync } from 'node:fs';
import { isatty } from 'node:tty';

const STDIO = [0, 1, 2] as const;

/**
 * On SIGHUP, calls `stop` if the process writes to a terminal, and `ignore` otherwise. Call this at startup,
 * because a terminal cannot be detected once it is closed.
 */
export function onHangUp({ stop, ignore }: { readonly stop: () => void; readonly ignore: () => void }): void {
  const terminals = STDIO.filter((fd) => isatty(fd));
  process.on('SIGHUP', terminals.some((fd) => fd !== 0) ? stop : ignore);
  // At exit Node restores the modes of its terminals, and aborts if one of them is gone.
  process.on('exit', () => terminals.filter((fd) => !isatty(fd)).forEach(replaceByDevNull));
}

function replaceByDevNull(fd: number): void {
  try {
    closeSync(fd);
    // The new file gets the lowest free descriptor, which is the one that the closed terminal had.
    openSync('/dev/null', 'r+');
  } catch {
    // The descriptor is closed already.
  }
}
