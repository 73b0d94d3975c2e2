/** The two systems under comparison. They differ only in their programs, and in the flag for backups. */

import { join } from 'node:path';
import { freePortRun } from '../../../runtime/server/command-line/start/cluster-ports.ts';
import { type AtEnd, newDirectory } from '../../setup/new-directory.ts';
import { ETCD_35 } from '../../setup/programs.ts';
import { PROGRAM } from '../server/server-process.ts';
import { retried, until } from './observations.ts';
import { argumentsOf, type Flags, run, Server } from './server.ts';

export interface Product {
  readonly name: 'raftchart' | 'etcd';
  readonly serve: readonly string[];
  /** The program that has `snapshot restore`. */
  readonly utility: readonly string[];
  /** With these, `etcdctl snapshot save` yields a file in etcd's format. */
  readonly backupFlags: Flags;
}

export const RAFTCHART: Product = {
  name: 'raftchart',
  serve: [process.execPath, PROGRAM, 'serve'],
  utility: [process.execPath, PROGRAM],
  backupFlags: { 'snapshot-format': 'etcd' },
};

export const ETCD: Product = {
  name: 'etcd',
  // Each call of etcdctl with a user logs in, which takes 100 ms at the default cost.
  serve: [join(ETCD_35, 'etcd'), '--bcrypt-cost=4'],
  utility: [join(ETCD_35, 'etcdutl')],
  backupFlags: {},
};

/** etcd's defaults, which rarely cause an election on a busy machine. */
const TIMING = { 'heartbeat-interval': '100', 'election-timeout': '1000' };

export type Servers<Count extends number, Found extends Server[] = []> = Found['length'] extends Count
  ? Found
  : Servers<Count, [...Found, Server]>;

/** The flags that tell a server which cluster it belongs to. `snapshot restore` takes the same. */
export const clusterFlags = (server: Server, members: readonly Server[]): Flags => ({
  name: server.name,
  'data-dir': server.dataDir,
  'initial-advertise-peer-urls': server.peerUrl,
  'initial-cluster': members.map(({ name, peerUrl }) => `${name}=${peerUrl}`).join(','),
});

export const listenFlags = ({ url, peerUrl }: Server): Flags => ({
  'listen-client-urls': url,
  'advertise-client-urls': url,
  'listen-peer-urls': peerUrl,
  ...TIMING,
});

type Setup = (system: System) => Promise<Server>;

const plain: Setup = (system) => system.single();

export const withoutQuorum: Setup = async (system) => loseQuorum(await system.cluster(2));

/** The servers and files of one product in one scenario. */
export class System {
  readonly directory: string;
  readonly backupFlags: Flags;
  readonly #product: Product;
  readonly #atEnd: AtEnd;
  readonly #ofAllScenarios: System;
  readonly #sharedServers = new Map<Setup, Promise<Server>>();
  #serverCount = 0;

  constructor(product: Product, atEnd: AtEnd, ofAllScenarios?: System) {
    this.#product = product;
    this.#atEnd = atEnd;
    this.directory = newDirectory(atEnd);
    this.backupFlags = product.backupFlags;
    this.#ofAllScenarios = ofAllScenarios ?? this;
  }

  /** The server that all scenarios with this setup use. Use keys of your own, and change nothing else. */
  shared(setup: Setup = plain): Promise<Server> {
    const owner = this.#ofAllScenarios;
    const server = owner.#sharedServers.get(setup) ?? setup(owner);
    owner.#sharedServers.set(setup, server);
    return server;
  }

  /** A real etcd, as the source or the destination of a migration. */
  etcd(): System {
    return new System(ETCD, this.#atEnd);
  }

  /** A server with free ports and a new directory, which has no flags yet. */
  async server(name: string, scheme = 'http'): Promise<Server> {
    const dataDir = join(this.directory, `data-${++this.#serverCount}`);
    const port = await freePortRun(2);
    const [url, peerUrl] = [`${scheme}://127.0.0.1:${port}`, `${scheme}://127.0.0.1:${port + 1}`];
    const server = new Server(this.#product.serve, { name, url, peerUrl, dataDir });
    this.#atEnd(() => server.stop());
    return server;
  }

  /** The servers n1, n2 and so on of a new cluster, not yet started. */
  async plan<Count extends number>(count: Count, flags: Flags = {}, scheme = 'http') {
    const servers: Server[] = [];
    while (servers.length < count) servers.push(await this.server(`n${servers.length + 1}`, scheme));
    for (const server of servers)
      server.flags = { ...clusterFlags(server, servers), ...listenFlags(server), ...flags };
    return servers as Server[] & Servers<Count>;
  }

  async cluster<Count extends number>(count: Count, flags: Flags = {}) {
    const servers = await this.plan(count, flags);
    await startAll(servers);
    return servers;
  }

  async single(flags: Flags = {}): Promise<Server> {
    return (await this.cluster(1, flags))[0];
  }

  utility(...words: string[]): Promise<string> {
    return run([...this.#product.utility, ...words]);
  }

  /** Writes the data directory of each server. */
  async restore(file: string, servers: readonly Server[], flags: Flags = {}): Promise<void> {
    for (const server of servers)
      await this.utility(
        'snapshot',
        'restore',
        file,
        ...argumentsOf({ ...clusterFlags(server, servers), ...flags }),
      );
  }

  /** Runs `member add`, and starts the new server with the variables that it prints. */
  async join(member: Server, name: string, ...more: string[]): Promise<Server> {
    const server = await this.server(name);
    const command = ['member add', name, `--peer-urls=${server.peerUrl}`, ...more].join(' ');
    const printed = await retried(() => member.etcdctl(command));
    const variables = [...printed.matchAll(/^(ETCD_\w+)="(.*)"$/gm)].map(([, key, value]) => [key, value]);
    server.flags = { 'data-dir': server.dataDir, ...listenFlags(server) };
    return server.start(Object.fromEntries(variables)).serves('/version');
  }
}

export async function startAll(servers: readonly Server[]): Promise<void> {
  await Promise.all(servers.map((server) => server.start().serves()));
}

/** Returns the leader first. */
export function byRole<Members extends Server[]>(servers: Members): Promise<Members> {
  return until('a server leads', async () => {
    for (const server of servers) {
      const { leader, header } = await server.api.maintenance.status({});
      if (leader === header?.memberId)
        return [server, ...servers.filter((other) => other !== server)] as Members;
    }
    return false;
  });
}

/** Kills the other member of a cluster of two, and waits until the survivor has noticed. */
export async function loseQuorum([survivor, other]: Servers<2>): Promise<Server> {
  await other.stop();
  await until('the leader is lost', async () =>
    (await survivor.get('/metrics')).includes('\netcd_server_has_leader 0'),
  );
  return survivor;
}
