/** Runs a command of `raftchart` in this process, which takes a small part of the time of a start. */

import { vi } from 'vitest';
import { reportFailure } from '../../../runtime/server/command-line/command-errors.ts';
import { runCommandLine } from '../../../tools/command-line/program.ts';
import { StatusLine } from '../../../tools/lib/terminal/status-line.ts';

/**
 * Resolves with the exit code, and with stdout and stderr as one text. Run one command at a time, and none
 * that handles signals or exits by itself.
 */
export async function runInProcess(words: readonly string[], variables: Readonly<Record<string, string>>) {
  let text = '';
  const capture = (chunk: unknown) => {
    text += chunk;
    return true;
  };
  const spies = [
    vi.spyOn(process.stdout, 'write').mockImplementation(capture),
    vi.spyOn(process.stderr, 'write').mockImplementation(capture),
    // Each command would leave a listener for a closed pipe.
    vi.spyOn(process.stdout, 'on').mockReturnThis(),
    // Progress is shown once the process has run for some seconds, as this one has.
    vi.spyOn(StatusLine.prototype, 'show').mockReturnValue(),
  ];
  for (const [name, value] of Object.entries(variables)) vi.stubEnv(name, value);
  try {
    const code = await runCommandLine({ entryPoint: '', words }).catch(reportFailure);
    return { code, text };
  } finally {
    vi.unstubAllEnvs();
    for (const spy of spies) spy.mockRestore();
  }
}
