/** `npm run verify` checks `spec/` for violations. */

import { fileURLToPath } from 'node:url';
import { Option } from 'commander';
import { runStaticChecks } from '../../check/static-checks.ts';
import { reportFailure, scriptCommand, wholeNumber } from '../../lib/script-command.ts';
import { checkShare, ONLY_SHARD, type Shard, shardOption } from '../../lib/shard.ts';
import { StatusLine } from '../../lib/terminal/status-line.ts';
import { nextInProject, verdicts } from './edit-verdict.ts';
import { isRaftProject, staticChecks } from './steps.ts';
import { verify } from './verify.ts';

/** Enough for a search to build on the rare states that it has reached. It takes about a minute. */
const DEEP_PHASES = 100_000;

const command = scriptCommand('verify')
  .description(
    'Proves the model, tests the specification against it in random runs, and reports changed behaviour. ' +
      'Exit code 0: no objection. 1: unsafe, or undecided. ' +
      '2: verify itself failed.',
  )
  .addOption(
    new Option('--deep [searches]', 'then search on for a worse violation: until Ctrl-C, or this many times')
      .argParser(wholeNumber(1))
      .conflicts(['check', 'selfCheck', 'induction']),
  )
  .option('--phases <N>', 'the length of each deep search', wholeNumber(1), DEEP_PHASES)
  .addOption(shardOption('the deep searches'))
  .addOption(
    new Option(
      '--search-only',
      'for quick rounds: skip the tests, the simulation and the static checks',
    ).conflicts(['accept', 'check', 'selfCheck', 'induction']),
  )
  .option('--accept', 'record the differences as intended, so that the tests expect them')
  .option('--check', 'run only the static checks, such as those of types and generated files')
  .option('--self-check', 'plant known bugs in the specification, and report which of them the search finds')
  .addOption(
    new Option('--skip-hidden', 'leave out the bugs that --self-check is known to miss').implies({
      selfCheck: true,
    }),
  )
  .option('--induction', 'test whether the lemmas are inductive, and list the gaps')
  .option('--json', 'print one JSON object instead of text');

const root = fileURLToPath(new URL('../../..', import.meta.url));

interface Flags {
  readonly accept?: true;
  readonly check?: true;
  readonly deep?: true | number;
  readonly phases: number;
  readonly shard?: Shard;
  readonly induction?: true;
  readonly json?: true;
  readonly searchOnly?: true;
  readonly selfCheck?: true;
  readonly skipHidden?: true;
}

async function main(words: readonly string[]): Promise<void> {
  const flags = command.parse(words, { from: 'user' }).opts<Flags>();
  const json = flags.json === true;
  const { deep, phases, shard = ONLY_SHARD } = flags;
  if (deep === undefined && (shard !== ONLY_SHARD || phases !== DEEP_PHASES))
    throw new Error('--shard and --phases apply to the deep search. Add --deep.');
  if (typeof deep === 'number') checkShare(deep, shard, '--deep');
  if (flags.check === true) return runStaticChecks(root, staticChecks(root), json);
  if (flags.induction === true) return (await import('./report-induction.ts')).reportInduction(json);
  if (flags.selfCheck === true) {
    if (isRaftProject(root))
      throw new Error('--self-check tests the search on the original spec. Run it in a clone of raftchart.');
    const { selfCheck } = await import('./self-check/self-check.ts');
    process.exitCode = (await selfCheck({ json, skipsHidden: flags.skipHidden === true })) ? 0 : 1;
    return;
  }
  await printVerdict(flags);
}

async function printVerdict(flags: Flags): Promise<void> {
  const { deep, json, phases, shard = ONLY_SHARD } = flags;
  const began = performance.now();
  const lines: string[] = [];
  const status = new StatusLine();
  const print = (line: string) => {
    status.clear();
    if (json) lines.push(line);
    else console.log(line);
  };
  const { verdict, finding, searches } = await verify({
    root,
    accepts: flags.accept === true,
    onlySearches: flags.searchOnly === true,
    deep: deep === undefined ? null : { searches: deep === true ? Infinity : deep, phases, shard },
    print,
    printProgress: (line) => status.show(line),
  });
  const [group, usual] = verdicts[verdict];
  const next = finding?.failsWithoutEdit
    ? 'correct this older fault, and then verify the edit again.'
    : (isRaftProject(root) && nextInProject[verdict]) || usual;
  print(`\nResult: ${group}. Next: ${next}`);
  const seconds = (performance.now() - began) / 1000;
  if (group !== 'no objection') process.exitCode ||= 1;
  const { violation, trace, failsWithoutEdit } = finding ?? {};
  console.log(
    json
      ? JSON.stringify({
          verdict,
          group,
          violation,
          trace,
          failsWithoutEdit,
          shard: flags.shard,
          searches,
          seconds,
          text: lines.join('\n'),
        })
      : `\n${seconds.toFixed(0)} s`,
  );
}

await main(process.argv.slice(2)).catch((cause: unknown) => reportFailure(command, cause));
