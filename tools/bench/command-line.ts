/** The command line of `npm run bench`. */

import { type Command, Option } from 'commander';
import { scriptCommand } from '../lib/script-command.ts';

/** Benchmarks that run only on request, with the default of their argument N. */
const defaultCounts = {
  blocked: 100_000,
  'edit-loop': 3,
  etcd: 3,
  groups: 1000,
  machines: 5,
  'on-disk': 2000,
  compare: 5,
} as const;

export type SingleBenchmark = keyof typeof defaultCounts;

export type BenchSettings = ReturnType<typeof readCommandLine>;

export function benchCommand(): Command {
  return scriptCommand('bench')
    .description(
      'Measures the core, and then a durable cluster of three processes. A flag with N selects another benchmark.',
    )
    .argument('[N]', 'size of the benchmark that a flag selects')
    .option('--quick', 'measure the core, the cluster and comparisons for a shorter time')
    .option(
      '--blocked',
      'how long each kind of request blocks the event loop of a server with N keys (100000)',
    )
    .option('--snapshots <MB>', 'for --blocked: three servers with this much data take snapshots under load')
    .option('--etcd', 'raftchart and an installed etcd side by side, with mutual TLS, in N rounds (3)')
    .option('--compare <version>', 'puts and reads of a built checkout or a commit; also with --etcd')
    .option(
      '--rows <names>',
      'what --etcd, --compare, --machines and --edit-loop measure, such as txn:64,list',
    )
    .addOption(
      new Option(
        '--load-client <name>',
        'for --etcd and --compare: the client of etcd (the default of --etcd, if installed) or of this benchmark',
      ).choices(['go', 'node']),
    )
    .option('--groups', 'N groups (1000) in three processes: idle, busy, after a kill and after a restart')
    .option('--redis <folder>', 'for --machines: a folder in which ioredis is installed')
    .option('--machines', 'typed commands from a client, also beside Redis, in N rounds (5)')
    .option(
      '--edit-loop',
      'generate, watch, test:model and verify after an edit of the spec, in N rounds (3)',
    )
    .option('--against <commit>', 'for --machines and --edit-loop: also measure this commit, in turns')
    .option('--on-disk', 'a state machine on SQLite with N MB (2000): rows, restarts, joins and pauses')
    .option('--link-mbit <N>', 'for --on-disk: the rate of the link to the third member, in Mbit/s')
    .option('--clients <counts>', 'numbers of clients for puts and reads without --rows', '1,64,256,1000')
    .option('--json', 'print one JSON object instead of text');
}

/** Throws an Error that says which flag or number is wrong. */
export function readCommandLine(words: readonly string[], command = benchCommand()) {
  command.parse(words, { from: 'user' });
  const flags = command.opts<Readonly<Record<string, boolean | string>>>();
  const { quick = false, json = false, compare = null } = flags;
  const isGiven = (name: string) => flags[new Option(`--${name}`).attributeName()] !== undefined;
  const names = (Object.keys(defaultCounts) as SingleBenchmark[]).filter(isGiven);
  const name = oneOf(names);
  const [count] = command.args;
  if (name === undefined && count !== undefined)
    throw new Error(
      `"${count}" belongs to no flag. Add one of --${Object.keys(defaultCounts).join(', --')}.`,
    );
  if (flags.against !== undefined && name !== 'machines' && name !== 'edit-loop')
    throw new Error('--against belongs to --machines and --edit-loop. Add one of them, or use --compare.');
  if (flags.snapshots !== undefined && name !== 'blocked')
    throw new Error('--snapshots belongs to --blocked. Add that flag.');
  if (flags.linkMbit !== undefined && name !== 'on-disk')
    throw new Error('--link-mbit belongs to --on-disk. Add that flag.');
  if (flags.loadClient !== undefined && name !== 'etcd' && name !== 'compare')
    throw new Error('--load-client belongs to --etcd and --compare. Add one of these flags.');
  return {
    isQuick: quick === true,
    isJson: json === true,
    /** Null for the default: the core, and then a durable cluster of three processes. */
    single: name === undefined ? null : { name, count: countOf(`--${name}`, count, defaultCounts[name]) },
    /** Null for the default rows of a comparison. */
    rows: typeof flags.rows === 'string' ? flags.rows.split(',') : null,
    /** A checkout or a commit of raftchart to compare with. */
    other: compare as string | null,
    loadClient: (flags.loadClient ?? null) as 'go' | 'node' | null,
    /** Null if `--blocked` measures requests. */
    snapshotMegabytes: typeof flags.snapshots === 'string' ? countOf('--snapshots', flags.snapshots) : null,
    /** Null for no limit. */
    linkMbit: typeof flags.linkMbit === 'string' ? countOf('--link-mbit', flags.linkMbit) : null,
    redis: (flags.redis ?? null) as string | null,
    against: (flags.against ?? null) as string | null,
    clientCounts: String(flags.clients)
      .split(',')
      .map((text) => countOf('--clients', text)),
  };
}

/** Only `--compare` can be combined with another benchmark. */
function oneOf(names: readonly SingleBenchmark[]): SingleBenchmark | undefined {
  const others = names.filter((name) => name !== 'compare');
  const [name] = others;
  const isAllowed = name === undefined || name === 'etcd';
  if (others.length <= 1 && (names.length === others.length || isAllowed)) return name ?? names[0];
  throw new Error(`Choose one of --${names.join(' and --')}: each is measured alone.`);
}

function countOf(flag: string, text: string | undefined, otherwise?: number): number {
  const count = text === undefined ? otherwise : Number(text);
  if (count !== undefined && Number.isSafeInteger(count) && count > 0) return count;
  throw new Error(`${flag} takes a whole number of at least 1, and not "${text}".`);
}
