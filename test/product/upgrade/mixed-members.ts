/** Nodes, hosts and clients in this process, each of the previous release or of this build. */

import { join } from 'node:path';
import { expect, onTestFinished } from 'vitest';
import { createPeerCodec } from '../../../generated/messages/peer-codec.ts';
import type { NodeId } from '../../../generated/vocabulary.ts';
import { defined } from '../../../runtime/base/assert.ts';
import * as client from '../../../runtime/entry-points/client.ts';
import * as current from '../../../runtime/entry-points/node.ts';
import { zlibChecksum } from '../../../runtime/node/base/zlib-checksum.ts';
import { AddressBook } from '../../../runtime/node/transport/address-book.ts';
import { sealedEntryCodec } from '../../../runtime/raft/storage/entry-codec.ts';
import { freePortRun } from '../../../runtime/server/command-line/start/cluster-ports.ts';
import { all } from '../../runtime/actors/opened-actors.ts';
import { whenPossible } from '../../runtime/groups/opened-hosts.ts';
import { unpack } from '../../runtime/node/storage/released-data.ts';
import { peersNamed } from '../../runtime/node/storage/released-peers.ts';
import { newDirectory } from '../../setup/new-directory.ts';
import { type Build, loadRelease } from './released-source.ts';

const libraries = { current: { ...current, client }, released: (await loadRelease()).library };

type Library = (typeof libraries)['current'];
type Kind = 'openNode' | 'openHost';

/** The machine whose calls are in the logs of format 6. */
const shopOf = ({ defineMachine, map }: Library) =>
  defineMachine({
    name: 'shop',
    state: { stock: map<number>() },
    commands: {
      add({ stock }, { sku, count }: { sku: string; count: number }) {
        stock.set(sku, (stock.get(sku) ?? 0) + count);
        return stock.get(sku);
      },
    },
  });

/** A member or a client, with its library. */
interface User<Target = current.RaftNode | current.RaftHost | client.RaftClient> {
  readonly library: Library;
  readonly target: Target;
}

const machineOf = ({ library, target }: User) => library.openMachine(target, shopOf(library));
const stockOf = async (user: User) => [...(await whenPossible(() => machineOf(user).state.stock.entries()))];
const add = (user: User, sku: string) => whenPossible(() => machineOf(user).commands.add({ sku, count: 1 }));

/** Members of `openNode` or `openHost`, and a client of each release that stays through their restarts. */
export class MixedMembers {
  readonly #kind: Kind;
  readonly #optionsOf: (id: string) => current.OpenNodeOptions & current.OpenHostOptions;
  readonly #members = new Map<string, User<current.RaftNode | current.RaftHost>>();
  readonly #clients: readonly User<client.RaftClient>[];
  readonly #problems: string[] = [];
  /** The peers to which each member is connected. */
  readonly #reachable = new Map<string, Set<string>>();
  readonly #keys: string[] = [];
  #fencingToken = 0;

  private constructor(kind: Kind, directory: string, peers: Record<string, string>, firstClientPort: number) {
    const endpointOf = (id: string) => `127.0.0.1:${firstClientPort + Object.keys(peers).indexOf(id)}`;
    this.#kind = kind;
    this.#optionsOf = (id) => ({
      id,
      dataDir: join(directory, id),
      clusterToken: 'released',
      peers,
      clients: { listen: endpointOf(id) },
      // The release must not raise the versions by itself.
      machineVersionDelayMs: 2 ** 30,
      onProblem: ({ kind: problem }) => void this.#problems.push(problem),
    });
    const endpoints = Object.keys(peers).map(endpointOf);
    this.#clients = Object.values(libraries).map((library) => ({
      library,
      target: library.client.connect({ endpoints }),
    }));
    onTestFinished(async () => {
      await Promise.all(this.#clients.map(({ target }) => target.close({ timeoutMs: 0 })));
      await Promise.all([...this.#members.values()].map(({ target }) => target.close()));
    });
  }

  /** The members have their directories from an archive. None runs yet. */
  static async withOldData<Expected>(kind: Kind, format: number, ids: readonly string[]) {
    const { directory, expected } = unpack<Expected>(format, ids);
    const peers = await peersNamed(ids, [AddressBook, libraries.released.AddressBook]);
    return { members: new MixedMembers(kind, directory, peers, await freePortRun(ids.length)), expected };
  }

  async start(id: string, build: Build): Promise<void> {
    await this.#members.get(id)?.target.close();
    const library = libraries[build];
    const reachable = new Set<string>();
    this.#reachable.set(id, reachable);
    const target = await library[this.#kind]({
      ...this.#optionsOf(id),
      machines: [shopOf(library)],
      onReachable: (peer, isReachable) => void (isReachable ? reachable.add(peer) : reachable.delete(peer)),
    });
    this.#members.set(id, { library, target });
  }

  /** Every member and client writes to a machine, a map and, with hosts, a table, and holds a lock. */
  async expectToWork(): Promise<void> {
    // The members are first, because a client cannot create the table.
    const users = [...this.#members.values(), ...this.#clients];
    const tables = this.#kind === 'openHost' ? await Promise.all(users.map(tableOf)) : [];
    for (const [at, user] of users.entries()) {
      const key = `~${this.#keys.length}`;
      await add(user, key);
      await whenPossible(() => mapOf(user).set(key, 1));
      await whenPossible(async () => await tables[at]?.set(key, 1));
      this.#keys.push(key);
      const token = await whenPossible(() => user.target.locks.request('rolled', (lock) => lock.token));
      expect(token).toBeGreaterThan(this.#fencingToken);
      this.#fencingToken = token;
    }
    const keys = this.#keys.toSorted();
    for (const user of users) {
      expect((await stockOf(user)).map(([sku]) => sku)).toEqual(expect.arrayContaining(keys));
      expect([...(await whenPossible(() => mapOf(user).entries())).keys()]).toEqual(keys);
    }
    for (const table of tables)
      expect((await whenPossible(() => all(table.entries()))).map(({ key }) => key)).toEqual(keys);
    for (const [at, user] of users.entries()) await expectScans(user, tables[at], keys);
    // No refusal of a peer, such as `wrongVersion`, persists.
    for (const peers of this.#reachable.values())
      await expect.poll(() => peers.size).toBe(this.#members.size - 1);
    expect(this.#problems.join()).not.toMatch(/otherHistory|otherFounders|lostData/);
  }

  stockAt(id: string) {
    return stockOf(defined(this.#members.get(id)));
  }

  hostAt(id: string) {
    const { library, target } = defined(this.#members.get(id));
    return { library, host: target as current.RaftHost };
  }
}

const mapOf = ({ library, target }: User) => library.openMap<number>(target, 'rolled');

/** Reads a machine by its name, and descending pages. */
async function expectScans(user: User, table: client.TableData<number> | undefined, keys: readonly string[]) {
  const last = { prefix: '~', reverse: true, limit: 1 };
  const { state } = user.library.openMachine<ReturnType<typeof shopOf>>(user.target, 'shop');
  expect(await whenPossible(() => state.stock.get('missing'))).toBeUndefined();
  expect([...(await whenPossible(() => mapOf(user).entries(last))).keys()]).toEqual(keys.slice(-1));
  if (table) expect(await whenPossible(() => all(table.entries(last)))).toMatchObject([{ key: keys.at(-1) }]);
}

const tableOf = ({ library, target }: User): Promise<client.TableData<number>> =>
  whenPossible(() =>
    'openGroup' in target
      ? library.openTable<number>(target, 'rolled', { splitBy: 'range' })
      : library.client.openTable<number>(target as client.RaftClient, 'rolled'),
  );

/** Enough concurrent calls that a node sends them in batches. */
const BURST_CALLS = 300;

/** Nodes that a program has constructed from a storage and a transport. */
export class AssembledNodes {
  readonly ids: readonly string[];
  readonly #directory = newDirectory();
  readonly #firstPort: number;
  readonly #nodes = new Map<string, User<current.RaftNode>>();
  #keyCount = 0;

  private constructor(ids: readonly string[], firstPort: number) {
    this.ids = ids;
    this.#firstPort = firstPort;
    onTestFinished(async () => {
      await Promise.all([...this.#nodes.values()].map(({ target }) => target.stop()));
    });
  }

  static async prepare(ids: readonly string[]): Promise<AssembledNodes> {
    return new AssembledNodes(ids, await freePortRun(ids.length));
  }

  async start(id: string, build: Build): Promise<void> {
    await this.#nodes.get(id)?.target.close();
    const library = libraries[build];
    const peers = new Map(
      this.ids.map((each, at) => [each as NodeId, { host: '127.0.0.1', port: this.#firstPort + at }]),
    );
    const identity = { clusterId: 'assembled', nodeId: id as NodeId };
    const system = { clock: library.systemClock, random: Math.random };
    const codec = sealedEntryCodec(createPeerCodec(zlibChecksum));
    const target = new library.RaftNode({
      id,
      voters: this.ids,
      addresses: Object.fromEntries([...peers].map(([each, { host, port }]) => [each, `${host}:${port}`])),
      machines: [shopOf(library)],
      storage: new library.FileStorage({ ...identity, directory: join(this.#directory, id), codec }),
      transport: new library.TcpTransport({
        ...identity,
        ...system,
        listen: defined(peers.get(identity.nodeId)),
        peers,
      }),
      ...system,
    });
    this.#nodes.set(id, { library, target });
    await target.start();
  }

  /** Every node sends a burst of commands. The leader logs their changes, and not their calls. */
  async expectToWork(): Promise<void> {
    for (const node of this.#nodes.values()) {
      const { commands } = machineOf(node);
      const skus = Array.from({ length: BURST_CALLS }, () => `~${this.#keyCount++}`);
      await Promise.all(skus.map((sku) => whenPossible(() => commands.add({ sku, count: 1 }))));
    }
    for (const node of this.#nodes.values()) {
      expect(await stockOf(node)).toHaveLength(this.#keyCount);
      expect(node.target.status().replaysCommands).toBe(false);
    }
  }
}
