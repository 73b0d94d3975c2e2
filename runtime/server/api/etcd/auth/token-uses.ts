/**
 * Persists each token's last use, so that a restart neither expires active tokens nor revives expired ones.
 * Each token has an empty file, named after its digest, whose mtime is the time of use.
 */
import { createHash } from 'node:crypto';
import { statSync } from 'node:fs';
import { mkdir, readdir, rm, stat, utimes, writeFile } from 'node:fs/promises';
import { join } from 'node:path';

const SAVES_PER_TTL = 10;

/** Disk errors are ignored: at worst, a client must authenticate again after a restart. */
export class TokenUses {
  /** Minimum time between two persisted uses of the same token. */
  readonly intervalMs: number;
  readonly #directory: string;
  readonly #ttlMs: number;
  readonly #startMs: number;
  #sweptMs = 0;
  /** Serializes file operations, because they share the thread pool with log writes. */
  #last: Promise<void> = Promise.resolve();

  constructor(dataDir: string, ttlMs: number, startMs = Date.now()) {
    this.intervalMs = ttlMs / SAVES_PER_TTL;
    this.#directory = join(dataDir, 'token-uses');
    this.#ttlMs = ttlMs;
    this.#startMs = startMs;
  }

  /** Returns the time of the token's last persisted use, or 0 if there is none. */
  savedUseMs(token: string): number {
    try {
      return statSync(this.#pathOf(token), { throwIfNoEntry: false })?.mtimeMs ?? 0;
    } catch {
      // An unreadable file counts as no use, so the token can only expire earlier.
      return 0;
    }
  }

  /**
   * Returns the latest time at which the token may have been used before this process started. Uses within
   * `intervalMs` of the last persisted one were not written to disk.
   */
  latestUseMs(savedUseMs: number): number {
    return Math.max(savedUseMs, Math.min(savedUseMs + this.intervalMs, this.#startMs));
  }

  /** Persists a use of the token. Never rejects. */
  save(token: string, nowMs: number): Promise<void> {
    // If the disk is full or fails, the token can only expire earlier after a restart.
    this.#last = this.#last.then(() => this.#write(this.#pathOf(token), nowMs)).catch(() => undefined);
    return this.#last;
  }

  async #write(path: string, nowMs: number): Promise<void> {
    if (nowMs - this.#sweptMs >= this.#ttlMs) await this.#removeExpired(nowMs);
    await writeFile(path, '', { mode: 0o600 });
    await utimes(path, nowMs / 1000, nowMs / 1000);
  }

  async #removeExpired(nowMs: number): Promise<void> {
    // Do not create parent directories: that would recreate a data directory that was just deleted.
    // This fails if the directory exists. `readdir` fails too if there is another cause.
    await mkdir(this.#directory, { mode: 0o700 }).catch(() => undefined);
    for (const name of await readdir(this.#directory)) {
      const path = join(this.#directory, name);
      if ((await stat(path)).mtimeMs + this.intervalMs + this.#ttlMs <= nowMs) await rm(path);
    }
    this.#sweptMs = nowMs;
  }

  #pathOf(token: string): string {
    return join(this.#directory, createHash('sha256').update(token).digest('hex'));
  }
}
