/** `npm run check` runs the static checks. Those of behaviour are in tools/verification/. */

import { repository } from '../build/repository.ts';
import { reportFailure, scriptCommand } from '../lib/script-command.ts';
import { runStaticChecks } from './static-checks.ts';
import { checks } from './static-steps.ts';

const command = scriptCommand('check')
  .description('Checks types, style, unused code and generated files.')
  .option('--json', 'print one JSON object instead of text');

const { json } = command.parse().opts<{ readonly json?: true }>();
await runStaticChecks(repository, checks, json === true).catch((cause: unknown) =>
  reportFailure(command, cause),
);
