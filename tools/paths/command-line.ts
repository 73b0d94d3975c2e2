/** The command line of `npm run paths`. */

import type { Command } from 'commander';
import { scriptCommand } from '../lib/script-command.ts';

export interface Settings {
  /** The state or transition to show a path to, or null for the coverage report. */
  readonly to: string | null;
  readonly trace: string;
  readonly page: string | null;
  /** The address of the inspector, to which the page links. */
  readonly inspector: string;
}

const examples = `
Examples:
  npm run paths                                            how often each transition is taken
  npm run paths -- --to leader.supported.transferring      a path to a state
  npm run paths -- --to "leader ClientProposal [else]"     a path to a transition, as the report names it
  npm run paths -- --page coverage.html                    a page with the report and all paths`;

export function pathsCommand(): Command {
  return scriptCommand('paths')
    .description('Shows which transitions of the charts the path tests take, and a path to each.')
    .option('--to <name>', 'show a shortest path to this state or transition')
    .option('--trace <file>', 'the file for the trace of that path', 'path-trace.ndjson')
    .option('--page <file>', 'write the report as an HTML page')
    .option('--inspector <url>', 'URL of `npm run inspect`, for links in the page', 'http://127.0.0.1:2390')
    .addHelpText('after', examples);
}

/** Throws an Error that says which flag is wrong. */
export function readCommandLine(words: readonly string[], command = pathsCommand()): Settings {
  command.parse(words, { from: 'user' });
  const flags = command.opts<
    Partial<Pick<Settings, 'to' | 'page'>> & Pick<Settings, 'trace' | 'inspector'>
  >();
  const { to = null, page = null, trace, inspector } = flags;
  if (to !== null && page !== null) throw new Error('Use --to or --page. The page has all paths.');
  if (!/^https?:\/\//.test(inspector))
    throw new Error(`--inspector takes an address like http://127.0.0.1:2390, not "${inspector}".`);
  return { to, trace, page, inspector: inspector.replace(/\/$/, '') };
}
