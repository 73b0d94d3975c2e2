/**
 * Processes that are not members use a cluster through `connect`. Clients and members are killed, paused and
 * cut off, independently of each other, so their faults overlap. Members are also deployed to and replaced.
 */

import { isDeepStrictEqual } from 'node:util';
import { isTransient } from '../../../../runtime/calls/named-job.ts';
import { connect, openMachine, openMap } from '../../../../runtime/entry-points/client.ts';
import { replaceBackup } from '../../../../runtime/node/backup/backup-file.ts';
import { restoreBackup } from '../../../../runtime/node/backup/restore-backup.ts';
import { askCluster } from '../../../../runtime/node/clients/admin-client.ts';
import { systemEnvironment } from '../../../../runtime/node/system/system-environment.ts';
import { freePortRun } from '../../../../runtime/server/command-line/start/cluster-ports.ts';
import { CONNECT_CLIENT, CONNECT_MEMBER } from '../../../build/built-program.ts';
import { drive, type FaultSeries, type Run, type RunOptions, type TortureTest } from '../driver.ts';
import { eventually } from '../eventually.ts';
import { LinkProxy } from '../link-proxy.ts';
import { buildWithLibrary } from '../released-program.ts';
import { listed } from '../report.ts';
import { type Fault, type WorkerProcess, workerFaults } from '../worker-process.ts';
import type { ClientCalls, ClientOptions } from './client.ts';
import { ClientHistory, type ClientReport } from './client-history.ts';
import { deploy, type Member, replace, upgrade } from './deploys.ts';
import type { Ledger } from './ledger.ts';
import type { MemberOptions, MemberReport } from './member.ts';

export interface TortureClientsOptions extends RunOptions {
  readonly clientCount: number;
  /** The commit with which the members start, or null for this build. */
  readonly from: string | null;
  /** Default: PAUSE_MS. */
  readonly maxPauseMs?: typeof PAUSE_MS;
  /** Default: those in dist/. */
  readonly programs?: { readonly member: string; readonly client: string };
}

const NAMES = ['n1', 'n2', 'n3'] as const;
const SECRET = 'torture';
const ADMIN_SECRET = 'operator';
/** The longest time between two faults. Most faults of clients should meet a cluster that works. */
const PAUSE_MS = { members: 12_000, clients: 3000 };
/** The longest duration of a fault. */
const FAULT_MS = 4000;
const POLL_MS = 50;
/** How long raftchart can be rolled back after an upgrade. A restart must fit in, on a busy machine. */
const VERSION_DELAY_MS = 30_000;
const BACKUP_FILE = 'cluster.backup';
const MEMBER_SOURCE = 'tools/verification/torture/connect/member.ts';

type Client = WorkerProcess<ClientOptions, ClientCalls>;

interface Setup {
  readonly peers: Readonly<Record<string, string>>;
  /** The client ports of the members start here. The proxies of each client follow. */
  readonly firstPort: number;
  /** The member's program with the library of `from`. */
  readonly release: string | null;
}

export const tortureClients = (options: TortureClientsOptions) =>
  drive(options, async (run) => {
    const release =
      options.from && (await buildWithLibrary(options.from, run.path('release'), MEMBER_SOURCE));
    const peers = await run.openNetwork(NAMES);
    const firstPort = await freePortRun(NAMES.length * (1 + options.clientCount));
    return new ClientsTest(run, options, { peers, firstPort, release });
  });

class ClientsTest implements TortureTest<unknown> {
  readonly #run: Run;
  readonly #options: Required<TortureClientsOptions>;
  readonly #setup: Setup;
  readonly #history: ClientHistory;
  readonly #members: readonly Member[];
  readonly #clients: readonly Client[];
  /** The proxies through which each client reaches the members. */
  readonly #proxies = new Map<Client, readonly LinkProxy[]>();
  #leader: Member | undefined;
  #jobHolder: Client | undefined;
  /** Takes the history back to the backup. */
  #rollBack: ReturnType<ClientHistory['beginBackup']> = () => {};

  constructor(run: Run, options: TortureClientsOptions, setup: Setup) {
    this.#run = run;
    const programs = { member: CONNECT_MEMBER, client: CONNECT_CLIENT };
    this.#options = { maxPauseMs: PAUSE_MS, programs, ...options };
    this.#setup = setup;
    this.#history = new ClientHistory(run.violate);
    this.#members = NAMES.map((id, at) => this.#member(id, at));
    this.#clients = Array.from({ length: options.clientCount }, (_, at) => this.#client(at + 1));
  }

  async start(): Promise<void> {
    const { release } = this.#setup;
    for (const [at, client] of this.#clients.entries()) {
      const proxies = NAMES.map((_, member) => new LinkProxy(this.#portOf(0, member)));
      this.#proxies.set(client, proxies);
      this.#run.defer(() => Promise.all(proxies.map((proxy) => proxy.close())));
      for (const [member, proxy] of proxies.entries()) await proxy.listen(this.#portOf(at + 1, member));
    }
    await this.#run.step('Starting members and clients', async () => {
      await Promise.all([...this.#members, ...this.#clients].map((worker) => worker.start()));
      await this.#progress();
    });
    if (release !== null)
      await this.#run.step('Upgrading the members', () =>
        upgrade(this.#members, release, this.#run.random.fork('up')),
      );
  }

  injectFaults(): Promise<unknown> {
    const run = this.#run;
    return Promise.all([
      this.#backUp(),
      run.injectFaults(this.#memberFaults()),
      run.injectFaults(this.#clientFaults()),
    ]);
  }

  async checkCluster(): Promise<void> {
    await this.#run.step('Comparing the ledger with the reports', () => this.#checkFinalState());
    await this.#run.step('Restoring the backup into a new cluster', () => this.#restore());
    await this.#run.step('Using the restored cluster', () => this.#progress());
    await this.#run.step('Comparing the restored ledger with the reports', () => this.#checkFinalState());
  }

  conclude() {
    this.#history.checkLocks();
    return this.#history.counts;
  }

  /** Client 0 stands for the ports of the members themselves. */
  #portOf(client: number, member: number): number {
    return this.#setup.firstPort + client * NAMES.length + member;
  }

  #endpointsOf(client: number): string[] {
    return NAMES.map((_, member) => `127.0.0.1:${this.#portOf(client, member)}`);
  }

  #member(id: string, at: number): Member {
    const options: MemberOptions = {
      id,
      peers: this.#setup.peers,
      dataDir: this.#run.path(id),
      clients: {
        listen: this.#endpointsOf(0)[at] as string,
        secrets: [SECRET],
        admin: { secrets: [ADMIN_SECRET] },
      },
      // A member that was down then often needs a snapshot, which replaces the store under its watches.
      compactionLimits: { maxEntries: 2000, keptEntries: 10 },
      machineVersionDelayMs: VERSION_DELAY_MS,
    };
    const onReport = (report: MemberReport) => {
      if (report.kind === 'leader' && report.leaderId === member.program.options.id) this.#leader = member;
      if (report.kind === 'token') this.#history.addLeaderToken(report.token);
      if (report.kind === 'stalled') this.#history.addStall(report.command);
    };
    const member: Member = this.#run.addWorker(
      id,
      { path: this.#setup.release ?? this.#options.programs.member, options },
      onReport,
    );
    return member;
  }

  #client(number: number): Client {
    const options: ClientOptions = { endpoints: this.#endpointsOf(number), secret: SECRET };
    const onReport = (reports: readonly ClientReport[]) => {
      for (const report of reports) this.#history.add(report);
      if (reports.some((report) => report.kind === 'held' && report.name === 'job')) this.#jobHolder = client;
    };
    const client: Client = this.#run.addWorker(
      `client ${number}`,
      { path: this.#options.programs.client, options },
      onReport,
    );
    return client;
  }

  #memberFaults(): FaultSeries<Member> {
    const series = this.#series('members', this.#members, () => this.#leader);
    const faults: FaultSeries<Member>['faults'] = {
      'deploy member': (_, wait) => deploy(this.#members, series.random, wait),
      'kill member': workerFaults.kill,
      'pause member': workerFaults.pause,
      // Its clients still reach it, and must notice that it has no leader.
      'cut member': workerFaults.cut,
      'replace member': (member) => replace(this.#members, member),
    };
    return { ...series, faults };
  }

  #clientFaults(): FaultSeries<Client> {
    const hold =
      (directions: readonly ('inbound' | 'outbound')[], end: 'deliver' | 'lose'): Fault<Client> =>
      async (client, wait) => {
        const proxies = this.#proxies.get(client) ?? [];
        for (const proxy of proxies) for (const direction of directions) proxy.cut(direction);
        await wait();
        if (end === 'lose') for (const proxy of proxies) proxy.reset();
        for (const proxy of proxies) proxy.restore();
      };
    const faults = {
      'kill client': workerFaults.kill,
      'pause client': workerFaults.pause,
      'cut client': hold(['inbound', 'outbound'], 'deliver'),
      // Requests get through and the responses are held, so commands are applied and then sent again.
      'deafen client': hold(['inbound'], 'deliver'),
      'reset client': hold(['inbound'], 'lose'),
    };
    return { ...this.#series('clients', this.#clients, () => this.#jobHolder), faults };
  }

  /** Most faults hit the `favourite`. The clients must make progress after each. */
  #series<Target>(
    side: keyof typeof PAUSE_MS,
    targets: readonly Target[],
    favourite: () => Target | undefined,
  ) {
    const random = this.#run.random.fork(side);
    return {
      random,
      maxPauseMs: this.#options.maxPauseMs[side],
      maxFaultMs: FAULT_MS,
      pickTarget: () => (random.chance(0.7) && favourite()) || random.pick(targets),
      describeProgress: () =>
        `${this.#history.counts.acknowledged} commands and ${this.#history.counts.locks} locks`,
      awaitRecovery: () => this.#progress(),
    };
  }

  /** Backs up at a random time among the faults, as `raftchart admin backup` does. */
  async #backUp(): Promise<void> {
    const run = this.#run;
    const admin = { environment: systemEnvironment, endpoints: this.#endpointsOf(0), secret: ADMIN_SECRET };
    const { forMs, maxPauseMs } = this.#options;
    await run.pause(Math.max(forMs, 2 * maxPauseMs.members) * run.random.fork('backup').fraction());
    await run.step('Backing up', () =>
      withRetries(() => {
        this.#rollBack = this.#history.beginBackup();
        return replaceBackup(systemEnvironment, run.path(BACKUP_FILE), (chunk) =>
          askCluster(admin, { command: 'backup', checksGroups: true }, { chunk }),
        );
      }, 'a backup'),
    );
  }

  /** The members keep their addresses. No client runs until the restored data has been read. */
  async #restore(): Promise<void> {
    await Promise.all([...this.#members, ...this.#clients].map((worker) => worker.kill()));
    this.#history.leaveCluster();
    const { peers } = this.#setup;
    for (const member of this.#members) {
      const dataDir = this.#run.path(`restored-${member.name}`);
      await restoreBackup(this.#run.path(BACKUP_FILE), dataDir);
      member.program.options = {
        ...member.program.options,
        id: member.name,
        peers,
        dataDir,
        joinExisting: false,
      };
    }
    await Promise.all(this.#members.map((member) => member.start()));
    const client = connect({ endpoints: this.#endpointsOf(0), secret: SECRET });
    const [{ held, pending }, commands = 0, updates = 0] = await withRetries(() =>
      Promise.all([
        client.locks.query(),
        openMachine<Ledger>(client, 'ledger').state.totals.get('commands'),
        openMap<number>(client, 'counters').get('updates'),
      ]),
    ).finally(() => client.close());
    if (held.length + pending.length > 0) this.#run.violate('A lock has survived the restore.');
    this.#rollBack({ commands, updates });
    await Promise.all(this.#clients.map((worker) => worker.start()));
  }

  /** Resolves when a further command has been acknowledged, and a further lock has been granted. */
  #progress(): Promise<void> {
    const before = this.#history.counts;
    return this.#run.until(() => {
      const { acknowledged, locks } = this.#history.counts;
      return acknowledged > before.acknowledged && locks > before.locks;
    });
  }

  async #checkFinalState(): Promise<void> {
    const history = this.#history;
    await Promise.all(this.#clients.map((worker) => worker.ask('stopWriting')));
    await this.#run.until(() => history.finished.size === this.#clients.length);
    const client = connect({ endpoints: this.#endpointsOf(0), secret: SECRET });
    try {
      const commands = await this.#checkReplicas();
      const updates = await withRetries(() => openMap<number>(client, 'counters').get('updates'));
      await this.#run.until(
        () => history.haveWatched('commands', commands) && history.haveWatched('updates', updates ?? 0),
      );
    } finally {
      await client.close();
    }
  }

  /** Checks each member's own replica, all at the same log index. Returns the number of applied commands. */
  async #checkReplicas(): Promise<number> {
    const statuses = await Promise.all(this.#members.map((member) => member.ask('replica')));
    if (new Set(statuses.map(({ lastApplied }) => lastApplied)).size > 1)
      return await this.#run.pause(POLL_MS).then(() => this.#checkReplicas());
    // The leader could give out any index of its log as a token.
    this.#history.addLeaderToken(statuses[0]?.lastApplied ?? 0);
    const [first] = statuses.map(({ replica }) => replica);
    for (const [at, { replica }] of statuses.entries()) {
      this.#history.checkCommands(new Map(replica.entries));
      if (!isDeepStrictEqual(replica, first))
        this.#run.violate(`The replicas of ${NAMES[0]} and ${NAMES[at]} differ.`);
    }
    return first?.entries.length ?? 0;
  }
}

function withRetries<Result>(read: () => Promise<Result>, what = 'reading the final state'): Promise<Result> {
  return eventually<Result>(what, () =>
    read().then(
      (answer) => ({ kind: 'ok', answer }),
      (error: unknown) =>
        isTransient(error) ? { kind: 'unknown', reason: String(error) } : Promise.reject(error),
    ),
  );
}

export function describeClients(counts: ClientHistory['counts']): readonly string[] {
  const { locks, acknowledged, refused, stalled, watchEvents, errors } = counts;
  return [
    `${locks} locks held, ${acknowledged} commands acknowledged and ${refused} refused, ${watchEvents} watch events`,
    `${stalled} commands stalled a leader`,
    `errors that clients got: ${listed(errors)}`,
  ];
}
