/** Formats the values that a guard has read, in two columns: those of the event, and those of the server. */

import { spacedName } from '../protocol/role-outline.ts';
import type { Read } from './recorded-reads.ts';

export interface TwoSides {
  /** 'term 4'; '' if the guard reads nothing of the event. */
  readonly event: string;
  /** 'currentTerm 4'; '' if the guard reads nothing of the server. */
  readonly server: string;
}

/** `guard` is the guard's name. A value that this name already mentions is shown without a label. */
export function twoSides(reads: readonly Read[], guard = ''): TwoSides {
  const said = reads.filter(({ path }) => path.startsWith('event.'));
  const own = reads.filter(({ path }) => !path.startsWith('event.') && path !== '…');
  return {
    event: sideText(valuesIn(said), guard),
    server: sideText(withShareOfVoters(valuesIn(withoutLogStart(own))), guard),
  };
}

function valuesIn(reads: readonly Read[]): readonly Value[] {
  // The length of a list is redundant if its items were read.
  const isCounted = ({ path }: Read) =>
    path.endsWith('.length') && reads.some((other) => other.path.startsWith(`${path.slice(0, -7)}[`));
  const values = reads.flatMap((read) => (isCounted(read) ? [] : (valueIn(read) ?? [])));
  // If several log indexes with the same name were read, only the last one is shown.
  const isPassed = ({ name, of }: Value, position: number) =>
    of === '' &&
    name.endsWith('Index') &&
    values.some((other, later) => later > position && other.name === name);
  const read = values.filter((value, position) => value.isRead && !isPassed(value, position));
  return ofFollowers(read.length === 0 ? values.slice(0, 1) : read);
}

/**
 * Merges 'matchIndex of n2 4' and 'matchIndex of n3 2' into 'matchIndex n2 4, n3 2', which also lists the
 * voters.
 */
function ofFollowers(values: readonly Value[]): readonly Value[] {
  const isGrouped = ({ name, of }: Value) =>
    of !== '' && values.some((other) => other.name === name && other.of !== '' && other.of !== of);
  const hasGroup = values.some(isGrouped);
  return values.flatMap((value, position) => {
    if (hasGroup && value.name === 'voters') return [];
    if (!isGrouped(value)) return [value];
    const group = values.filter(({ name, of }) => name === value.name && of !== '');
    if (group[0] !== values[position]) return [];
    return [{ ...value, of: '', text: group.map(({ of, text }) => `${of} ${text}`).join(', ') }];
  });
}

function sideText(values: readonly Value[], guard: string): string {
  const filled = values.filter(({ text }) => text !== 'none');
  const shown = positionsIn(filled.length === 0 ? values.slice(0, 1) : filled);
  return shown
    .map(({ name, text, of }) => {
      const isTruth = text === 'yes' || text === 'no';
      // A value such as 'n2' is clear without a label, but a number, a time or a boolean is not.
      const isClear = !isTruth && !/^([\d,.]+( m?s)?|none)$/.test(text);
      const [kind = ''] = isTruth ? [name] : spacedName(name).split(' ').slice(-1);
      if (name === '' || (values.length === 1 && (isClear || names(guard, kind)))) return text;
      return `${spacedName(name)}${of === '' ? '' : ` of ${of}`}${isTruth ? ':' : ''} ${text}`;
    })
    .join('; ');
}

/** True if the guard's name mentions the value: 'voteIsGranted' mentions 'voteGranted'. */
function names(guard: string, name: string): boolean {
  const words = spacedName(guard).split(' ');
  return spacedName(name)
    .split(' ')
    .every((word) => words.includes(word));
}

/** Merges the granted votes and the list of voters into one value: 'n1, n2: 2 of 3'. */
function withShareOfVoters(values: readonly Value[]): readonly Value[] {
  const voters = values.find(({ name }) => name === 'voters');
  const granted = values.find(({ name }) => name === 'votesGranted');
  if (voters === undefined || granted === undefined) return values;
  const ids = granted.text === 'none' ? [] : granted.text.split(', ').sort();
  const share = `${ids.length} of ${voters.text.split(', ').length}`;
  return [textOnly(ids.length === 0 ? share : `${ids.join(', ')}: ${share}`)];
}

/** An index and a term that belong together are one value: '5 in term 3'. */
function positionsIn(values: readonly Value[]): readonly Value[] {
  return values.flatMap((value) => {
    const [, start = null] = /^(.*)Index$/.exec(value.name) ?? [];
    const [, before = null] = /^(.*)Term$/.exec(value.name) ?? [];
    const term = start === null ? undefined : values.find(({ name }) => name === `${start}Term`);
    if (term !== undefined) return [textOnly(positionText(value, term.text))];
    const isJoined = before !== null && values.some(({ name }) => name === `${before}Index`);
    return isJoined ? [] : [value];
  });
}

const textOnly = (text: string): Value => ({ name: '', text, of: '', isRead: true });

function positionText({ name, text }: Value, term: string): string {
  if (text !== '0') return `${text} in term ${term}`;
  return name.startsWith('prev') ? 'the start of the log' : 'an empty log';
}

/**
 * Omits the reads of `logStart` where they add nothing: it matters only if the log has no entries after it.
 */
function withoutLogStart(reads: readonly Read[]): readonly Read[] {
  const hasEntry = reads.some(({ path }) => path.startsWith('state.log['));
  const isEmpty = reads.some(({ path, value }) => path === 'state.log' && value === '[]');
  const hasEntries = reads.some(({ path, value }) => path === 'state.log.length' && value !== '0');
  if (hasEntries && !hasEntry)
    return reads.filter(({ path, value }) => !(path.includes('.logStart.') && value === '0'));
  if (hasEntry) return reads.filter(({ path }) => !/\.logStart\.|\.log\.length$/.test(path));
  return isEmpty ? reads.filter(({ path }) => path !== 'state.log') : reads;
}

interface Value {
  /** The field name: 'commitIndex'. '' if the text needs no label. */
  readonly name: string;
  readonly text: string;
  /** The follower that it belongs to; '' for other values. */
  readonly of: string;
  /**
   * False if the guard only checked that the value exists. Such a value is shown only if there is no other.
   */
  readonly isRead: boolean;
}

const words: Readonly<Record<string, string>> = {
  null: 'none',
  nothing: 'none',
  '[]': 'none',
  '{}': 'none',
  "''": 'none',
  true: 'yes',
  false: 'no',
};

const leaseWishes: Readonly<Record<string, string>> = {
  yes: 'been asked for a lease',
  no: 'not been asked for a lease',
  unknown: 'perhaps been asked for a lease',
};

/** Null for values that add nothing, because the server and its members are already on screen. */
function valueIn({ path, value }: Read): Value | null {
  const [, index, entryField] = /\.log\[index (\d+)\]\.(\w+)$/.exec(path) ?? [];
  if (index !== undefined) return named('', entryField === 'term' ? `${index} in term ${value}` : value);
  const [, of = '', field = ''] = /\.get\((.+?)\)\.(\w+)$/.exec(path) ?? [];
  const lookup = lookupIn(path, value);
  if (lookup !== null) return lookup;
  const [last = path, parent = ''] = path.split('.').reverse();
  const name = field === '' ? last : field;
  const items = /^(\d+) items?$/.exec(value)?.[1];
  if (name === 'length' || name === 'size') return named('', countText(parent, Number(value)));
  if (items !== undefined) return named('', countText(name, Number(items)));
  if (value.startsWith('{ ')) return barIn(value) ?? { ...named(name, 'yes'), of, isRead: false };
  const list = /^(\w+)\[(?:index )?\d+\]$/.exec(parent)?.[1];
  if (list !== undefined) return itemValue(list, name, value);
  if (name === 'id') return null;
  if (parent === 'logStart') return named(`logStart${name === 'index' ? 'Index' : 'Term'}`, value);
  return { ...measured(name, value), of };
}

/** A guard reads only whether a server is barred from campaigning, but people want to know why. */
function barIn(value: string): Value | null {
  const [, reason, peers] = /^\{ reason: (\w+), peers: \[([^\]]*)/.exec(value) ?? [];
  return reason === undefined ? null : named('', `${spacedName(reason)}${peers ? `: ${peers}` : ''}`);
}

/** A read of one key of a Map. The fields of a follower are named by `valueIn`. */
function lookupIn(path: string, value: string): Value | null {
  const [, map = '', method, key = ''] = /(\w+)\.(has|get)\(([^)]+)\)$/.exec(path) ?? [];
  if (method === undefined) return null;
  const no = value === 'true' ? '' : 'no ';
  if (map === 'followers') return method === 'has' ? named('', `${no}follower ${key}`) : null;
  if (method === 'has') return named('', `${no}${key} in ${spacedName(map)}`);
  return { ...measured(map, value), of: key };
}

const named = (name: string, text: string): Value => ({ name, text, of: '', isRead: true });

/** Labels a field of a list item with the item's name: 'configuration index 6'. */
function itemValue(list: string, name: string, value: string): Value | null {
  if (list === 'addresses') return null;
  if (name === 'id') return named('', value);
  if (name === 'kind') return named('', spacedName(value));
  return name === 'index' || name === 'term'
    ? named(`${singular(list)}${name[0]?.toUpperCase()}${name.slice(1)}`, numberText(value))
    : measured(name, value);
}

/** The unit is the last word of a name: 'uptimeMs', but not 'lostTerms'. */
const UNIT = /^(max)?\w*?(Bytes|Entries|Messages|Ms|\b(?:bytes|entries|messages|ms))$/;

/** 'maxInFlightBytes 1000000' becomes 'limit 1 MB'. */
function measured(name: string, value: string): Value {
  if (name === 'leaseWish') return named('', leaseWishes[value] ?? value);
  const [, limit = '', unit = ''] = UNIT.exec(name) ?? [];
  if (/^\d+(\.\d+)?$/.test(value) && unit !== '')
    return named(
      limit === '' ? name.slice(0, -unit.length) : 'limit',
      amount(Number(value), unit.toLowerCase()),
    );
  const item = /^(\w+)\[\d+\]$/.exec(name)?.[1];
  const text = words[value] ?? numberText(value.replace(/^[[{](.*)[\]}]$/, '$1'));
  return named(item === undefined ? name : singular(item), text.replace(/^1 bytes$/, '1 byte'));
}

function amount(count: number, unit: string): string {
  if (unit === 'bytes' && count >= 10_000)
    return count >= 1_000_000 ? `${rounded(count / 1_000_000)} MB` : `${rounded(count / 1000)} kB`;
  if (unit === 'ms')
    return count >= 10_000 ? `${rounded(count / 1000)} s` : `${Math.round(count).toLocaleString('en')} ms`;
  return `${count.toLocaleString('en')} ${count === 1 ? singular(unit) : unit}`;
}

const rounded = (count: number) => Math.round(count * 10) / 10;

const numberText = (value: string) => (/^\d{4,}$/.test(value) ? Number(value).toLocaleString('en') : value);

const countedNames: Readonly<Record<string, string>> = { log: 'log entries', inFlight: 'messages in flight' };

/** '3 commands', '1 pending read'. */
function countText(name: string, count: number): string {
  if (count === 0) return 'none';
  const plural = countedNames[name] ?? name.replace(/[A-Z]/g, (letter) => ` ${letter.toLowerCase()}`);
  if (count !== 1) return `${count.toLocaleString('en')} ${plural}`;
  return `1 ${name === 'inFlight' ? 'message in flight' : singular(plural)}`;
}

const singular = (plural: string) => plural.replace(/ies$/, 'y').replace(/(ss)es$|s$/, '$1');
