/** The command line of `npm run explore`. */

import type { Command } from 'commander';
import { scriptCommand } from '../../lib/script-command.ts';
import { type Bounds, type ChangeKind, changeKinds, checkBounds } from './bounds.ts';
import { unlimited } from './engine/spending.ts';
import { type PresetName, presets } from './presets.ts';

export type Settings = ReturnType<typeof readCommandLine>;

const presetLines = Object.entries(presets).map(([name, { why }]) => `  ${name.padEnd(16)}${why}`);

export function exploreCommand(): Command {
  return scriptCommand('explore')
    .description('Checks all invariants in every run of a small cluster (bounded model checking).')
    .option('--preset <name>', 'a named set of bounds (quick); other flags override single bounds')
    .option('--servers <N>', '1 to 5')
    .option('--voters <N>', 'the number of initial voters; the other servers start without a configuration')
    .option('--term <N>', 'the highest term')
    .option('--log <N>', 'clients send commands only while the log is shorter')
    .option('--batch <N>', 'the maximum number of entries in one message')
    .option('--priorities <N,N>', 'the leadership priority of each server')
    .option('--disks <T,T/T/>', 'the initial logs, as entry terms per server')
    .option('--pieces <N>', 'the number of chunks per snapshot, 1 to 3')
    .option('--kept <N>', 'the number of log entries that compaction keeps')
    .option('--kinds <A,B>', `the kinds of membership changes: ${changeKinds.join(', ')}`)
    .option('--requests <N>', 'at most N client commands in a run')
    .option('--elections <N>', 'at most N requests to start an election; N or "unlimited"')
    .option('--timeouts <N>', 'at most N election timeouts; N or "unlimited"')
    .option('--heartbeats <N>', 'at most N leader heartbeats after the first')
    .option('--drops <N>', 'at most N explicit drops; any message may also stay undelivered')
    .option('--duplicates <N>', 'at most N duplicated messages; N or "unlimited"')
    .option('--restarts <N>', 'at most N crashes, each with a restart')
    .option('--slow-writes <N>', 'at most N writes that complete in a later step; N or "unlimited"')
    .option('--slow-applies <N>', 'at most N entries that are applied later; N or "unlimited"')
    .option('--changes <N>', 'at most N membership changes')
    .option('--compactions <N>', 'at most N snapshots')
    .option('--transfers <N>', 'at most N leadership transfers')
    .option('--reads <N>', 'at most N linearizable reads')
    .option('--retries <N>', 'at most N expired progress timers or lost connections to followers')
    .option('--new-events <N>', 'at most N events that only an edited specification has')
    .option('--random <seconds>', 'search randomly for this much CPU time instead of exhaustively')
    .option('--seed <N>', 'the seed of random runs', '1')
    .option('--max-states <N>', 'stop after this many states', '200000000')
    .option('--no-symmetry', "count states that differ only in the servers' names")
    .option('--no-forgetting', 'keep dead messages, which can never have an effect')
    .option('--trace <file>', 'the file for the counterexample (explore-trace.ndjson)')
    .option('--json', 'print one JSON object instead of text')
    .addHelpText('after', `\nPresets:\n${presetLines.join('\n')}`);
}

/** The flag for a bound: `slowWrites` becomes `slow-writes`. */
const flagOf = (name: keyof Bounds) => name.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`);

type Flags = Readonly<Partial<Record<string, string>>>;

/** Throws an Error that names the invalid flag. */
export function readCommandLine(words: readonly string[], command = exploreCommand()) {
  command.parse(words, { from: 'user' });
  const flags = command.opts<Flags>();
  const { symmetry, forgetting, json } = command.opts<Readonly<Partial<Record<string, boolean>>>>();
  const preset = presetNamed(flags.preset ?? 'quick');
  const base: Bounds = presets[preset].bounds;
  const bounds = changed(base, (name) => flags[name]);
  checkBounds(bounds);
  return {
    preset,
    bounds,
    maxStates: amount('max-states', flags.maxStates ?? ''),
    symmetry: symmetry ?? true,
    forgetDead: forgetting !== false && !('keepsDead' in presets[preset]),
    json: json ?? false,
    trace: flags.trace ?? null,
    random: flags.random === undefined ? null : amount('random', flags.random),
    seed: amount('seed', flags.seed ?? ''),
  };
}

/**
 * Overrides the preset's bounds with the flags. With `--servers` but no `--voters`, all servers are voters.
 */
function changed(base: Bounds, given: (name: keyof Bounds) => string | undefined): Bounds {
  const names = Object.keys(base) as (keyof Bounds)[];
  const wanted = names.map((name) => [name, bound(name, given(name)) ?? base[name]]);
  const bounds = Object.fromEntries(wanted) as unknown as Bounds;
  const isResized = given('servers') !== undefined && given('voters') === undefined;
  return isResized ? { ...bounds, voters: bounds.servers } : bounds;
}

function bound(name: keyof Bounds, text: string | undefined): Bounds[keyof Bounds] | undefined {
  if (text === undefined) return undefined;
  if (name === 'disks') return disksIn(text);
  if (name === 'priorities') return text.split(',').map((priority) => amount('priorities', priority));
  return name === 'kinds' ? kindsIn(text) : amount(flagOf(name), text);
}

function kindsIn(text: string): readonly ChangeKind[] {
  return text.split(',').map((word) => {
    const kind = changeKinds.find((known) => known === word);
    if (kind !== undefined) return kind;
    throw new Error(`No membership change is called "${word}". There are: ${changeKinds.join(', ')}.`);
  });
}

function presetNamed(name: string): PresetName {
  if (Object.hasOwn(presets, name)) return name as PresetName;
  throw new Error(`No preset is called "${name}". There are: ${Object.keys(presets).join(', ')}.`);
}

/** Parses `--disks`. In '1,1/2/', n1 has two entries of term 1, n2 has one of term 2, and n3 has none. */
function disksIn(text: string): Bounds['disks'] {
  return text
    .split('/')
    .map((log) => (log === '' ? [] : log.split(',').map((term) => amount('disks', term))));
}

function amount(flag: string, text: string): number {
  if (text === 'unlimited') return unlimited;
  const number = Number(text);
  if (text !== '' && Number.isSafeInteger(number) && number >= 0) return number;
  throw new Error(`--${flag} takes a whole number or "unlimited", not "${text}".`);
}
