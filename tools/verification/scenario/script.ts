/** Parses scenario commands. README.md in this folder lists them. */

import { delays } from '../../../generated/delays.ts';
import { chartEvents } from '../../../generated/event-fields.ts';
import { visibleText } from '../../../runtime/base/visible-text.ts';
import type { MemberChange, ServerEvent } from '../../../spec/events.ts';
import type { NodeId } from '../../../spec/vocabulary.ts';
import { type Expectation, readExpectations } from './expectations.ts';
import { readEvent } from './read-event.ts';
import type { Limits } from './scenario-disk.ts';

/** The command cannot be carried out in the current state of the cluster. It has changed nothing. */
export class ImpossibleCommand extends Error {
  override readonly name = 'ImpossibleCommand';
}

/** Messages on a link: '*' for any server; `type` null for any type. */
export interface Selection {
  readonly from: string;
  readonly to: string;
  readonly type: string | null;
  /** Selects the nth oldest matching message, from 1. */
  readonly position?: number;
}

/** The invariants are checked for all pairs of servers after each step, so a large cluster would hang. */
export const MAX_SERVERS = 25;
const MAX_COMMAND_CHARACTERS = 65_536;

export const usualLimits: Limits = {
  maxBatchEntries: 100,
  maxEntries: 1000,
  keptEntries: 0,
  pieceBytes: 1000,
  preferred: 0,
  leaseMs: 0,
};

export type Command =
  | { readonly verb: 'cluster'; readonly servers: readonly string[]; readonly limits: Limits }
  | { readonly verb: 'timeout'; readonly server: string; readonly timer: string }
  | { readonly verb: SelectingVerb; readonly selection: Selection }
  | { readonly verb: LinkVerb; readonly from: string; readonly to: string }
  | { readonly verb: 'partition'; readonly sides: readonly (readonly string[])[] }
  | { readonly verb: 'saved'; readonly servers: readonly string[] }
  | { readonly verb: 'propose'; readonly server: string; readonly commands: readonly string[] }
  | { readonly verb: 'crash'; readonly server: string; readonly losingUnsynced: boolean }
  | { readonly verb: OneServerVerb; readonly server: string }
  | {
      readonly verb: 'read';
      readonly server: string;
      /** Only the inspector's client uses it: Raft does not know what a read is for. */
      readonly key: string | null;
      readonly atMs: number | null;
    }
  | { readonly verb: 'snapshotted'; readonly server: string; readonly failing: boolean }
  | { readonly verb: 'reconfigure'; readonly server: string; readonly changes: readonly MemberChange[] }
  | {
      readonly verb: 'given';
      readonly server: string;
      readonly term: number;
      readonly terms: readonly number[];
    }
  | { readonly verb: 'unreachable'; readonly server: string; readonly peer: string }
  | { readonly verb: 'event'; readonly server: string; readonly event: ServerEvent }
  | { readonly verb: 'transfer'; readonly server: string; readonly target: string | null }
  | { readonly verb: 'heal' | 'settle' }
  | { readonly verb: 'expect'; readonly server: string; readonly expectations: readonly Expectation[] };

type SelectingVerb = 'deliver' | 'drop' | 'duplicate' | 'hold' | 'release';
type LinkVerb = 'cut' | 'mend';
type OneServerVerb =
  | ('pause' | 'resume' | 'restart' | 'lag' | 'applied')
  | ('elect' | 'heartbeat' | 'add' | 'snapshot');

/** An error in a scenario, with its location: `file:line: …`. */
export class ScenarioError extends Error {
  override readonly name = 'ScenarioError';

  constructor(location: string, problem: string, options?: ErrorOptions) {
    super(`${visibleText(location)}: ${problem}`, options);
  }
}

/**
 * Throws ScenarioError on a syntax error. `otherVerbs` are also valid on this line, and are listed in the
 * message.
 */
export function parseCommand(text: string, location: string, otherVerbs: readonly string[] = []): Command {
  if (text.length > MAX_COMMAND_CHARACTERS)
    throw new ScenarioError(
      // A command that a user has typed is its own location.
      location === text ? `${text.slice(0, 40)}…` : location,
      `This command has ${text.length} characters, and the limit is ${MAX_COMMAND_CHARACTERS}. Shorten it.`,
    );
  const words = text.match(/"(?:[^"\\]|\\.)*"|\S+/g) ?? [];
  const [verb = '', ...rest] = words;
  const read = readers[verb];
  if (read === undefined) {
    throw new ScenarioError(
      location,
      `No command is called "${visibleText(verb)}". There are: ${[...Object.keys(readers), ...otherVerbs].join(', ')}.`,
    );
  }
  const command = read(rest);
  if (typeof command === 'string') throw new ScenarioError(location, `Usage: ${command}`);
  return command;
}

/** Returns the command, or a usage string on a syntax error. */
type Reader = (words: readonly string[]) => Command | string;

const timers = Object.keys(delays.server);
const followerTimers = Object.keys(delays.followerProgress);
const isName = (word: string | undefined): word is string => word !== undefined && /^\w+$/.test(word);
const areNames = (words: readonly string[]) => words.length > 0 && words.every(isName);

const readers: Readonly<Record<string, Reader>> = {
  cluster: (words) => {
    const index = words.findIndex((word) => word in limitNames);
    const servers = index === -1 ? words : words.slice(0, index);
    const limits = readLimits(words.slice(servers.length));
    if (!areNames(servers) || limits === null)
      return 'cluster n1 n2 n3 [batching 1] [compacting 5] [keeping 1] [pieces 10]';
    if (servers.length > MAX_SERVERS) return `cluster n1 n2 n3, with at most ${MAX_SERVERS} servers`;
    return { verb: 'cluster', servers, limits };
  },
  timeout: ([server, timer = '', ...more]) => {
    const usage = `timeout n1 ${[...timers, ...followerTimers.map((name) => `${name}/n2`)].join('|')}`;
    const [name = '', ...follower] = timer.split('/');
    const isTimer =
      follower.length === 0
        ? timers.includes(name)
        : followerTimers.includes(name) && isName(follower.join('/'));
    return isName(server) && isTimer && more.length === 0 ? { verb: 'timeout', server, timer } : usage;
  },
  deliver: (words) => selecting('deliver', words),
  drop: (words) => selecting('drop', words),
  duplicate: (words) => selecting('duplicate', words),
  hold: (words) => selecting('hold', words),
  release: (words) => selecting('release', words),
  cut: (words) => oneLink('cut', words),
  mend: (words) => oneLink('mend', words),
  partition: (words) => {
    const sides = words
      .join(' ')
      .split('|')
      .map((side) => side.trim().split(/\s+/));
    return sides.length > 1 && sides.every(areNames)
      ? { verb: 'partition', sides }
      : 'partition n1 n2 | n3 n4 n5';
  },
  heal: (words) => (words.length === 0 ? { verb: 'heal' } : 'heal'),
  settle: (words) => (words.length === 0 ? { verb: 'settle' } : 'settle'),
  saved: (words) => (areNames(words) ? { verb: 'saved', servers: words } : 'saved n1 n2'),
  propose: ([server, ...commands]) => {
    const read = commands.map(readQuoted);
    if (!isName(server) || commands.length === 0 || !areStrings(read)) return 'propose n1 "x" "y"';
    return { verb: 'propose', server, commands: read };
  },
  crash: ([server, ...how]) => {
    const losing = how.join(' ');
    if (!isName(server) || (losing !== '' && losing !== 'losing unsynced'))
      return 'crash n1 [losing unsynced]';
    return { verb: 'crash', server, losingUnsynced: losing !== '' };
  },
  pause: (words) => oneServer('pause', words),
  resume: (words) => oneServer('resume', words),
  restart: (words) => oneServer('restart', words),
  elect: (words) => oneServer('elect', words),
  heartbeat: (words) => oneServer('heartbeat', words),
  read: ([server, ...words]) => {
    const atMs = /^at (\d+)$/.exec(words.slice(-2).join(' '))?.[1];
    const [word, ...more] = atMs === undefined ? words : words.slice(0, -2);
    const key = word?.startsWith('"') ? readQuoted(word) : word;
    if (!isName(server) || key === null || key === '' || more.length > 0) return 'read n1 [key] [at 90]';
    return { verb: 'read', server, key: key ?? null, atMs: atMs === undefined ? null : Number(atMs) };
  },
  add: (words) => oneServer('add', words),
  lag: (words) => oneServer('lag', words),
  applied: (words) => oneServer('applied', words),
  given: ([server, ...words]) => {
    const [, term, terms = ''] = /^term (\d+) log ([\d ]*)$/.exec(words.join(' ')) ?? [];
    if (!isName(server) || term === undefined) return 'given n1 term 3 log 1 1 3';
    return { verb: 'given', server, term: Number(term), terms: terms.split(' ').map(Number) };
  },
  snapshot: (words) => oneServer('snapshot', words),
  snapshotted: ([server, ...how]) => {
    const failing = how.join(' ');
    if (!isName(server) || (failing !== '' && failing !== 'failing')) return 'snapshotted n1 [failing]';
    return { verb: 'snapshotted', server, failing: failing !== '' };
  },
  reconfigure: ([server, ...words]) => {
    const changes = readChanges(words);
    if (!isName(server) || changes === null)
      return 'reconfigure n1 addLearner n4, addVoter n5, addFutureVoter n6, promote n4, remove n2, update n3';
    return { verb: 'reconfigure', server, changes };
  },
  unreachable: ([server, peer, ...more]) =>
    isName(server) && isName(peer) && more.length === 0
      ? { verb: 'unreachable', server, peer }
      : 'unreachable n1 n2',
  event: ([server, type = '', ...fields]) => {
    const types: readonly string[] = chartEvents.server;
    if (!isName(server) || !types.includes(type)) return `event n1 ${types.join('|')} [{"field": 1}]`;
    const event = readEvent(type, fields.join(' ') || '{}');
    return typeof event === 'string' ? `event ${server} ${type} ${event}` : { verb: 'event', server, event };
  },
  transfer: ([server, target = null, ...more]) => {
    if (!isName(server) || (target !== null && !isName(target)) || more.length > 0) return 'transfer n1 [n2]';
    return { verb: 'transfer', server, target };
  },
  expect: ([server, ...words]) => {
    const expectations = readExpectations(words);
    const usage =
      'expect n1 leader term 2 vote n1 commit 3 applied 3 log 1@1,2@2 disk 1@1 next n2 3 match n2 2';
    return isName(server) && expectations !== null ? { verb: 'expect', server, expectations } : usage;
  },
};

const areStrings = (words: readonly (string | null)[]): words is readonly string[] => !words.includes(null);

/** Returns null unless the word is a JSON string. */
function readQuoted(word: string): string | null {
  try {
    return word.startsWith('"') ? (JSON.parse(word) as string) : null;
  } catch {
    return null;
  }
}

const limitNames: Readonly<Record<string, keyof Limits>> = {
  batching: 'maxBatchEntries',
  compacting: 'maxEntries',
  keeping: 'keptEntries',
  pieces: 'pieceBytes',
  preferring: 'preferred',
  leasing: 'leaseMs',
};

/** Returns null unless the words are name-number pairs. */
function readLimits(words: readonly string[]): Limits | null {
  const limits: Record<keyof Limits, number> = { ...usualLimits };
  for (let index = 0; index < words.length; index += 2) {
    const name = limitNames[words[index] as string];
    const number = Number(words[index + 1]);
    if (name === undefined || !(number >= 0)) return null;
    limits[name] = number;
  }
  return limits;
}

const changeKinds: readonly string[] = [
  'addLearner',
  'addFutureVoter',
  'addVoter',
  'promote',
  'remove',
  'update',
];

/** Returns null unless the words are comma-separated pairs of a change kind and a server id. */
function readChanges(words: readonly string[]): readonly MemberChange[] | null {
  const pairs = words
    .join(' ')
    .split(', ')
    .map((pair) => pair.split(' '));
  const areChanges = pairs.every(
    ([kind = '', id, ...more]) => changeKinds.includes(kind) && isName(id) && more.length === 0,
  );
  if (!areChanges) return null;
  return pairs.map(([kind, id]) => ({ kind: kind as MemberChange['kind'], id: id as NodeId, address: '' }));
}

function oneServer(verb: OneServerVerb, [server, ...more]: readonly string[]): Command | string {
  return isName(server) && more.length === 0 ? { verb, server } : `${verb} n1`;
}

function selecting(verb: SelectingVerb, words: readonly string[]): Command | string {
  const [link = '', type, index, ...more] = words;
  const ends = /^(\w+|\*)->(\w+|\*)$/.exec(link);
  const isPosition = index === undefined || (/^[1-9]\d*$/.test(index) && !link.includes('*'));
  if (ends === null || !isPosition || more.length > 0)
    return `${verb} n1->n2 [AppendEntriesRequest [2]]; * stands for any server`;
  const [, from, to] = ends as unknown as [string, string, string];
  const selection = { from, to, type: type ?? null };
  return { verb, selection: index === undefined ? selection : { ...selection, position: Number(index) } };
}

function oneLink(verb: LinkVerb, [link = '', ...more]: readonly string[]): Command | string {
  const ends = /^(\w+)->(\w+)$/.exec(link);
  if (ends === null || more.length > 0) return `${verb} n1->n2`;
  return { verb, from: ends[1] as string, to: ends[2] as string };
}
