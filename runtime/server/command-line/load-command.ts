/** Loads a command's code on demand, so that other commands start faster and open fewer files. */

import { codeOf } from '../../base/value-kinds.ts';
import { CommandLineError } from './command-errors.ts';

/**
 * Returns the module that `load` imports. An import opens many files at once, so a low file descriptor limit
 * surfaces here; it is reported as CommandLineError.
 */
export async function loadForCommand<Module>(load: () => Promise<Module>): Promise<Module> {
  try {
    return await load();
  } catch (cause) {
    const isLimit = codeOf(cause) === 'EMFILE';
    if (!isLimit) throw cause;
    throw new CommandLineError(
      'Cannot start: this process may not open as many files as it needs. ' +
        'Raise the limit to 1024 or more: ulimit -n, or LimitNOFILE= in the systemd unit.',
      { cause },
    );
  }
}
