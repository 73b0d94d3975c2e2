/** The commands for user-defined protocols. raftchart-kit implements them; `raftchart` only forwards them. */

import { existsSync, readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { Command } from 'commander';
import { say } from '../../runtime/server/command-line/command-errors.ts';

const summaries = {
  new: 'Create a project for a protocol of your own, from XState machines.',
  verify: 'Check the protocol of a project for safety violations, and print a short counterexample.',
  explore: 'Model-check more interleavings of messages, timeouts and crashes than verify does.',
  simulate: 'Run many randomized simulations of the system of a project.',
  generate: 'Generate TypeScript modules from the charts of a project.',
  inspect: 'Show charts and runs of a project in the browser.',
};

/** The exit code if the kit is missing. It is not 1, because 1 means that a safety violation was found. */
const EXIT_WITHOUT_VERDICT = 2;

/** The directory of this package. The kit adds it to a new project. */
const raftchart = fileURLToPath(new URL('../../..', import.meta.url));

export function projectCommands(end: (exitCode: number) => void): readonly Command[] {
  return Object.entries(summaries).map(([name, summary]) =>
    new Command(name)
      .description(`${summary} Needs raftchart-kit.`)
      .helpOption(false)
      .allowUnknownOption()
      .argument('[arguments...]')
      .exitOverride()
      .action(async (_: unknown, __: unknown, { args }: Command) => end(await runInKit([name, ...args]))),
  );
}

/**
 * True if the command (`start` or `validate-trace`) must be forwarded to the kit, so that it uses the current
 * project's modified Raft instead of the built-in one.
 */
export const runsOwnRaft = ([name = '']: readonly string[]): boolean =>
  ['start', 'validate-trace'].includes(name) && hasOwnRaft();

/** True in a project that `raftchart new --from raft` has created, unless this program was built there. */
function hasOwnRaft(): boolean {
  if (import.meta.url.includes('/.raftchart/')) return false;
  const path = join(process.cwd(), 'package.json');
  return existsSync(path) && /"raftchart": *\{\s*"protocol": *"raft"/.test(readFileSync(path, 'utf8'));
}

interface Kit {
  /** See tools/kit/commands/project-commands.ts. */
  readonly runProjectCommand: (invocation: {
    readonly words: readonly string[];
    readonly raftchart: string;
    readonly hasOwnRaft: boolean;
  }) => Promise<number>;
}

/** Resolves with the exit code. */
export async function runInKit(words: readonly string[]): Promise<number> {
  const path = kitCommands();
  if (path === null) {
    say(missingKit(words[0] as string));
    return EXIT_WITHOUT_VERDICT;
  }
  const { runProjectCommand }: Kit = await import(pathToFileURL(path).href);
  return runProjectCommand({ words, raftchart, hasOwnRaft: hasOwnRaft() });
}

/** Resolves the kit from the current directory, or else from this package (for `npx` outside a project). */
function kitCommands(): string | null {
  for (const from of [join(process.cwd(), 'package.json'), import.meta.url])
    try {
      return createRequire(from).resolve('raftchart-kit/commands');
    } catch (cause) {
      if ((cause as NodeJS.ErrnoException).code !== 'MODULE_NOT_FOUND') throw cause;
    }
  return null;
}

const missingKit = (command: string) =>
  `Cannot ${command === 'new' ? 'create a project' : command}: ` +
  `this ${command === 'new' ? 'folder' : 'project'} lacks raftchart-kit. Install it: see docs/kit.md.`;
