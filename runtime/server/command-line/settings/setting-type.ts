/** Setting types. Each parses a string or explains why it is invalid. */

import { createHash } from 'node:crypto';
import type { TlsVersion } from '../../../node/tls/tls-options.ts';
import type { Endpoint } from '../../../node/transport/endpoint.ts';
import { MAX_PRIORITY } from '../../../raft/option-ranges.ts';
import { DEFAULT_TOKEN_EXPIRY, type TokenExpiry } from '../../api/etcd/auth/tokens.ts';
import { CommandLineError } from '../command-errors.ts';
import { ciphersOf } from './cipher-suites.ts';
import { type ClusterList, clusterListOf, nameOf, peerUrlOf, urlOfText } from './cluster-list.ts';
import { msOfDuration } from './go-duration.ts';
import { InvalidValueError } from './setting-value.ts';

export interface SettingType<Value = unknown> {
  /** The value's name in --help. */
  readonly placeholder: string;
  /** The value implied by the flag alone; absent if a value is required. */
  readonly bare?: string;
  /** Throws InvalidValueError. */
  readonly read: (text: string) => Value;
}

/**
 * Throws CommandLineError. `source` is the flag, environment variable or config file key that supplied the
 * value.
 */
export function readSetting<Value>(
  { read }: Pick<SettingType<Value>, 'read'>,
  text: string,
  source: string,
): Value {
  try {
    return read(text);
  } catch (thrown) {
    if (!(thrown instanceof InvalidValueError)) throw thrown;
    throw new CommandLineError(`Cannot use ${source}: ${thrown.message}.`);
  }
}

/** Any string. */
export const text = (placeholder: string): SettingType<string> => ({ placeholder, read: (given) => given });

export const path = (what: 'directory' | 'file'): SettingType<string> => ({
  placeholder: 'path',
  read(given) {
    if (given !== '') return given;
    throw new InvalidValueError(`it is empty. Name a ${what}`);
  },
});

/** In etcd, an empty path means that there is no file. */
export const optionalPath: SettingType<string | undefined> = {
  placeholder: 'path',
  read: (given) => given || undefined,
};

export const name = (placeholder: string): SettingType<string> => ({ placeholder, read: nameOf });

/** The longest token that the headers of the data files hold. */
const MAX_TOKEN_BYTES = 64;

/** Any string, as in etcd. One that is empty or too long to be a cluster id is replaced by its digest. */
export const clusterToken: SettingType<string> = {
  placeholder: 'token',
  read: (given) =>
    given !== '' && Buffer.byteLength(given) <= MAX_TOKEN_BYTES
      ? given
      : createHash('sha256').update(given).digest('hex'),
};

export const wholeNumber = (placeholder: string, min: number, max: number): SettingType<number> => ({
  placeholder,
  read(given) {
    if (/^\d{1,15}$/.test(given) && Number(given) >= min && Number(given) <= max) return Number(given);
    throw new InvalidValueError(`"${given}" is not a whole number from ${min} to ${max}`);
  },
});

/** One of etcd's unsigned 64-bit numbers. 0 selects the default, and a value above `max` means `max`. */
export const limit = (placeholder: string, initial: number, max = Number.MAX_SAFE_INTEGER) => ({
  initial: `${initial}`,
  type: {
    placeholder,
    read(given: string): number {
      if (/^\d{1,20}$/.test(given)) return Math.min(Number(given) || initial, max);
      throw new InvalidValueError(`"${given}" is not a whole number`);
    },
  },
});

/** `others` maps etcd's values to their raftchart equivalents. */
export const oneOf = (
  placeholder: string,
  values: readonly string[],
  others: Readonly<Record<string, string>> = {},
): SettingType<string> => ({
  placeholder,
  read(given) {
    const value = Object.hasOwn(others, given) ? others[given] : given;
    if (value !== undefined && values.includes(value)) return value;
    throw new InvalidValueError(`"${given}" is not one of ${values.join(', ')}`);
  },
});

/** Accepts yes and no, and Go's spellings of true and false. */
export const yesOrNo: SettingType<boolean> = {
  placeholder: 'yes|no',
  bare: 'yes',
  read(given) {
    if (/^(yes|true|t|1)$/i.test(given)) return true;
    if (/^(no|false|f|0)$/i.test(given)) return false;
    throw new InvalidValueError(`"${given}" is not one of yes, no`);
  },
};

/** The longest delay of a Node timer. */
const MAX_TIMER_MS = 2 ** 31 - 1;

/** Returns milliseconds. A bare number is nanoseconds, as Go serializes durations. 0 means never. */
export const duration: SettingType<number> = {
  placeholder: 'duration',
  read(given) {
    const ms = msOfDuration(given) ?? (/^\d{1,18}$/.test(given) ? Number(given) / 1e6 : undefined);
    if (ms !== undefined) return Math.min(Math.ceil(ms) || MAX_TIMER_MS, MAX_TIMER_MS);
    throw new InvalidValueError(`"${given}" is not a duration like 30s, 5m or 2h`);
  },
};

/** Like {@link duration}, but 0 selects the default. */
export const interval = (initial: string) => ({
  initial,
  type: { ...duration, read: (given: string) => duration.read(/^0+[a-z]*$/.test(given) ? initial : given) },
});

/** A list, separated by commas. */
function listOf<Value>(
  { placeholder, read }: SettingType<Value>,
  isItem = (_part: string) => true,
): SettingType<readonly Value[]> {
  const partsOf = (given: string) => given.split(',').map((part) => part.trim());
  return { placeholder, read: (given) => partsOf(given).filter(isItem).map(read) };
}

export const url: SettingType<Endpoint> = { placeholder: 'urls', read: urlOfText };
export const urls = listOf(url);
export const optionalUrls = listOf(url, (part) => part !== '');

export const peerUrls = listOf({ placeholder: 'urls', read: peerUrlOf });

/** A list of names. Undefined if it is empty, which allows all. */
export const allowedNames: SettingType<readonly string[] | undefined> = {
  placeholder: 'names',
  read(given) {
    const names = listOf(text('name'), (part) => part !== '').read(given);
    return names.length === 0 ? undefined : names;
  },
};

export const tlsVersion: SettingType<TlsVersion | undefined> = {
  placeholder: 'version',
  read(given) {
    if (given === '') return undefined;
    if (/^TLS1\.[23]$/i.test(given)) return given.endsWith('2') ? 'TLSv1.2' : 'TLSv1.3';
    throw new InvalidValueError(`"${given}" is not one of TLS1.2, TLS1.3`);
  },
};

export const cipherSuites: SettingType<string | undefined> = { placeholder: 'suites', read: ciphersOf };

const origin: SettingType<string> = {
  placeholder: 'origins',
  read(given) {
    if (given === '*') return given;
    if (/^https?:/.test(given) && URL.canParse(given) && new URL(given).origin === given) return given;
    throw new InvalidValueError(`"${given}" is neither * nor an origin like http://host:port`);
  },
};
export const origins = listOf(origin, (part) => part !== '');

/** The default of etcd. */
const DEFAULT_QUOTA_BYTES = 2 * 1024 ** 3;

/** Parses the space quota. Null means that the store is limited only by memory. */
export const quota: SettingType<number | null> = {
  placeholder: 'bytes',
  read(given) {
    if (/^-?\d{1,19}$/.test(given)) return Number(given) < 0 ? null : Number(given) || DEFAULT_QUOTA_BYTES;
    throw new InvalidValueError(`"${given}" is not a whole number of bytes`);
  },
};

/**
 * The token lifetime; undefined to use --auth-token-ttl. With `jwt`, only `ttl` has an effect, because the
 * cluster generates its own key.
 */
export const authToken: SettingType<TokenExpiry | undefined> = {
  placeholder: 'simple|jwt,…',
  read(given) {
    const [kind, ...options] = given.split(',').map((part) => part.trim());
    if (kind === 'simple' || given === '') return undefined;
    if (kind !== 'jwt') throw new InvalidValueError(`"${kind}" is neither simple nor jwt`);
    const ttl = options.find((option) => option.startsWith('ttl='))?.slice(4);
    const lifeMs = ttl === undefined ? DEFAULT_TOKEN_EXPIRY.lifeMs : msOfDuration(ttl);
    if (lifeMs === undefined) throw new InvalidValueError(`"${ttl}" is not a duration like 5m`);
    return { lifeMs, isRenewedByUse: false };
  },
};

export const clusterList: SettingType<ClusterList> = { placeholder: 'name=url,…', read: clusterListOf };

/** Such as n1=2,n3=1. */
export const priorityList: SettingType<Readonly<Record<string, number>>> = {
  placeholder: 'name=number,…',
  read(given) {
    const priorities = new Map<string, number>();
    for (const part of given.split(',')) {
      const [, written = '', number = ''] = /^([^=]*)=(\d{1,7})$/.exec(part.trim()) ?? [];
      if (number === '' || Number(number) > MAX_PRIORITY)
        throw new InvalidValueError(
          `"${part}" is not of the form name=number, with a whole number from 0 to ${MAX_PRIORITY}`,
        );
      const name = nameOf(written);
      if (priorities.has(name)) throw new InvalidValueError(`it lists ${name} twice. Delete one of them`);
      priorities.set(name, Number(number));
    }
    return Object.fromEntries(priorities);
  },
};
