/**
 * Hashes passwords with scrypt, so that the log and snapshots contain no plaintext passwords. Also verifies
 * the bcrypt hashes that clients of etcd may send instead of a password.
 */
import { randomBytes, timingSafeEqual } from 'node:crypto';
import module from 'node:module';
import { availableParallelism } from 'node:os';
import { Code, ConnectError } from '@connectrpc/connect';
import { moduleFile } from '../../../../node/module-file.ts';
import { connectErrorOf, etcdError } from '../etcd-errors.ts';
import { hashInThread } from './password-threads.ts';

/** About 80 ms of CPU time, comparable to etcd's default. */
const COST = { N: 2 ** 14, r: 8, p: 1 } as const;
/** The first byte of a hash identifies the algorithm. For bcrypt it is `$`. */
const SCRYPT_14 = 1;
const SALT_BYTES = 16;
const KEY_BYTES = 32;
const HASH_BYTES = 1 + SALT_BYTES + KEY_BYTES;
/**
 * The longest queue of passwords to hash: about eight seconds of work, after which clients usually give up.
 */
const MAX_WAITING = 100;
const MAX_WAITING_BYTES = 8 * 1024 * 1024;
/** Each takes a thread with up to 25 MB. */
const MAX_RUNNING = Math.min(availableParallelism(), 4);

/** A dummy hash that is verified if the user has none, so that timing does not reveal which users exist. */
const NO_HASH = Buffer.alloc(HASH_BYTES);
/** Matches no password. Unlike a user with an empty hash, a locked user can be given a password later. */
export const LOCKED = Uint8Array.of(0);

/** Accepts costs 4 to 14. Any client can trigger a verification, and cost 14 already takes over a second. */
const BCRYPT_HASH = /^\$2[aby]\$(0[4-9]|1[0-4])\$[./A-Za-z0-9]{53}$/;
/** bcrypt uses only this many bytes of a password. */
const BCRYPT_BYTES = 72;
const ETCD_BCRYPT_COST = 10;

/** scrypt and bcrypt pad with zeros, so a password of only NULs matches the hash of the empty password. */
export const isBlank = (password: string): boolean => !/[^\0]/.test(password);

/** Decodes etcd's field `hashedPassword`. Throws a ConnectError, which does not quote the hash. */
export function bcryptHashIn(hashedPassword: string): Uint8Array {
  const hash = Buffer.from(hashedPassword, 'base64');
  // Throw now if bcryptjs is missing: the hash could not be verified, and the user would be locked out.
  bcryptLibrary();
  if (isBcrypt(hash)) return hash;
  throw new ConnectError(
    'raftchart: hashedPassword must be the base64 of a bcrypt hash ($2a$, $2b$ or $2y$) with a cost of 4 ' +
      'to 14; hash the password again, or send the password itself',
    Code.InvalidArgument,
  );
}

/**
 * Hashes a few passwords at a time, in the order of the calls. The methods reject with a ConnectError if the
 * queue is full or `signal` aborts.
 */
export class Passwords {
  /** Maps each job's start function to the size of its password. The first jobs are running. */
  readonly #queue = new Map<() => void, number>();
  readonly #maxWaiting: number;
  readonly #maxRunning: number;

  constructor(maxWaiting = MAX_WAITING, maxRunning = MAX_RUNNING) {
    this.#maxRunning = maxRunning;
    this.#maxWaiting = maxWaiting;
  }

  /** etcd can verify only bcrypt. */
  async hash(
    password: string,
    signal?: AbortSignal,
    kind: 'scrypt' | 'bcrypt' = 'scrypt',
  ): Promise<Uint8Array> {
    if (kind === 'bcrypt') {
      const hash = await this.#enqueue(password, signal, () =>
        bcrypt('hashSync', password, ETCD_BCRYPT_COST),
      );
      return Buffer.from(hash as string);
    }
    const salt = randomBytes(SALT_BYTES);
    const key = await this.#enqueue(password, signal, () => deriveKey(password, salt));
    return Buffer.concat([Uint8Array.of(SCRYPT_14), salt, key]);
  }

  /** Verifies a password. Without a `hash`, it fails, but takes as long as verifying a scrypt hash. */
  async matches(password: string, hash: Uint8Array = NO_HASH, signal?: AbortSignal): Promise<boolean> {
    // Older versions stored the hash of the empty password if a request omitted the password.
    if (isBlank(password)) return false;
    const compare = isBcrypt(hash) ? matchesBcrypt : matchesScrypt;
    return await this.#enqueue(password, signal, () => compare(password, hash, signal));
  }

  async #enqueue<Result>(password: string, signal: AbortSignal | undefined, work: () => Promise<Result>) {
    const waitingBytes = [...this.#queue.values()].reduce((sum, bytes) => sum + bytes, 0);
    if (this.#queue.size >= this.#maxWaiting || waitingBytes >= MAX_WAITING_BYTES)
      throw etcdError('tooManyRequests');
    let wake = () => {};
    const turn = new Promise<void>((resolve) => {
      wake = resolve;
    });
    this.#queue.set(wake, Buffer.byteLength(password));
    signal?.addEventListener('abort', wake);
    try {
      if (this.#queue.size > this.#maxRunning && signal?.aborted !== true) await turn;
      signal?.throwIfAborted();
      const result = await work();
      signal?.throwIfAborted();
      return result;
    } catch (thrown) {
      throw signal?.aborted === true ? connectErrorOf(signal.reason) : thrown;
    } finally {
      signal?.removeEventListener('abort', wake);
      this.#queue.delete(wake);
      // This has no effect on the jobs that are already running.
      for (const start of [...this.#queue.keys()].slice(0, this.#maxRunning)) start();
    }
  }
}

async function matchesScrypt(password: string, hash: Uint8Array): Promise<boolean> {
  const isKnown = isScrypt(hash);
  const compared = isKnown ? hash : NO_HASH;
  const key = await deriveKey(password, compared.subarray(1, 1 + SALT_BYTES));
  return timingSafeEqual(key, compared.subarray(1 + SALT_BYTES)) && isKnown;
}

function deriveKey(password: string, salt: Uint8Array): Promise<Uint8Array> {
  // A copy, because a message takes the whole buffer of a view with it.
  return hashInThread({ scrypt: [password, new Uint8Array(salt), KEY_BYTES, COST] }) as Promise<Uint8Array>;
}

export const isBcrypt = (hash: Uint8Array) => BCRYPT_HASH.test(Buffer.from(hash).toString('latin1'));

export const isScrypt = (hash: Uint8Array) => hash[0] === SCRYPT_14 && hash.length === HASH_BYTES;

/** The path of bcryptjs. Throws a ConnectError in a bundle that has no packages beside it. */
function bcryptLibrary(): string {
  try {
    const require = module.createRequire(moduleFile());
    return require.resolve('bcryptjs');
  } catch (cause) {
    const text = 'raftchart: this server cannot verify bcrypt hashes; install the package bcryptjs beside it';
    throw new ConnectError(text, Code.FailedPrecondition, undefined, undefined, cause);
  }
}

async function matchesBcrypt(password: string, hash: Uint8Array, signal?: AbortSignal): Promise<boolean> {
  if (isBlank(password.slice(0, BCRYPT_BYTES))) return false;
  return (await bcrypt('compareSync', password, Buffer.from(hash).toString('latin1'), signal)) === true;
}

function bcrypt(
  method: 'compareSync' | 'hashSync',
  password: string,
  hashOrCost: unknown,
  signal?: AbortSignal,
) {
  // Each character is at least one byte, so this prefix covers all that bcrypt reads. The extra character
  // avoids splitting a surrogate pair at the limit.
  const given = [password.slice(0, BCRYPT_BYTES + 1), hashOrCost];
  return hashInThread({ library: bcryptLibrary(), method, given }, signal);
}
