/** Decides which links a partition cuts. */

import type { Fault } from './faults.ts';

/** The fields of a fault that describe the links. */
export type Cut = Pick<Fault, 'shape' | 'server' | 'other' | 'sides'>;

/** True if packets from one server to the other are lost. Servers are given by their numbers. */
export function isCut(fault: Cut, servers: number, from: number, to: number): boolean {
  const side = (server: number) => (fault.sides >>> server) & 1;
  const { server, other } = fault;
  switch (fault.shape) {
    case 'split':
      return side(from) !== side(to);
    case 'isolate':
      return from === server || to === server;
    case 'deaf':
      return to === server;
    case 'mute':
      return from === server;
    case 'oneWay':
      return from === server && to === other;
    case 'ring':
      return ![1, servers - 1].includes((from - to + servers) % servers);
    case 'bridge':
      return side(from) !== side(to) && from !== server && to !== server;
  }
}

/**
 * The links that are cut at present. Partitions may overlap, so each link counts the partitions that cut it.
 */
export class Cuts {
  readonly #servers: number;
  readonly #counts: Int32Array;

  constructor(servers: number) {
    this.#servers = servers;
    this.#counts = new Int32Array(servers * servers);
  }

  isOpen(from: number, to: number): boolean {
    return this.#counts[from * this.#servers + to] === 0;
  }

  /** `by` is 1 to begin the partition, and -1 to end it. */
  change(fault: Cut, by: 1 | -1): void {
    for (let from = 0; from < this.#servers; from += 1) {
      for (let to = 0; to < this.#servers; to += 1) {
        if (from !== to && isCut(fault, this.#servers, from, to)) this.add(from, to, by);
      }
    }
  }

  add(from: number, to: number, by: 1 | -1): void {
    const link = from * this.#servers + to;
    this.#counts[link] = (this.#counts[link] as number) + by;
  }

  restoreAll(): void {
    this.#counts.fill(0);
  }
}
