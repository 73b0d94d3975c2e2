/** The command line of `npm run torture`. */

import { type Command, Option } from 'commander';
import { scriptCommand } from '../../build/script-command.ts';
import { type FaultClass, faultClasses } from './schedule.ts';
import { injectedBugs } from './torture.ts';

export type Settings = ReturnType<typeof readCommandLine>;

const LARGE_MB = 0.5;

export function tortureCommand(): Command {
  return scriptCommand('torture')
    .description('Injects faults into real server processes, and checks the responses that clients get.')
    .option('--minutes <N>', 'how long faults are injected; the memory check adds a tenth of that', '1')
    .option('--seed <N>', 'the seed of the fault schedule (default: random, and printed)')
    .option('--servers <N>', '3 or 5', '3')
    .option('--clients <N>', 'the number of concurrent clients', '8')
    .option('--faults <A,B>', `inject only these faults: ${faultClasses.join(', ')}`)
    .option('--inject-bug <name>', `run with a known bug: ${injectedBugs.join(', ')}`)
    .option(
      '--from <commit>',
      'start all servers with the version of a commit, and change versions while faults are injected',
    )
    .option('--traces', 'write a trace of each server, and validate it afterwards')
    .option(
      '--large-mb <N>',
      'megabytes of large values per second, on average; 0: only small values',
      `${LARGE_MB}`,
    )
    .option('--tls', 'let servers and clients use mutual TLS')
    .option('--auth', 'enable authentication, and change users and permissions while faults are injected')
    .option(
      '--leader-jobs <N>',
      'instead, inject each fault N times into the leader and a lock holder while they run jobs',
    )
    .option('--tables', 'instead, split, merge and move the shards of a table while clients use it')
    .option(
      '--life',
      'with --tables: grow, lose and retire hosts, upgrade (with --from), and restore into a new cluster',
    )
    .option(
      '--connect',
      'instead, kill, pause and cut off programs that use raftchart/client, and members too',
    )
    .option('--json', 'print one JSON object instead of text')
    .option('--keep', 'keep the directory even if no violation is found')
    .addOption(new Option('--plant <name>', 'the old name of --inject-bug').hideHelp());
}

type Flags = Readonly<Partial<Record<string, string>>>;

/** `randomSeed` is used if the command line has no seed. Throws an Error that says which flag is wrong. */
export function readCommandLine(given: readonly string[], randomSeed: number, command = tortureCommand()) {
  command.parse(given, { from: 'user' });
  const { minutes: length = '', servers, clients = '', seed, faults, ...flags } = command.opts<Flags>();
  const {
    traces = false,
    tls = false,
    auth = false,
    json = false,
    keep = false,
    tables = false,
    life = false,
    connect = false,
  } = command.opts<Readonly<Partial<Record<string, boolean>>>>();
  const minutes = Number(length);
  if (!(minutes > 0)) throw new Error(`--minutes takes a number above 0, and not "${length}".`);
  const serverCount = Number(servers);
  if (serverCount !== 3 && serverCount !== 5)
    throw new Error(`--servers takes 3 or 5, and not "${servers}".`);
  const injectedBug = flags.injectBug ?? flags.plant;
  const from = flags.from ?? null;
  if (from !== null && traces)
    throw new Error('--traces replays only the current version. Leave out --traces or --from.');
  if (from !== null && auth)
    throw new Error(
      '--auth raises the cluster version, which excludes earlier servers. Leave out --auth or --from.',
    );
  const largeMb = Number(flags.largeMb);
  if (!(largeMb >= 0)) throw new Error(`--large-mb takes a number from 0 on, and not "${flags.largeMb}".`);
  return {
    minutes,
    largeBytesPerSecond: largeMb * 1e6,
    seed: seed === undefined ? randomSeed : wholeNumber('--seed', seed, 0),
    serverCount,
    clientCount: wholeNumber('--clients', clients, 1),
    faults: faults === undefined ? usualFaults(from) : faultsOf(faults),
    from,
    injectedBug: injectedBug === undefined ? null : oneOf('--inject-bug', injectedBug, injectedBugs),
    traces,
    usesTls: tls,
    usesAuth: auth,
    json,
    keep,
    connect,
    tables: tables || life,
    /** `--tables --from` implies it, because only this run can change versions. */
    life: life || (tables && from !== null),
    /** Null unless `--leader-jobs` was given. */
    leaderJobRounds:
      flags.leaderJobs === undefined ? null : wholeNumber('--leader-jobs', flags.leaderJobs, 1),
  };
}

/** The command that injects the same faults again. Real processes never run exactly the same way. */
export function repeatLine(settings: Settings): string {
  const { minutes, seed, serverCount, clientCount, faults, from, injectedBug, traces, usesTls } = settings;
  const parts = [`npm run torture -- --seed ${seed} --minutes ${minutes} --servers ${serverCount}`];
  parts.push(`--clients ${clientCount}`);
  if (from !== null) parts.push(`--from ${from}`);
  if (faults.join() !== usualFaults(from).join()) parts.push(`--faults '${faults.join(',')}'`);
  if (injectedBug !== null) parts.push(`--inject-bug ${injectedBug}`);
  if (traces) parts.push('--traces');
  if (usesTls) parts.push('--tls');
  if (settings.usesAuth) parts.push('--auth');
  const largeMb = settings.largeBytesPerSecond / 1e6;
  if (largeMb !== LARGE_MB) parts.push(`--large-mb ${largeMb}`);
  return parts.join(' ');
}

/**
 * The default faults. With `--from`, disks are not replaced, because early releases cannot detect that a peer
 * has lost its disk. Without it, there is no other version to switch to.
 */
const usualFaults = (from: string | null): readonly FaultClass[] =>
  faultClasses.filter((kind) =>
    from === null ? kind !== 'other-version' : kind !== 'lost-disk' && kind !== 'old-disk',
  );

/**
 * Returns the faults in the order of `faultClasses`, so that their order in the flag does not change the
 * schedule.
 */
function faultsOf(text: string): readonly FaultClass[] {
  const named = text.split(',').filter((name) => name !== '');
  const asked = named.map((name) => oneOf('--faults', name, faultClasses));
  return faultClasses.filter((name) => asked.includes(name));
}

function oneOf<Name extends string>(flag: string, text: string, names: readonly Name[]): Name {
  const found = names.find((name) => name === text);
  if (found === undefined) throw new Error(`${flag} has no "${text}". Choose from ${names.join(', ')}.`);
  return found;
}

function wholeNumber(flag: string, text: string, least: number): number {
  const number = Number(text);
  if (text !== '' && Number.isSafeInteger(number) && number >= least) return number;
  throw new Error(`${flag} takes a whole number from ${least} on, and not "${text}".`);
}
