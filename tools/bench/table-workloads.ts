/** The rows that load a table, kill its host and restart it. One operation is a megabyte of the table. */

import { closeSync, cpSync, openSync, readdirSync, readSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { crc32 } from 'node:zlib';
import { TABLES_HOST } from '../build/built-program.ts';
import { WorkerProcess } from '../verification/torture/worker-process.ts';
import { programIn } from './compared-program.ts';
import { progress } from './progress.ts';
import type { TablesCalls } from './tables-host.ts';
import { freePeers, temporaryFolder, withServers } from './with-servers.ts';
import type { Workload } from './workloads.ts';

/** With its key, a row has 1,000 bytes. */
const VALUE_BYTES = 989;
const KEYS_PER_MEGABYTE = 1000;
const READ_BYTES = 1024 * 1024;

const kinds = {
  load: 'Loading a table',
  restart: 'The restart of a host that was killed after loading a table',
  floor: 'Reading, checksumming and copying the files of a table',
};

/** The rows `table-KIND:MB` among these names. Those of one size share their data. */
export function tableWorkloads(rows: readonly string[]): readonly Workload<string>[] {
  const tables = new Map<string, KilledTable>();
  return rows.flatMap((name) => {
    const match = /^table-(load|restart|floor):([1-9]\d*)$/.exec(name);
    if (match === null) return [];
    const [kind, megabytes] = [match[1] as keyof typeof kinds, Number(match[2])];
    const measure = async (checkout: string) => {
      const key = `${megabytes} ${checkout}`;
      const table = tables.get(key) ?? new KilledTable(programIn(checkout, TABLES_HOST), megabytes);
      tables.set(key, table);
      return { cpuMicroseconds: (1000 * (await table[kind]())) / megabytes };
    };
    return [{ name, title: `${kinds[kind]} of ${megabytes} MB, per MB`, measure }];
  });
}

/** The methods resolve with their CPU time in milliseconds. */
class KilledTable {
  readonly #program: string;
  readonly #megabytes: number;
  /** What the latest load has left. */
  readonly #dataDir = temporaryFolder();
  /** Undefined before the first load. */
  #peers: Readonly<Record<string, string>> | undefined;

  constructor(program: string, megabytes: number) {
    this.#program = program;
    this.#megabytes = megabytes;
  }

  async load(): Promise<number> {
    progress(`loading ${this.#megabytes} MB into one host`);
    rmSync(this.#dataDir, { recursive: true });
    this.#peers = await freePeers(['h1']);
    const { cpuMs } = await withServers(
      () => [this.#hostIn(this.#dataDir)],
      ([host]) => host.ask('fill', this.#megabytes * KEYS_PER_MEGABYTE, VALUE_BYTES),
    );
    return cpuMs;
  }

  /** Each restart has its own copy of the data, because loading takes much longer. */
  async restart(): Promise<number> {
    if (this.#peers === undefined) await this.load();
    const copyIn = (folder: string) => {
      cpSync(this.#dataDir, folder, { recursive: true });
      return [this.#hostIn(folder)] as const;
    };
    return await withServers(copyIn, async ([host]) => (await host.ask('read')).cpuMs);
  }

  /** The least that a restart must do. As many bytes as the table has are kept, in new memory. */
  async floor(): Promise<number> {
    if (this.#peers === undefined) await this.load();
    const before = process.cpuUsage();
    const [chunk, kept] = [Buffer.alloc(READ_BYTES), Buffer.allocUnsafeSlow(this.#megabytes * 1e6)];
    let at = 0;
    for (const entry of readdirSync(this.#dataDir, { recursive: true, withFileTypes: true })) {
      if (!entry.isFile()) continue;
      const file = openSync(join(entry.parentPath, entry.name), 'r');
      for (let count = readSync(file, chunk); count > 0; count = readSync(file, chunk)) {
        crc32(chunk.subarray(0, count));
        at = (at + chunk.copy(kept, at, 0, count)) % kept.length;
      }
      closeSync(file);
    }
    const { user, system } = process.cpuUsage(before);
    return (user + system) / 1000;
  }

  #hostIn(dataDir: string): WorkerProcess<object, TablesCalls> {
    const options = { id: 'h1', peers: this.#peers, splitBy: 'hash', copies: 1, dataDir };
    return new WorkerProcess('h1', { path: this.#program, options });
  }
}
