/**
 * Processes that are not members use a cluster through `connect`. Clients and members are killed, paused and
 * cut off, independently of each other, so their faults overlap. Members are also deployed to and replaced.
 */

import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import { askCluster } from '../../../../runtime/node/admin/admin-client.ts';
import { replaceBackup } from '../../../../runtime/node/backup/backup-file.ts';
import { restoreBackup } from '../../../../runtime/node/backup/restore-backup.ts';
import { connect, openMachine, openMap } from '../../../../runtime/node/clients/index.ts';
import { freePortRun } from '../../../../runtime/server/command-line/start/cluster-ports.ts';
import { isTransient } from '../../../../runtime/shared/named-job.ts';
import { CONNECT_CLIENT, CONNECT_MEMBER } from '../../../build/built-program.ts';
import type { SeededRandom } from '../../../lib/seeded-random.ts';
import { eventually } from '../eventually.ts';
import { LinkProxy } from '../link-proxy.ts';
import { Network } from '../network.ts';
import { ReportingProcess } from '../proxied-process.ts';
import { buildWithLibrary } from '../released-program.ts';
import { RunSteps } from '../tables/table-phases.ts';
import type { ClientOptions } from './client.ts';
import { ClientHistory, type ClientReport } from './client-history.ts';
import { deploy, replace, upgrade } from './deploys.ts';
import type { Ledger } from './ledger.ts';
import type { MemberOptions, MemberReport } from './member.ts';
import { MemberProcess } from './member-process.ts';

export interface TortureClientsOptions {
  /** For the data of the members. It is created if necessary. */
  readonly directory: string;
  /** How long to inject faults. Extended until each kind of fault has been injected. */
  readonly forMs: number;
  readonly clientCount: number;
  /** The commit with which the members start, or null for this build. */
  readonly from: string | null;
  readonly random: SeededRandom;
  readonly printProgress: (line: string) => void;
}

export type TortureClientsResult = Awaited<ReturnType<typeof tortureClients>>;

const memberFaults = ['deploy', 'kill', 'pause', 'cut', 'replace'] as const;
/** `deafen` lets requests through and holds the responses, so commands are applied and then sent again. */
const clientFaults = ['kill', 'pause', 'cut', 'deafen', 'reset'] as const;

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
const MEMBER_SOURCE = 'tools/check/torture/connect/member.ts';

type RollBack = ReturnType<ClientHistory['beginBackup']>;

interface Client {
  readonly process: ReportingProcess<readonly ClientReport[], 'finish'>;
  /** One for each member. */
  readonly proxies: readonly LinkProxy[];
}

export async function tortureClients(options: TortureClientsOptions) {
  const { directory, from } = options;
  mkdirSync(directory, { recursive: true });
  const release = from && (await buildWithLibrary(from, join(directory, 'release'), MEMBER_SOURCE));
  const { network, peers } = await Network.between(NAMES);
  const firstPort = await freePortRun(NAMES.length * (1 + options.clientCount));
  const run = new ClientsRun(options, { network, peers, firstPort }, release);
  try {
    return await run.run();
  } finally {
    await run.end();
    await network.close();
  }
}

interface Addresses {
  readonly network: Network;
  readonly peers: Readonly<Record<string, string>>;
  /** The client ports of the members start here. The proxies of each client follow. */
  readonly firstPort: number;
}

class ClientsRun {
  readonly #options: TortureClientsOptions;
  readonly #addresses: Addresses;
  /** The member's program with the library of `from`. */
  readonly #release: string | null;
  readonly #steps: RunSteps;
  readonly #history: ClientHistory;
  readonly #members: readonly MemberProcess[];
  readonly #clients: readonly Client[];
  readonly #faults: Record<string, number> = {};
  #leader: string | null = null;
  #jobHolder: Client | undefined;
  #isOver = false;

  constructor(options: TortureClientsOptions, addresses: Addresses, release: string | null) {
    this.#options = options;
    this.#addresses = addresses;
    this.#release = release;
    this.#steps = new RunSteps(options.printProgress);
    this.#history = new ClientHistory(this.#steps.violate);
    this.#members = NAMES.map((id, at) => this.#member(id, at));
    this.#clients = Array.from({ length: options.clientCount }, (_, at) => this.#client(at + 1));
  }

  async run() {
    const { forMs } = this.#options;
    for (const [at, { proxies }] of this.#clients.entries())
      for (const [member, proxy] of proxies.entries()) await proxy.listen(this.#portOf(at + 1, member));
    for (const each of this.#processes) each.start();
    await this.#steps.step('Starting members and clients', () => this.#progress());
    await this.#steps.step('Waiting until no member replays commands', () => this.#leaveCallsBehind());
    const endMs = performance.now() + forMs;
    const [rollBack] = await Promise.all([
      this.#backUp(),
      this.#injectFaults(memberFaults, 'members', endMs, (...given) => this.#hitMember(...given)),
      this.#injectFaults(clientFaults, 'clients', endMs, (...given) => this.#hitClient(...given)),
    ]);
    await this.#steps.step('Comparing the ledger with the reports', () => this.#checkFinalState());
    const { counts } = this.#history;
    await this.#steps.step('Restoring the backup into a new cluster', () => this.#restore(rollBack));
    await this.#steps.step('Using the restored cluster', () => this.#progress());
    await this.#steps.step('Comparing the restored ledger with the reports', () => this.#checkFinalState());
    this.#history.checkLocks();
    return { ...counts, faults: this.#faults, violations: [...this.#steps.violations] };
  }

  async end(): Promise<void> {
    this.#isOver = true;
    await Promise.all(this.#processes.map((each) => each.kill()));
    await Promise.all(this.#clients.flatMap(({ proxies }) => proxies.map((proxy) => proxy.close())));
  }

  get #processes() {
    return [...this.#members, ...this.#clients.map((client) => client.process)];
  }

  /** Client 0 stands for the ports of the members themselves. */
  #portOf(client: number, member: number): number {
    return this.#addresses.firstPort + client * NAMES.length + member;
  }

  #endpointsOf(client: number): string[] {
    return NAMES.map((_, member) => `127.0.0.1:${this.#portOf(client, member)}`);
  }

  #member(id: string, at: number): MemberProcess {
    const { network, peers } = this.#addresses;
    const options: MemberOptions = {
      id,
      peers,
      dataDir: join(this.#options.directory, id),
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
      if (report.kind === 'leader' && report.leaderId === program.options.id) this.#leader = id;
      if (report.kind === 'token') this.#history.addLeaderToken(report.token);
      if (report.kind === 'stalled') this.#history.addStall(report.command);
    };
    const program = { path: this.#release ?? CONNECT_MEMBER, options, proxyPorts: network.proxyPortsFor(id) };
    return new MemberProcess(program, this.#steps, onReport);
  }

  #client(number: number): Client {
    const options: ClientOptions = { endpoints: this.#endpointsOf(number), secret: SECRET };
    const onReport = (reports: readonly ClientReport[]) => {
      for (const report of reports) this.#history.add(report);
      if (reports.some((report) => report.kind === 'held' && report.name === 'job')) this.#jobHolder = client;
    };
    const program = { path: CONNECT_CLIENT, options, proxyPorts: {} };
    const client: Client = {
      process: new ReportingProcess(`client ${number}`, program, { onReport, onCrash: this.#steps.violate }),
      proxies: NAMES.map((_, member) => new LinkProxy(this.#portOf(0, member))),
    };
    return client;
  }

  /** Commands may change only once no log holds calls. With `from`, that takes an upgrade. */
  async #leaveCallsBehind(): Promise<void> {
    if (this.#release !== null) await upgrade(this.#members, this.#release, this.#options.random.fork('up'));
    for (const member of this.#members)
      await member.ask({ kind: 'status' }, (status) => status.hasRecovered && !status.replaysCommands);
  }

  /** Backs up at a random time among the faults, as `raftchart admin backup` does. */
  async #backUp(): Promise<RollBack> {
    const { forMs, random } = this.#options;
    const admin = { endpoints: this.#endpointsOf(0), secret: ADMIN_SECRET };
    await pause(Math.max(forMs, 2 * PAUSE_MS.members) * random.fork('backup').fraction());
    let rollBack: RollBack = () => {};
    await this.#steps.step('Backing up', () =>
      withRetries(() => {
        rollBack = this.#history.beginBackup();
        return replaceBackup(this.#backupFile, (chunk) =>
          askCluster(admin, { command: 'backup', allowMissing: false }, { chunk }),
        );
      }, 'a backup'),
    );
    return rollBack;
  }

  get #backupFile(): string {
    return join(this.#options.directory, 'cluster.backup');
  }

  /** The members keep their addresses. No client runs until the restored data has been read. */
  async #restore(rollBack: RollBack): Promise<void> {
    await Promise.all(this.#processes.map((each) => each.kill()));
    this.#history.leaveCluster();
    const { peers } = this.#addresses;
    for (const { name: id, program } of this.#members) {
      const dataDir = join(this.#options.directory, `restored-${id}`);
      await restoreBackup(this.#backupFile, dataDir);
      program.options = { ...program.options, id, peers, dataDir, joinExisting: false };
    }
    for (const member of this.#members) member.start();
    const client = connect({ endpoints: this.#endpointsOf(0), secret: SECRET });
    const [{ held, pending }, commands = 0, updates = 0] = await withRetries(() =>
      Promise.all([
        client.locks.query(),
        openMachine<Ledger>(client, 'ledger').state.totals.get('commands'),
        openMap<number>(client, 'counters').get('updates'),
      ]),
    ).finally(() => client.close());
    if (held.length + pending.length > 0) this.#steps.violate('A lock has survived the restore.');
    rollBack({ commands, updates });
    for (const { process } of this.#clients) process.start();
  }

  /** Injects each fault once, and then random ones. The clients must make progress after each. */
  async #injectFaults<Fault extends string>(
    faults: readonly Fault[],
    side: keyof typeof PAUSE_MS,
    endMs: number,
    hit: (fault: Fault, random: SeededRandom) => Promise<void>,
  ): Promise<void> {
    const random = this.#options.random.fork(side);
    for (let round = 0; round < faults.length || performance.now() < endMs; round += 1) {
      if (this.#steps.violations.length > 0) return;
      await pause(PAUSE_MS[side] * random.fraction());
      await hit(faults[round] ?? random.pick(faults), random);
    }
  }

  async #hitMember(fault: (typeof memberFaults)[number], random: SeededRandom): Promise<void> {
    const { network } = this.#addresses;
    const any = random.pick(this.#members);
    const member = (random.chance(0.7) && this.#members.find(({ name }) => name === this.#leader)) || any;
    const target = fault === 'deploy' ? { name: 'one by one' } : member;
    await this.#inject(`${fault} member`, target, random, async (wait) => {
      if (fault === 'deploy') return await deploy(this.#members, random, wait);
      if (fault === 'replace') return await replace(this.#members, member);
      if (fault !== 'cut') return await interrupt(fault, member, wait);
      // Its clients still reach it, and must notice that it has no leader.
      network.isolate(member.name);
      await wait();
      network.restore();
    });
  }

  async #hitClient(fault: (typeof clientFaults)[number], random: SeededRandom): Promise<void> {
    const any = random.pick(this.#clients);
    const { process: client, proxies } = (random.chance(0.7) && this.#jobHolder) || any;
    await this.#inject(`${fault} client`, client, random, async (wait) => {
      if (fault === 'kill' || fault === 'pause') return await interrupt(fault, client, wait);
      for (const proxy of proxies) proxy.cut('inbound');
      if (fault === 'cut') for (const proxy of proxies) proxy.cut('outbound');
      await wait();
      // The responses that were held are lost.
      if (fault === 'reset') for (const proxy of proxies) proxy.reset();
      for (const proxy of proxies) proxy.restore();
    });
  }

  #inject(
    kind: string,
    { name }: { readonly name: string },
    random: SeededRandom,
    act: (wait: () => Promise<void>) => Promise<void>,
  ): Promise<void> {
    const forMs = Math.round(FAULT_MS * random.fraction());
    const { acknowledged, locks } = this.#history.counts;
    this.#faults[kind] = (this.#faults[kind] ?? 0) + 1;
    const title = `After ${acknowledged} commands and ${locks} locks: ${kind} (${name}) for ${forMs} ms`;
    return this.#steps.step(title, () => act(() => pause(forMs)).then(() => this.#progress()));
  }

  /** Resolves when a further command has been acknowledged, and a further lock has been granted. */
  #progress(): Promise<void> {
    const before = this.#history.counts;
    return this.#until(() => {
      const { acknowledged, locks } = this.#history.counts;
      return acknowledged > before.acknowledged && locks > before.locks;
    });
  }

  async #until(isDone: () => boolean): Promise<void> {
    while (!isDone() && !this.#isOver && this.#steps.violations.length === 0) await pause(POLL_MS);
  }

  async #checkFinalState(): Promise<void> {
    const history = this.#history;
    // Repeated, because a client that has just been started may not listen yet.
    await this.#until(() => {
      for (const client of this.#clients) client.process.send('finish');
      return history.finished.size === this.#clients.length;
    });
    const client = connect({ endpoints: this.#endpointsOf(0), secret: SECRET });
    try {
      const commands = await this.#checkReplicas();
      const updates = await withRetries(() => openMap<number>(client, 'counters').get('updates'));
      await this.#until(
        () => history.haveWatched('commands', commands) && history.haveWatched('updates', updates ?? 0),
      );
    } finally {
      await client.close();
    }
  }

  /** Checks each member's own replica, all at the same log index. Returns the number of applied commands. */
  async #checkReplicas(): Promise<number> {
    const statuses = await Promise.all(this.#members.map((member) => member.ask({ kind: 'replica' })));
    if (new Set(statuses.map(({ lastApplied }) => lastApplied)).size > 1) return await this.#checkReplicas();
    // The leader could give out any index of its log as a token.
    this.#history.addLeaderToken(statuses[0]?.lastApplied ?? 0);
    const [first] = statuses.map(({ replica }) => replica);
    for (const [at, { replica }] of statuses.entries()) {
      this.#history.checkCommands(new Map(replica?.entries));
      if (!isDeepStrictEqual(replica, first))
        this.#steps.violate(`The replicas of ${NAMES[0]} and ${NAMES[at]} differ.`);
    }
    return first?.entries.length ?? 0;
  }
}

async function interrupt(
  fault: 'kill' | 'pause',
  target: Pick<ReportingProcess<unknown>, 'kill' | 'signal' | 'start'>,
  wait: () => Promise<void>,
): Promise<void> {
  if (fault === 'kill') await target.kill();
  else target.signal('SIGSTOP');
  await wait();
  if (fault === 'kill') target.start();
  else target.signal('SIGCONT');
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

export function textOfClients(result: TortureClientsResult): string {
  const { locks, acknowledged, refused, stalled, watchEvents, errors, faults, violations } = result;
  const listed = (counts: Readonly<Record<string, number>>) =>
    Object.entries(counts)
      .map(([name, count]) => `${name} ${count}`)
      .join(', ') || 'none';
  return [
    `faults: ${listed(faults)}`,
    `${locks} locks held, ${acknowledged} commands acknowledged and ${refused} refused, ${watchEvents} watch events`,
    `${stalled} commands stalled a leader`,
    `errors that clients got: ${listed(errors)}`,
    ...(violations.length === 0
      ? ['No violation was found.']
      : violations.map((text) => `VIOLATION: ${text}`)),
  ].join('\n');
}
