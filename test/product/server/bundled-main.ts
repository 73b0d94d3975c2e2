/** Like tools/command-line/main.ts, but without the top-level `await`, which requires an ES module. */

import { withImpliedCommand } from '../../../tools/command-line/implied-command.ts';
import { runAndExit } from '../../../tools/command-line/run.ts';

const [, entryPoint = '', ...words] = process.argv;
void runAndExit({ entryPoint, words: withImpliedCommand(words) });
