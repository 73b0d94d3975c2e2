/** The command line of `npm run simulate`. */

import { availableParallelism } from 'node:os';
import { type Command, Option } from 'commander';
import { scriptCommand } from '../../build/script-command.ts';
import { injectableBugs, injectableHostBugs } from '../bugs/all-bugs.ts';
import { type FaultClass, faultClasses } from './faults.ts';
import type { PlanLimits } from './plan.ts';

export interface Settings {
  readonly seed: number;
  readonly runs: number;
  readonly ticks: number;
  readonly limits: PlanLimits;
  /** The name of an injected bug, or null. */
  readonly injectedBug: string | null;
  readonly json: boolean;
  readonly shrink: boolean;
  readonly trace: string | null;
  /** With hosts, the group to trace; null for the default. */
  readonly tracedGroup: string | null;
  /** Runs every injected bug with every seed, and counts the seeds that find it. */
  readonly measureInjectedBugs: boolean;
  readonly workers: number;
  /** All arguments of the command line. They are passed on to the worker processes. */
  readonly given: readonly string[];
  /** True in a worker process, which receives its seeds from the process that started it. */
  readonly isWorker: boolean;
}

const bugNames = [...injectableBugs.keys(), ...injectableHostBugs.keys()];
const notWithHosts = ['shrink', 'without'];

export function simulateCommand(): Command {
  return scriptCommand('simulate')
    .description('Runs whole clusters in simulated time, injects faults, and checks all invariants.')
    .option('--seed <N>', 'the first seed (1)')
    .option('--runs <N>', 'the number of seeds (100; 1 with --trace)')
    .option('--ticks <N>', 'duration of fault injection, in simulated ms (10000; 30000 with hosts)')
    .addOption(new Option('--groups', 'run hosts with many groups').conflicts(notWithHosts))
    .addOption(new Option('--tables', 'run hosts with many groups and a table').conflicts(notWithHosts))
    .option('--json', 'print one JSON object instead of text')
    .option('--shrink', 'shrink the first failing run')
    .option('--trace <file>', 'write a trace of one seed')
    .option('--trace-group <name>', 'with hosts, the group to trace (raftchart/tables, or the first one)')
    .option('--workers <N>', 'the number of processes (one per core)')
    .option('--inject-bug <name>', `run with a known bug: ${bugNames.join(', ')}`)
    .option('--measure-injected-bugs', 'count the seeds that find each of these bugs')
    .option('--only <N,N>', 'inject only these scheduled faults, numbered as in the trace')
    .option('--without <A,B>', `disable these fault classes: ${faultClasses.join(', ')}`)
    .option('--clients <N>', 'at most this many clients')
    .option('--only-harm', 'check only safety and liveness, not internal invariants')
    .option('--servers <N>', 'the number of servers (by default derived from the seed)')
    .addOption(new Option('--plant <name>', 'the old name of --inject-bug').hideHelp())
    .addOption(new Option('--measure-plants', 'the old name of --measure-injected-bugs').hideHelp())
    .addOption(new Option('--worker').hideHelp());
}

type Flags = Readonly<Partial<Record<string, string>>>;
type Switches = Readonly<Partial<Record<string, boolean>>>;

/** Throws an Error that names the invalid flag. */
export function readCommandLine(given: readonly string[], command = simulateCommand()): Settings {
  command.parse(given, { from: 'user' });
  const flags = command.opts<Flags>();
  const switches = command.opts<Switches>();
  const number = (name: string, standard: number) =>
    flags[name] === undefined ? standard : wholeNumber(`--${name}`, flags[name]);
  const injectedBug = flags.injectBug ?? flags.plant ?? null;
  if (injectedBug !== null && !bugNames.includes(injectedBug))
    throw new Error(`--inject-bug has no bug "${injectedBug}". Choose one from the list below.`);
  const hosts = (['tables', 'groups'] as const).find((name) => switches[name] === true);
  if (hosts === undefined && injectableHostBugs.has(injectedBug ?? ''))
    throw new Error(`${injectedBug} is a bug of hosts. Add --tables.`);
  return {
    seed: number('seed', 1),
    runs: number('runs', flags.trace === undefined ? 100 : 1),
    ticks: number('ticks', hosts === undefined ? 10_000 : 30_000),
    limits: { ...limitsOf(flags, switches), ...(hosts === undefined ? {} : { hosts }) },
    injectedBug,
    json: switches.json ?? false,
    shrink: switches.shrink ?? false,
    trace: flags.trace ?? null,
    tracedGroup: flags.traceGroup ?? null,
    workers: number('workers', availableParallelism()),
    isWorker: switches.worker ?? false,
    measureInjectedBugs: switches.measureInjectedBugs ?? switches.measurePlants ?? false,
    given,
  };
}

function limitsOf({ only, without, clients, servers }: Flags, switches: Switches): PlanLimits {
  const leastServers = switches.tables === true || switches.groups === true ? 3 : 1;
  return {
    ...(only === undefined ? {} : { only: listOf(only).map((one) => wholeNumber('--only', one)) }),
    ...(without === undefined ? {} : { without: listOf(without).map(faultClass) }),
    ...(clients === undefined ? {} : { clients: wholeNumber('--clients', clients) }),
    ...(servers === undefined
      ? {}
      : { servers: serverCount(wholeNumber('--servers', servers), leastServers) }),
    ...(switches.onlyHarm === true ? { onlyHarm: true } : {}),
  };
}

/** The command that replays one seed. */
export function replayLine(
  seed: number,
  ticks: number,
  limits: PlanLimits,
  injectedBug: string | null,
): string {
  const parts = [`npm run simulate -- --seed ${seed} --runs 1 --ticks ${ticks}`];
  if (limits.hosts !== undefined) parts.push(`--${limits.hosts}`);
  if (limits.only !== undefined) parts.push(`--only '${limits.only.join(',')}'`);
  if (limits.without !== undefined && limits.without.length > 0)
    parts.push(`--without ${limits.without.join(',')}`);
  if (limits.clients !== undefined) parts.push(`--clients ${limits.clients}`);
  if (limits.servers !== undefined) parts.push(`--servers ${limits.servers}`);
  if (limits.onlyHarm === true) parts.push('--only-harm');
  if (injectedBug !== null) parts.push(`--inject-bug ${injectedBug}`);
  return parts.join(' ');
}

const listOf = (text: string) => text.split(',').filter((one) => one !== '');

function wholeNumber(name: string, text: string): number {
  const number = Number(text);
  if (text !== '' && Number.isSafeInteger(number) && number >= 0) return number;
  throw new Error(`${name} takes a whole number, not "${text}".`);
}

function serverCount(count: number, least: number): number {
  if (count >= least && count <= 31) return count;
  throw new Error(`--servers takes a number from ${least} to 31, not ${count}.`);
}

function faultClass(text: string): FaultClass {
  const found = faultClasses.find((name) => name === text);
  if (found === undefined) throw new Error(`--without has no fault class "${text}".`);
  return found;
}
