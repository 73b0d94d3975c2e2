/** Clients that append to a ledger under a lock, and the nightly job that backs it up. */

import { resolve } from 'node:path';
import { openMap } from '../../../../runtime/calls/maps/shared-map.ts';
import { RaftHost } from '../../../../runtime/groups/raft-host.ts';
import { RaftNode } from '../../../../runtime/member/raft-node.ts';
import { saveBackup } from '../../../../runtime/node/backup/backup-contents.ts';
import type { BackupSink } from '../../../../runtime/node/backup/backup-file.ts';
import { askCluster } from '../../../../runtime/node/clients/admin-client.ts';
import type { AdminRequest } from '../../../../runtime/node/clients/admin-protocol.ts';
import { openTable } from '../../../../runtime/tables/table.ts';
import { ADMIN_SECRET, type ClientProgram, PORTS } from '../hosts/client-program.ts';
import { ignoreRaftError } from '../restore-check.ts';
import type { SiteMachine } from './site-machine.ts';

export const CLIENTS = [0, 1];
const LEDGER = 'ledger';
const NIGHTLY = resolve('/nightly.backup');
const MAX_THINK_TICKS = 300;

/** A file has values as JSON, whether they are of a map or of a table. */
const entriesIn = (file: Buffer | undefined): string[] =>
  file?.toString('latin1').match(/"entry \d+"/g) ?? [];

const endpointOf = ({ address }: SiteMachine) => `${address}:${PORTS.clients}`;
const leads = (node: RaftNode) => node.status().leaderId === node.id;

export class Ledger {
  /** What the nightly file has held, the latest last. */
  readonly files: Buffer[] = [];
  /** The highest fencing token of each client. */
  readonly tokens: number[] = [];
  entryCount = 0;
  /** Why a client's call has last failed. */
  lastError = '';
  /** True from a real restore or force until the clients are restarted. They may follow it meanwhile. */
  isReplaced = false;
  readonly #program: ClientProgram;
  /** Those of the clients that are meant to run. */
  #endpoints: readonly string[] = [];
  #jobToken = 0;
  #lastJob: Promise<unknown> = Promise.resolve();

  constructor(program: ClientProgram) {
    this.#program = program;
  }

  /** Ends the clients, and starts new ones that know these machines. */
  restartClients(machines: readonly SiteMachine[]): void {
    this.#endpoints = machines.map(endpointOf);
    this.isReplaced = false;
    for (const number of CLIENTS) void this.#runClient(number, this.#endpoints);
  }

  /** A client that moves to another history sees its token fall, or misses its last entry. */
  async #runClient(number: number, endpoints: readonly string[]): Promise<void> {
    const program = this.#program;
    const { world } = program;
    const random = world.random.fork(`ledger/${number}/${this.entryCount}`);
    const client = program.connect(`client ${number}`, 2000, endpoints);
    const ledger = openMap(client, LEDGER);
    let acknowledged: string | null = null;
    const append = async ({ token }: { readonly token: number }) => {
      const highest = this.tokens[number] ?? 0;
      if (token <= highest) world.fail('token', null, `A client has got ${token} after ${highest}.`);
      this.tokens[number] = token;
      const isMissing = acknowledged !== null && (await ledger.get(acknowledged)) === undefined;
      if (isMissing && !this.isReplaced && this.#endpoints === endpoints)
        world.fail('moved', null, `A client no longer finds its ${acknowledged}.`);
      const entry = `entry ${++this.entryCount}`;
      await ledger.set(entry, entry);
      acknowledged = entry;
    };
    const remember = (cause: unknown) => {
      this.lastError = String(cause);
      throw cause;
    };
    for (; this.#endpoints === endpoints; await program.sleep(random.below(MAX_THINK_TICKS)))
      await program.call('append', () =>
        client.locks.request(`lock ${number}`, { ttlMs: 2000 }, append).catch(remember),
      );
    await client.close();
  }

  /** Runs a job on the node that leads. */
  async runJob(machines: readonly SiteMachine[]): Promise<boolean> {
    const leader = machines.find(({ member }) => member instanceof RaftNode && leads(member));
    if (!(leader?.member instanceof RaftNode)) return false;
    const token = await leader.member.whileLeading((leadership) => leadership.token);
    if (token === undefined) return false;
    if (token <= this.#jobToken)
      this.#program.world.fail('token', leader.address, `A job has got ${token} after ${this.#jobToken}.`);
    this.#jobToken = token;
    return true;
  }

  /** Lets the program of a host add an entry to a table. */
  addRow({ member }: SiteMachine): void {
    const entry = `entry ${++this.entryCount}`;
    if (!(member instanceof RaftHost)) return;
    openTable(member, LEDGER, { splitBy: 'range' })
      .then((table) => table.set(entry, entry))
      .catch(ignoreRaftError);
  }

  /** Resolves with whether the file was replaced. Entries are never deleted, so it must keep them all. */
  backUp(machine: SiteMachine): Promise<boolean> {
    const { world, environment } = this.#program;
    const download = (chunk: BackupSink) =>
      this.ask([machine], { command: 'backup', checksGroups: true }, chunk);
    const job = this.#lastJob.then(async () => {
      const outcome = await this.#program.call('back up', () => saveBackup(environment, NIGHTLY, download));
      if (typeof outcome === 'string') return false;
      const file = environment.files.readAll(NIGHTLY);
      // The end of a chunk may cut a value in two, but then the key is whole.
      const kept = new Set(file.toString('latin1').match(/entry \d+/g));
      const lost = entriesIn(this.files.at(-1)).find((entry) => !kept.has(JSON.parse(entry)));
      if (lost !== undefined) world.fail('backup', machine.address, `The nightly file has lost ${lost}.`);
      this.files.push(file);
      return true;
    });
    this.#lastJob = job;
    return job;
  }

  /** Runs a command of `raftchart admin` at the first of these machines that can. */
  ask<Result>(machines: readonly SiteMachine[], request: AdminRequest, chunk?: BackupSink): Promise<Result> {
    const { environment } = this.#program;
    const options = {
      environment,
      endpoints: machines.map(endpointOf),
      secret: ADMIN_SECRET,
    };
    return askCluster(options, request, chunk && { chunk }, 0);
  }
}
