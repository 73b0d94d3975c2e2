/** Like tools/command-line/main.ts, but without the top-level `await`, which requires an ES module. */

import { exitOnBugs, reportFailure } from '../../runtime/server/command-line/command-errors.ts';
import { runCommandLine } from '../../tools/command-line/program.ts';

exitOnBugs();
const [, entryPoint = '', ...words] = process.argv;
void runCommandLine({ entryPoint, words })
  .catch(reportFailure)
  .then((exitCode) => process.stdout.write('', () => process.exit(exitCode)));
