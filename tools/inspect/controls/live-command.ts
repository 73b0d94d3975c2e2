/** Parses the commands for a live cluster, which are a subset of the scenario language. */

export type LiveCommand =
  | { readonly verb: ServerVerb; readonly server: string }
  | { readonly verb: 'transfer'; readonly server: string; readonly target: string | null }
  | { readonly verb: 'propose'; readonly server: string; readonly key: string; readonly value: string }
  | { readonly verb: 'read'; readonly server: string; readonly key: string }
  | { readonly verb: 'cut' | 'mend'; readonly from: string; readonly to: string }
  | { readonly verb: 'partition'; readonly sides: readonly (readonly string[])[] }
  | { readonly verb: 'heal' };

const serverVerbs = ['crash', 'restart', 'pause', 'resume', 'elect', 'heartbeat', 'snapshot'] as const;
type ServerVerb = (typeof serverVerbs)[number];

/** The key that `read` uses if none is given. */
const DEFAULT_KEY = 'x';

const usages: Readonly<Record<string, string>> = {
  ...Object.fromEntries(serverVerbs.map((verb) => [verb, `${verb} n1`])),
  transfer: 'transfer n1 [n2]',
  propose: 'propose n1 "key=value"',
  read: 'read n1 [key]',
  cut: 'cut n1->n2',
  mend: 'mend n1->n2',
  partition: 'partition n1 n2 | n3',
  heal: 'heal',
};

const UNSUPPORTED_COMMAND = 'Not possible on a live cluster';
const CANNOT_LOSE_UNSYNCED =
  'Cannot lose unsynced writes: the operating system keeps the writes of a killed process, and only a power ' +
  'failure loses them. Use a simulation, or `npm run torture`, which simulates such disks.';

/** Throws an Error with the correct usage, or with the reason why the command is not possible. */
export function parseLiveCommand(text: string): LiveCommand {
  const [verb = '', ...words] = text.trim().match(/"(?:[^"\\]|\\.)*"|\S+/g) ?? [];
  const usage = usages[verb];
  if (usage === undefined)
    throw new Error(`${UNSUPPORTED_COMMAND}: ${verb}. Possible commands: ${Object.keys(usages).join(', ')}.`);
  if (verb === 'crash' && words.length > 1) throw new Error(CANNOT_LOSE_UNSYNCED);
  const command = commandOf(verb, words);
  if (command === null) throw new Error(`Cannot parse the command. Usage: ${usage}`);
  return command;
}

function commandOf(verb: string, words: readonly string[]): LiveCommand | null {
  const [server, word, ...more] = words;
  if (verb === 'heal') return server === undefined ? { verb } : null;
  if (verb === 'partition') return partitionOf(words);
  if (server === undefined || more.length > 0) return null;
  if (verb === 'transfer') return { verb, server, target: word ?? null };
  if (verb === 'read') return readOf(server, unquoted(word ?? DEFAULT_KEY));
  if (verb === 'propose') return word === undefined ? null : putOf(server, unquoted(word));
  if (word !== undefined) return null;
  return verb === 'cut' || verb === 'mend' ? linkIn(verb, server) : { verb: verb as ServerVerb, server };
}

function linkIn(verb: 'cut' | 'mend', link: string): LiveCommand | null {
  const [, from, to] = /^(\S+)->(\S+)$/.exec(link) ?? [];
  return from === undefined || to === undefined ? null : { verb, from, to };
}

function partitionOf(words: readonly string[]): LiveCommand | null {
  const sides = words
    .join(' ')
    .split('|')
    .map((side) => side.split(' ').filter((name) => name !== ''));
  return sides.length > 1 && sides.every((side) => side.length > 0) ? { verb: 'partition', sides } : null;
}

const readOf = (server: string, key: string | null): LiveCommand | null =>
  key === null ? null : { verb: 'read', server, key };

/** The key ends at the first `=`. Throws without one: the user of the client's field has typed no command. */
function putOf(server: string, pair: string | null): LiveCommand | null {
  if (pair === null) return null;
  const [, key, value = ''] = /^([^=]*)=(.*)$/s.exec(pair) ?? [];
  if (key === undefined) throw new Error('Cannot put: there is no "=". Type key=value, such as x=1.');
  return { verb: 'propose', server, key, value };
}

/** Null if the word begins with a quotation mark, but is not a JSON string. */
function unquoted(word: string): string | null {
  try {
    return word.startsWith('"') ? (JSON.parse(word) as string) : word;
  } catch {
    return null;
  }
}
