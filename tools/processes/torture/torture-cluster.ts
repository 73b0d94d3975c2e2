/** The servers of a run, and the network between them. */

import { freePortRun } from '../../../runtime/server/command-line/start/cluster-ports.ts';
import { membersFrom, serverNames } from '../../../runtime/server/command-line/start/members.ts';
import { COMMAND_LINE } from '../../build/built-program.ts';
import { Network } from './network.ts';
import { TortureServer } from './torture-server.ts';

export interface ClusterOptions {
  readonly directory: string;
  readonly serverCount: number;
  readonly traces: boolean;
  /** If true, the servers use TLS between them. */
  readonly usesTls?: boolean;
  /** The program `raftchart`. Default: the one in dist/. */
  readonly program?: string;
  /** As in TortureServerOptions. */
  readonly releasedProgram?: string | null;
  /** Called with a sentence if a server exits by itself although its disk works. */
  readonly onUnexpectedExit: (sentence: string) => void;
}

export class TortureCluster {
  readonly servers: readonly TortureServer[];
  /** The fault `new-member` adds this server to the cluster and removes it again. Clients do not use it. */
  readonly extraServer: TortureServer;
  readonly network: Network;

  /** Also runs if the process ends early, because the servers must not outlive it. */
  readonly #killAll = () => Promise.all([...this.servers, this.extraServer].map((server) => server.kill()));

  private constructor(all: readonly TortureServer[], network: Network) {
    this.servers = all.slice(0, -1);
    this.extraServer = all.at(-1) as TortureServer;
    this.network = network;
    process.once('exit', this.#killAll);
  }

  /** Chooses ports and opens the network. Does not start the servers. */
  static async prepare({
    directory,
    serverCount,
    traces,
    usesTls = false,
    program = COMMAND_LINE,
    releasedProgram = null,
    onUnexpectedExit,
  }: ClusterOptions): Promise<TortureCluster> {
    const names = [...serverNames(serverCount), 'extra'];
    const firstPort = await freePortRun(names.length * (names.length + 1));
    const members = membersFrom(firstPort, names).map(({ peer, ...member }) => ({
      ...member,
      peer: usesTls ? { ...peer, isTls: true as const } : peer,
    }));
    const network = await Network.open(
      new Map(members.map(({ name, peer }) => [name, peer.port])),
      firstPort + 2 * names.length,
    );
    const servers = members.map((member, position) => {
      const joinsLater = position === serverCount;
      const initialMembers = joinsLater ? members : members.slice(0, serverCount);
      const proxyPorts = network.proxyPortsFor(member.name);
      const settings = { joinsLater, traces, program, releasedProgram, onUnexpectedExit };
      return new TortureServer({ member, initialMembers, directory, proxyPorts, ...settings });
    });
    return new TortureCluster(servers, network);
  }

  get names(): readonly string[] {
    return this.servers.map(({ name }) => name);
  }

  /**
   * The traces of all servers. The extra server has one for each time that it joined, because its disk was
   * new.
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

  /** The leader that most servers name. Null if no server names one. */
  get leader(): string | null {
    const votes = new Map<string, number>();
    for (const { isServing, leaderId } of this.servers)
      if (isServing && leaderId !== null) votes.set(leaderId, (votes.get(leaderId) ?? 0) + 1);
    const [most] = [...votes].sort(([, one], [, other]) => other - one);
    return most?.[0] ?? null;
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
