/** The servers of a run, and the network between them. */

import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { freePortRun } from '../../../runtime/server/command-line/start/cluster-ports.ts';
import { membersFrom, serverNames } from '../../../runtime/server/command-line/start/members.ts';
import { COMMAND_LINE } from '../../build/built-program.ts';
import { issueCertificates } from './certificates.ts';
import type { Access } from './gateway.ts';
import { Network } from './network.ts';
import { TortureServer } from './torture-server.ts';

export interface ClusterOptions {
  readonly directory: string;
  readonly serverCount: number;
  /** If true, every server writes a trace. */
  readonly traces: boolean;
  /** If true, servers and clients use mutual TLS. */
  readonly usesTls?: boolean;
  /** If true, the run is going to enable authentication. */
  readonly usesAuth?: boolean;
  /** The `raftchart` binary. Default: the one in dist/. */
  readonly program?: string;
  /** As in TortureServerOptions. */
  readonly releasedProgram?: string | null;
  /** Called with a message if a server exits unexpectedly although its disk works. */
  readonly onUnexpectedExit: (message: string) => void;
  /** Called with a message if a server denies root a call, or sends a corrupt backup. */
  readonly onViolation?: (message: string) => void;
}

/** A TTL that outlasts the run, so that an auth token becomes invalid only through a change to its user. */
const LASTING_TOKENS = { 'auth-token-ttl': `${30 * 86_400}` };

export class TortureCluster {
  readonly servers: readonly TortureServer[];
  /** The fault `new-member` adds this server to the cluster and removes it again. Clients do not use it. */
  readonly extraServer: TortureServer;
  readonly network: Network;
  readonly access: Access;
  readonly backupPath: string;
  /** The number of backups that were checked. */
  backups = 0;
  readonly #options: ClusterOptions;

  /** Kills all servers. Also runs on process exit, because the servers must not outlive this process. */
  readonly #killAll = () => Promise.all([...this.servers, this.extraServer].map((server) => server.kill()));

  private constructor(
    all: readonly TortureServer[],
    network: Network,
    access: Access,
    options: ClusterOptions,
  ) {
    this.#options = options;
    this.access = access;
    this.backupPath = join(options.directory, 'backup.db');
    this.servers = all.slice(0, -1);
    this.extraServer = all.at(-1) as TortureServer;
    this.network = network;
    process.once('exit', this.#killAll);
  }

  /** Chooses ports and opens the network. Does not start the servers. */
  static async prepare(options: ClusterOptions): Promise<TortureCluster> {
    const { directory, serverCount, traces, onUnexpectedExit, onViolation = () => {} } = options;
    const { usesTls = false, program = COMMAND_LINE, releasedProgram = null } = options;
    const names = [...serverNames(serverCount), 'extra'];
    const firstPort = await freePortRun(names.length * (names.length + 1));
    const { flags = {}, ...tls } = usesTls ? issueCertificates(directory) : {};
    const scheme = usesTls ? { isTls: true as const } : {};
    const members = membersFrom(firstPort, names).map(({ name, client, peer }) => {
      return { name, client: { ...client, ...scheme }, peer: { ...peer, ...scheme } };
    });
    const network = await Network.open(
      new Map(members.map(({ name, peer }) => [name, peer.port])),
      firstPort + 2 * names.length,
    );
    const servers = members.map((member, position) => {
      const joinsLater = position === serverCount;
      const initialMembers = joinsLater ? members : members.slice(0, serverCount);
      const proxyPorts = network.proxyPortsFor(member.name);
      const settings = {
        joinsLater,
        securityFlags: { ...flags, ...(options.usesAuth && LASTING_TOKENS) },
        traces,
        program,
        releasedProgram,
        onUnexpectedExit,
      };
      return new TortureServer({ member, initialMembers, directory, proxyPorts, ...settings });
    });
    return new TortureCluster(servers, network, { ...tls, onDenied: onViolation }, options);
  }

  get names(): readonly string[] {
    return this.servers.map(({ name }) => name);
  }

  /**
   * The traces of all servers. The extra server has one for each time that it joined, because it starts with
   * an empty disk each time.
   */
  get tracePaths(): readonly string[] {
    return [...this.servers, this.extraServer].flatMap(({ tracePaths }) => tracePaths);
  }

  get endpoints(): readonly string[] {
    return this.servers.map(({ endpoint }) => endpoint);
  }

  named(names: readonly string[]): readonly TortureServer[] {
    return this.servers.filter(({ name }) => names.includes(name));
  }

  /** The leader that most servers report. Null if none reports one. */
  get leader(): string | null {
    const votes = new Map<string, number>();
    for (const { isServing, leaderId } of this.servers)
      if (isServing && leaderId !== null) votes.set(leaderId, (votes.get(leaderId) ?? 0) + 1);
    const [most] = [...votes].sort(([, one], [, other]) => other - one);
    return most?.[0] ?? null;
  }

  /** Verifies the file at `backupPath`, as an operator does. */
  async checkBackup(server: string): Promise<void> {
    const { program = COMMAND_LINE, onViolation } = this.#options;
    this.backups += 1;
    await promisify(execFile)(process.execPath, [program, 'snapshot', 'status', this.backupPath]).catch(
      ({ stderr }) => onViolation?.(`${server} has sent a damaged backup: ${stderr}`),
    );
  }

  /** Ends all faults, and starts all servers. */
  heal(): void {
    this.network.restore();
    for (const server of this.servers) {
      server.setDiskFaults('disk', {});
      server.setDiskFaults('power', {});
      server.resume();
      server.start();
    }
  }

  async destroy(): Promise<void> {
    await this.#killAll();
    process.off('exit', this.#killAll);
    await this.network.close();
  }
}
