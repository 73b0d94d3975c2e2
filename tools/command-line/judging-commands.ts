/** The commands `judge` and `validate-trace`, which check recorded histories and traces. */

import { Command, InvalidArgumentError } from 'commander';
import { say } from '../../runtime/server/command-line/command-errors.ts';

/** The exit code of both commands if they cannot decide. */
const EXIT_WITHOUT_VERDICT = 2;

interface JudgeFlags {
  readonly seconds: number;
  readonly megabytes: number;
  readonly initial?: string;
}

/** Progress goes to stderr, so that a program can read the verdicts from stdout. */
const output = {
  printVerdict: (line: string) => console.log(line),
  printProgress: (line: string) => console.error(line),
};

export function judgeCommand(end: (exitCode: number) => void): Command {
  return new Command('judge')
    .description(
      'Check whether a recorded history is linearizable. Exit code 0: yes. 1: no. 2: undecided, or unreadable.',
    )
    .argument('<file...>', 'histories in NDJSON, EDN or Jepsen log format')
    .option('--seconds <count>', 'time limit per file', positive, 60)
    .option('--megabytes <count>', 'memory limit', positive, 1024)
    .option(
      '--initial <value>',
      'value of each register before the first write, written as in the file (default: no value)',
    )
    .exitOverride()
    .action(async (files: readonly string[], { seconds, megabytes, initial }: JudgeFlags) => {
      const { judgeFiles } = await import('../judge/judge-files.ts');
      const limits = { milliseconds: seconds * 1000, bytes: megabytes * 2 ** 20 };
      end(judgeFiles(files, { ...limits, ...(initial === undefined ? {} : { initial }) }, output));
    });
}

export function validateTraceCommand(end: (exitCode: number) => void): Command {
  return new Command('validate-trace')
    .description(
      'Replay server traces against the statechart. Exit code 0: every step is legal. 1: a step is illegal. ' +
        '2: no illegal step was found, but some steps could not be checked.',
    )
    .argument('<file...>', 'traces of one cluster, as `raftchart serve --trace` writes them')
    .exitOverride()
    .action(async (files: readonly string[]) => {
      const validator = await import('../trace/validate-traces.ts').catch(explainMissingXState);
      end(validator === null ? EXIT_WITHOUT_VERDICT : await validator.validateTraces(files, output));
    });
}

/**
 * Prints how to install XState. It is an optional peer dependency, because only replaying a trace needs it.
 */
function explainMissingXState(cause: unknown): null {
  const reason = cause instanceof Error ? cause.message : String(cause);
  const isMissing = /Cannot find package 'xstate'/.test(reason);
  const isOther = /module 'xstate.*does not provide an export|Cannot find module '.*xstate/.test(reason);
  if (!isMissing && !isOther) throw cause;
  say(
    'Cannot replay a trace: the statechart is an XState machine, and ' +
      `xstate ${isMissing ? 'is not installed' : 'is too old'}.\n` +
      'Install it beside raftchart: npm install xstate@5',
  );
  return null;
}

function positive(text: string): number {
  const number = Number(text);
  if (number > 0) return number;
  throw new InvalidArgumentError(`"${text}" is not a number above 0.`);
}
