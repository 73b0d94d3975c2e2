/**
 * The commands `top`, `upgrade` and `trace`: the current state of a cluster, its version, and its past steps.
 */

import { Command, InvalidArgumentError, Option } from 'commander';
import {
  type ClientFlags,
  clientSettings,
  withClientFlags,
} from '../../runtime/server/command-line/client/client-settings.ts';
import { readBound, type TraceBound } from '../trace/drawing/trace-range.ts';

interface TopFlags extends ClientFlags {
  readonly once?: true;
  readonly json?: true;
  readonly interval: number;
  readonly timeout: number;
}

export function topCommand(): Command {
  return withClientFlags(new Command('top'), 'any user, if the cluster has users')
    .description(
      'Show the members of a cluster, their states, and how far each is behind the leader. One endpoint is enough, ' +
        'because every member lists the others. q quits. Exit code 1: no server responds.',
    )
    .option('--once', 'print the state once, and exit')
    .option('--json', 'print one JSON object per update')
    .option('--interval <seconds>', 'time between two updates', seconds, 1)
    .option('--timeout <seconds>', 'request timeout per server', seconds, 2)
    .exitOverride()
    .action(async (given: TopFlags) => {
      const { top } = await import('./top/top.ts');
      await top({
        ...clientSettings(given),
        once: given.once ?? false,
        json: given.json ?? false,
        intervalMs: given.interval * 1000,
        timeoutMs: given.timeout * 1000,
      });
    });
}

interface UpgradeFlags extends ClientFlags {
  readonly now?: true;
  readonly hold?: true;
  readonly timeout: number;
}

export function upgradeCommand(): Command {
  return withClientFlags(new Command('upgrade'), 'a user with the role root, if the cluster has users')
    .description(
      'Show the store version, the binary of each server, and what the next version needs. A new cluster ' +
        'starts at the latest store version. An upgraded one moves to it, and to the latest cluster ' +
        'version, a day after its last server was upgraded. Releases without them cannot run after that.',
    )
    .addOption(new Option('--now', 'raise the store version and the cluster version now').conflicts('hold'))
    .option('--hold', 'do not raise them until --now is given')
    .option('--timeout <seconds>', 'request timeout per server', seconds, 10)
    .exitOverride()
    .action(async ({ now, hold, timeout, ...flags }: UpgradeFlags) => {
      const { upgrade } = await import('./upgrade/upgrade.ts');
      const order = now === true ? 'raise' : hold === true ? 'hold' : null;
      await upgrade({ ...clientSettings(flags), order, timeoutMs: timeout * 1000 });
    });
}

function seconds(text: string): number {
  const number = Number(text);
  if (number >= 0.05 && number <= 86_400) return number;
  throw new InvalidArgumentError(`"${text}" is not a number from 0.05 to 86400.`);
}

interface TraceFlags {
  readonly from?: TraceBound;
  readonly to?: TraceBound;
  readonly only?: readonly string[];
  readonly width?: number;
}

/** The width of the output if it is not a terminal. */
const defaultWidth = 120;

export function traceCommand(): Command {
  return new Command('trace')
    .description(
      'Draw the steps of servers as a sequence diagram. Reads the files of `raftchart serve --trace` (one per server, ' +
        'merged by their clocks), or one file of `npm run simulate -- --trace` or `npm run explore`.',
    )
    .argument('<file...>', 'traces of one cluster')
    .option('--from <position>', 'first step (120), or time since the beginning (2.5s, 250ms)', bound)
    .option('--to <position>', 'last step or time', bound)
    .option('--only <names>', 'draw only these servers, like n1,n2', names)
    .option(
      '--width <columns>',
      `truncate longer lines (default: the width of the terminal, or ${defaultWidth})`,
      columns,
    )
    .exitOverride()
    .action(async (files: readonly string[], given: TraceFlags) => {
      const { drawTrace } = await import('../trace/drawing/draw-trace.ts');
      const { Output } = await import('../lib/terminal/output.ts');
      const output = new Output(process.stdout);
      const width = given.width ?? process.stdout.columns ?? defaultWidth;
      const options = { width, from: given.from ?? null, to: given.to ?? null, only: given.only ?? null };
      await drawTrace(files, options, (line) => output.writeLine(line));
      await output.flush();
    });
}

function bound(text: string): TraceBound {
  const found = readBound(text);
  if (found !== null) return found;
  throw new InvalidArgumentError(`"${text}" is neither a step, like 120, nor a time, like 2.5s or 250ms.`);
}

function names(text: string): readonly string[] {
  const list = text.split(',').map((name) => name.trim());
  if (list.every((name) => name !== '')) return list;
  throw new InvalidArgumentError(`"${text}" is not a list of names like n1,n2.`);
}

function columns(text: string): number {
  const number = Number(text);
  if (Number.isInteger(number) && number >= 20) return number;
  throw new InvalidArgumentError(`"${text}" is not a whole number of at least 20.`);
}
