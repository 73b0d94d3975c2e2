/** Spreads parts and their leaders evenly over the hosts. */

import type { PartRecord } from './table-record.ts';

type Members = Pick<PartRecord, 'members'>;

export class HostLoad {
  /** The number of parts of each host, and of those that it leads. */
  readonly #copies: Map<string, number>;
  readonly #leads: Map<string, number>;
  readonly #isReachable: (host: string) => boolean;

  constructor(hosts: readonly string[], parts: readonly Members[], isReachable = (_: string) => true) {
    this.#isReachable = isReachable;
    this.#copies = new Map(hosts.map((host) => [host, 0]));
    this.#leads = new Map(this.#copies);
    for (const part of parts) this.#add(part);
  }

  /**
   * The hosts for the next new part. The first one leads. Hosts that do not answer get a copy only if there
   * are too few others.
   */
  place(copies: number): readonly string[] {
    const hosts = this.#answeringFirst([...this.#copies.keys()].sort(by(this.#copies)));
    const members = this.withLeader(hosts.slice(0, copies));
    this.#add({ members });
    return members;
  }

  /** Puts the host first that leads the fewest parts, of those that answer. */
  withLeader(members: readonly string[]): readonly string[] {
    return this.#answeringFirst([...members].sort(by(this.#leads)));
  }

  /**
   * Other hosts for a part, or another leader: if one of its hosts has at least two parts more than a host
   * without a copy, or leads at least two more than another of its hosts. Hosts that do not answer get no
   * copies, because the part would then depend on all of its others.
   */
  fairer({ members }: Members): readonly string[] | null {
    const hosts = [...this.#copies.keys()].sort(by(this.#copies));
    const least = hosts.find((host) => !members.includes(host) && this.#isReachable(host));
    const most = hosts.findLast((host) => members.includes(host));
    if (least !== undefined && most !== undefined && by(this.#copies)(most, least) >= 2)
      return this.withLeader(members.map((host) => (host === most ? least : host)));
    const [leader] = members;
    const [next] = this.withLeader(members);
    if (leader === undefined || next === undefined) return null;
    return by(this.#leads)(leader, next) < 2 ? null : this.withLeader(members);
  }

  #answeringFirst(hosts: readonly string[]): readonly string[] {
    const rank = (host: string) => (this.#isReachable(host) ? 0 : 1);
    return [...hosts].sort((one, other) => rank(one) - rank(other));
  }

  #add({ members }: Members): void {
    for (const host of members) this.#copies.set(host, (this.#copies.get(host) ?? 0) + 1);
    const [leader] = members;
    if (leader !== undefined) this.#leads.set(leader, (this.#leads.get(leader) ?? 0) + 1);
  }
}

function by(counts: ReadonlyMap<string, number>): (one: string, other: string) => number {
  return (one, other) => (counts.get(one) ?? 0) - (counts.get(other) ?? 0);
}
