/** The links of a client: to the endpoints that it was given, and to the addresses that members advertise. */

import { MemberLink, type MemberLinkDependencies } from './member-link.ts';
import type { OpenConnection } from './protocol.ts';

export interface Endpoints {
  readonly endpoints: ReadonlyMap<string, OpenConnection>;
  /** For an address that a member has advertised. Undefined if the address cannot be used. */
  readonly dialler: (address: string) => OpenConnection | undefined;
}

export class KnownMembers {
  all: readonly MemberLink[];
  /** One link for each endpoint. They are never dropped, because a new member may appear behind one. */
  readonly given: readonly MemberLink[];
  readonly #endpoints: Endpoints;
  readonly #link: (endpoint: string, open: OpenConnection) => MemberLink;
  #advertised: readonly string[] = [];

  constructor(endpoints: Endpoints, common: Omit<MemberLinkDependencies, 'open'>) {
    this.#endpoints = endpoints;
    this.#link = (endpoint, open) => new MemberLink(endpoint, { ...common, open });
    this.given = [...endpoints.endpoints].map(([endpoint, open]) => this.#link(endpoint, open));
    this.all = this.given;
  }

  /** Whether the client has a way to the leader other than luck with a load balancer. */
  get hasAlternatives(): boolean {
    const isLearned = ({ endpoint }: MemberLink) => !this.#endpoints.endpoints.has(endpoint);
    return this.given.length > 1 || this.all.some((link) => isLearned(link) && link.role !== 'unreachable');
  }

  /** Only a complete list removes addresses: a member without a leader may be far behind. */
  learn(addresses: readonly string[] = [], isComplete = false): void {
    if (addresses.length === 0) return;
    this.#advertised = isComplete ? addresses : [...new Set([...this.#advertised, ...addresses])];
  }

  /** Whether the endpoint may lead to another member on each connection. */
  mayBeBalancer({ endpoint }: MemberLink): boolean {
    const isOneOfFew = this.given.length < Math.max(2, this.#advertised.length);
    return isOneOfFew && this.#endpoints.endpoints.has(endpoint) && !this.#advertised.includes(endpoint);
  }

  /**
   * Adds and drops links to match what was learned. A load balancer gets a second link, which looks for the
   * leader while the first one is in use.
   */
  update(current: MemberLink | null): void {
    const { endpoints, dialler } = this.#endpoints;
    const wanted = new Set(this.#advertised.filter((address) => !endpoints.has(address)));
    for (const link of this.given) if (this.mayBeBalancer(link) && !link.isDenied) wanted.add(link.endpoint);
    const others = this.all.slice(this.given.length);
    const kept = others.filter((link) => wanted.delete(link.endpoint) || link === current);
    const added = [...wanted].flatMap((address) => {
      const open = endpoints.get(address) ?? dialler(address);
      return open === undefined ? [] : this.#link(address, open);
    });
    this.all = [...this.given, ...kept, ...added];
    for (const link of others) if (!kept.includes(link)) link.stream?.close('');
  }
}
