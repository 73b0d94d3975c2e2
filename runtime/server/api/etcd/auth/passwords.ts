/**
 * Hashes passwords with scrypt, so that the log and snapshots contain no plaintext passwords. Also verifies
 * the bcrypt hashes that clients of etcd may send instead of a password.
 */
import { randomBytes, scrypt, timingSafeEqual } from 'node:crypto';
import { once } from 'node:events';
import module from 'node:module';
import { Worker } from 'node:worker_threads';
import { Code, ConnectError } from '@connectrpc/connect';
import { moduleFile } from '../../../../node/module-file.ts';
import { connectErrorOf, etcdError } from '../etcd-errors.ts';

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

/** A dummy hash that is verified if the user has none, so that timing does not reveal which users exist. */
const NO_HASH = Buffer.alloc(HASH_BYTES);
/** Matches no password. Unlike a user with an empty hash, a locked user can be given a password later. */
export const LOCKED = Uint8Array.of(0);

/** Accepts costs 4 to 14. Any client can trigger a verification, and cost 14 already takes over a second. */
const BCRYPT_HASH = /^\$2[aby]\$(0[4-9]|1[0-4])\$[./A-Za-z0-9]{53}$/;
/** bcrypt uses only this many bytes of a password. */
const BCRYPT_BYTES = 72;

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
 * Hashes one password at a time. Hashing shares the libuv thread pool with log writes, so a burst of logins
 * would otherwise delay every write. The methods reject with a ConnectError if the queue is full or `signal`
 * aborts.
 */
export class Passwords {
  /** Maps each job's start function to the size of its password. The first job is running. */
  readonly #queue = new Map<() => void, number>();
  readonly #maxWaiting: number;

  constructor(maxWaiting = MAX_WAITING) {
    this.#maxWaiting = maxWaiting;
  }

  async hash(password: string, signal?: AbortSignal): Promise<Uint8Array> {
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
      if (this.#queue.size > 1 && signal?.aborted !== true) await turn;
      signal?.throwIfAborted();
      const result = await work();
      signal?.throwIfAborted();
      return result;
    } catch (thrown) {
      throw signal?.aborted === true ? connectErrorOf(signal.reason) : thrown;
    } finally {
      signal?.removeEventListener('abort', wake);
      this.#queue.delete(wake);
      // Start the job at the head of the queue. This has no effect if that job is already running.
      this.#queue.keys().next().value?.();
    }
  }
}

async function matchesScrypt(password: string, hash: Uint8Array): Promise<boolean> {
  const isKnown = hash[0] === SCRYPT_14 && hash.length === HASH_BYTES;
  const compared = isKnown ? hash : NO_HASH;
  const key = await deriveKey(password, compared.subarray(1, 1 + SALT_BYTES));
  return timingSafeEqual(key, compared.subarray(1 + SALT_BYTES)) && isKnown;
}

function deriveKey(password: string, salt: Uint8Array): Promise<Buffer> {
  return new Promise((resolve, reject) => {
    scrypt(password, salt, KEY_BYTES, COST, (error, key) => (error === null ? resolve(key) : reject(error)));
  });
}

export const isBcrypt = (hash: Uint8Array) => BCRYPT_HASH.test(Buffer.from(hash).toString('latin1'));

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

/**
 * The source of the bcrypt worker. It must be valid both as a script and as a module, because a worker
 * inherits `--input-type`.
 */
const BCRYPT_THREAD = `
  import('node:worker_threads').then(async ({ parentPort, workerData: { library, password, hash } }) => {
    const { createRequire } = await import('node:module');
    parentPort.postMessage(createRequire(library)(library).compareSync(password, hash));
  });`;

/** Runs in a worker, because even the async functions of bcryptjs block for 100 ms at a time. */
async function matchesBcrypt(password: string, hash: Uint8Array, signal?: AbortSignal): Promise<boolean> {
  if (isBlank(password.slice(0, BCRYPT_BYTES))) return false;
  const workerData = {
    library: bcryptLibrary(),
    // Each character is at least one byte, so this prefix covers all that bcrypt reads. The extra character
    // avoids splitting a surrogate pair at the limit.
    password: password.slice(0, BCRYPT_BYTES + 1),
    hash: Buffer.from(hash).toString('latin1'),
  };
  const thread = new Worker(BCRYPT_THREAD, { eval: true, workerData });
  try {
    const [matches] = await once(thread, 'message', { signal });
    return matches === true;
  } finally {
    await thread.terminate();
  }
}
