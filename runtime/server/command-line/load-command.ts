/** Loads the code of a command when it is used, so that other commands start faster and open fewer files. */

import { codeOf } from '../../raft/value-kinds.ts';
import { CommandRefusedError } from './command-errors.ts';

/**
 * Resolves with the module that `load` imports. Node opens many files at once for an import, so a low limit
 * of open files shows here. It is reported as CommandRefusedError.
 */
export async function loadForCommand<Module>(load: () => Promise<Module>): Promise<Module> {
  try {
    return await load();
  } catch (cause) {
    const isLimit = codeOf(cause) === 'EMFILE';
    if (!isLimit) throw cause;
    throw new CommandRefusedError(
      'Cannot start: this process may not open as many files as it needs. Start it with a higher limit, 1024 or ' +
        'more: ulimit -n, or LimitNOFILE= in a unit of systemd.',
      { cause },
    );
  }
}
