/** One PostgreSQL server, which Patroni starts, watches and promotes. */

import { execFileSync } from 'node:child_process';
import {
  chownSync,
  closeSync,
  existsSync,
  mkdirSync,
  openSync,
  readdirSync,
  readFileSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { Subprocess } from '../../lib/subprocess.ts';

export interface PatroniOptions {
  readonly name: string;
  /** The directory of the whole run. */
  readonly directory: string;
  readonly apiPort: number;
  readonly databasePort: number;
  /** The client addresses of the raftchart servers, as host:port. */
  readonly endpoints: readonly string[];
}

/** What Patroni reports about its server; null if it does not respond. */
export type Role = 'primary' | 'replica' | 'starting' | null;

/** The shortest timeouts that Patroni allows, in seconds. */
const TIMES = { ttl: 20, loop_wait: 2, retry_timeout: 4 };
const REQUEST_TIMEOUT_MS = 1000;

export class PatroniServer {
  readonly name: string;
  readonly #options: PatroniOptions;
  readonly #folder: string;
  #process: Subprocess | null = null;

  constructor(options: PatroniOptions) {
    const { name, directory } = options;
    this.name = name;
    this.#options = options;
    this.#folder = join(directory, name);
    mkdirSync(this.#folder, { mode: 0o700 });
    const config = join(this.#folder, 'patroni.yml');
    // JSON is YAML, too.
    writeFileSync(config, JSON.stringify(this.#config()));
    for (const path of [this.#folder, config]) if (owner !== null) chownSync(path, owner.uid, owner.gid);
  }

  start(): void {
    const log = openSync(join(this.#folder, 'patroni.log'), 'a');
    this.#process = new Subprocess(['patroni', join(this.#folder, 'patroni.yml')], {
      cwd: this.#folder,
      stdio: ['ignore', log, log],
      ...(owner ?? {}),
    });
    closeSync(log);
  }

  /** An error message with Patroni's last log line if it exited unexpectedly. Otherwise null. */
  get failure(): string | null {
    if (this.#process === null || this.#process.isRunning) return null;
    const log = readFileSync(join(this.#folder, 'patroni.log'), 'utf8');
    return `Patroni of ${this.name} has exited: ${log.trimEnd().split('\n').at(-1)}`;
  }

  /** Kills Patroni and PostgreSQL at once, as a power failure would. */
  async kill(): Promise<void> {
    const ended = this.#process?.end();
    this.#process = null;
    for (const pid of this.#databaseProcesses()) process.kill(pid, 'SIGKILL');
    await ended;
  }

  async role(): Promise<Role> {
    try {
      const url = `http://127.0.0.1:${this.#options.apiPort}/patroni`;
      const response = await fetch(url, { signal: AbortSignal.timeout(REQUEST_TIMEOUT_MS) });
      const { state, role } = (await response.json()) as { readonly state: string; readonly role: string };
      if (state !== 'running') return 'starting';
      return role === 'replica' ? 'replica' : 'primary';
    } catch {
      return null;
    }
  }

  /** The postmaster, and its children. */
  #databaseProcesses(): readonly number[] {
    const path = join(this.#folder, 'data/postmaster.pid');
    if (!existsSync(path)) return [];
    const postmaster = Number(readFileSync(path, 'utf8').split('\n', 1)[0]);
    const children = readdirSync('/proc')
      .filter((name) => /^\d+$/.test(name))
      .map(Number)
      .filter((pid) => parentOf(pid) === postmaster);
    return isRunning(postmaster) ? [postmaster, ...children] : children;
  }

  #config(): object {
    const { name, apiPort, databasePort, endpoints } = this.#options;
    const api = `127.0.0.1:${apiPort}`;
    const database = `127.0.0.1:${databasePort}`;
    return {
      scope: 'raftchart',
      name,
      restapi: { listen: api, connect_address: api },
      etcd3: { hosts: endpoints },
      bootstrap: {
        dcs: { ...TIMES, postgresql: { use_pg_rewind: true, parameters: { wal_log_hints: 'on' } } },
        initdb: [{ encoding: 'UTF8' }],
        pg_hba: [
          'local all all trust',
          'host all all 127.0.0.1/32 trust',
          'host replication all 127.0.0.1/32 trust',
        ],
      },
      postgresql: {
        listen: database,
        connect_address: database,
        data_dir: join(this.#folder, 'data'),
        pgpass: join(this.#folder, 'pgpass'),
        bin_dir: binDir(),
        authentication: { superuser: { username: 'postgres' }, replication: { username: 'replicator' } },
        parameters: { unix_socket_directories: this.#folder },
      },
    };
  }
}

/** PostgreSQL refuses to run as root, so under root it runs as Debian's `postgres` user. */
const owner =
  process.getuid?.() === 0
    ? { uid: Number(outputOf('id', '-u', 'postgres')), gid: Number(outputOf('id', '-g', 'postgres')) }
    : null;

/** Debian keeps the binaries of each version in a separate directory. Elsewhere they are on the PATH. */
function binDir(): string {
  const versions = '/usr/lib/postgresql';
  if (!existsSync(versions)) return '';
  const newest = Math.max(...readdirSync(versions).map(Number).filter(Number.isFinite));
  return join(versions, String(newest), 'bin');
}

function outputOf(program: string, ...words: string[]): string {
  return execFileSync(program, words, { encoding: 'utf8' }).trim();
}

const isRunning = (pid: number) => parentOf(pid) !== null;

/** Null if the process has exited. */
function parentOf(pid: number): number | null {
  try {
    return Number(/^PPid:\s+(\d+)/m.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1]);
  } catch {
    return null;
  }
}
