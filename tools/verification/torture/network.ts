/** The network between the servers: one proxy for each server and each other server that it dials. */

import { freePortRun } from '../../../runtime/server/command-line/start/cluster-ports.ts';
import { LinkProxy } from './link-proxy.ts';
import type { ProxyPorts } from './proxy-ports.ts';

/** No byte from the first server reaches the second one. */
export type Cut = readonly [from: string, to: string];

interface Link {
  readonly from: string;
  readonly to: string;
  readonly peerPort: number;
  readonly port: number;
  readonly proxy: LinkProxy;
}

export class Network {
  readonly #links: readonly Link[];

  private constructor(links: readonly Link[]) {
    this.#links = links;
  }

  /**
   * `peerPorts` are the ports on which the servers listen for each other, by their names. `firstPort` is the
   * first of n * (n - 1) consecutive free ports for the proxies of n servers.
   */
  static async open(peerPorts: ReadonlyMap<string, number>, firstPort: number): Promise<Network> {
    const names = [...peerPorts.keys()];
    const pairs = names.flatMap((from) => names.filter((to) => to !== from).map((to) => ({ from, to })));
    const links = pairs.map(({ from, to }, i) => {
      const peerPort = peerPorts.get(to) as number;
      return { from, to, peerPort, port: firstPort + i, proxy: new LinkProxy(peerPort) };
    });
    await Promise.all(links.map(({ proxy, port }) => proxy.listen(port)));
    return new Network(links);
  }

  /** Chooses free ports for processes that use the library. `peers` is the value for their `peers` option. */
  static async between(names: readonly string[]) {
    const firstPort = await freePortRun(names.length ** 2);
    const ports = new Map(names.map((name, position) => [name, firstPort + position]));
    const peers = Object.fromEntries([...ports].map(([name, port]) => [name, `127.0.0.1:${port}`]));
    return { network: await Network.open(ports, firstPort + names.length), peers };
  }

  /** The ports of the proxies that `name` dials to reach the others. */
  proxyPortsFor(name: string): ProxyPorts {
    const links = this.#links.filter(({ from }) => from === name);
    return Object.fromEntries(links.map(({ peerPort, port }) => [peerPort, port]));
  }

  /** Holds all bytes from the first server of each cut to the second, whichever of them has dialled. */
  cut(cuts: readonly Cut[]): void {
    for (const { from, to, proxy } of this.#links) {
      if (cuts.some(([sender, receiver]) => sender === from && receiver === to)) proxy.cut('outbound');
      if (cuts.some(([sender, receiver]) => sender === to && receiver === from)) proxy.cut('inbound');
    }
  }

  /** Holds all bytes from and to this server. */
  isolate(name: string): void {
    this.cut(this.#linksOf([name]).map(({ from, to }) => [from, to]));
  }

  /** Delays all bytes from and to these servers. */
  delay(names: readonly string[], delayMs: number): void {
    for (const { proxy } of this.#linksOf(names)) proxy.delay(delayMs);
  }

  /** Resets all connections from and to these servers. */
  reset(names: readonly string[]): void {
    for (const { proxy } of this.#linksOf(names)) proxy.reset();
  }

  restore(): void {
    for (const { proxy } of this.#links) proxy.restore();
  }

  async close(): Promise<void> {
    await Promise.all(this.#links.map(({ proxy }) => proxy.close()));
  }

  #linksOf(names: readonly string[]): readonly Link[] {
    return this.#links.filter(({ from, to }) => names.includes(from) || names.includes(to));
  }
}
