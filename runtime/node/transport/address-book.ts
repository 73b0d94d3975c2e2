/** The members of the cluster, and the candidate addresses of each server. */

import type { MemberAddress, NodeId } from '../../../generated/vocabulary.ts';
import { addressIn, canonicalHost, hostAndPort } from './endpoint.ts';
import type { PeerAddress } from './tcp-transport-options.ts';

/** The longest address that fits into a hello, in bytes. */
const LONGEST_ADDRESS = 255;

/** An address at which a server may be reachable. */
export interface CandidateAddress extends PeerAddress {
  /** True for a seed address, at which any server may be listening. */
  readonly isGuess: boolean;
}

export interface KnownAddresses {
  /** The last known addresses. Until `replaceMembers` is called, these servers are also the members. */
  readonly lastKnown: ReadonlyMap<NodeId, PeerAddress>;
  /** Addresses of servers whose ids are not known. */
  readonly seeds: readonly PeerAddress[];
}

export class AddressBook {
  readonly #own: NodeId;
  readonly #lastKnown: ReadonlyMap<NodeId, PeerAddress>;
  readonly #seeds: readonly PeerAddress[];
  /** The members, with their addresses in the configuration. */
  #listed: ReadonlyMap<NodeId, string>;
  /** The addresses that servers have sent in their hellos. */
  readonly #advertised = new Map<NodeId, string>();
  /** The address at which each server was last reached. */
  readonly #reached = new Map<NodeId, PeerAddress>();

  constructor(own: NodeId, { lastKnown, seeds }: KnownAddresses) {
    this.#own = own;
    this.#lastKnown = lastKnown;
    this.#seeds = seeds;
    this.#listed = new Map([...lastKnown.keys()].map((id) => [id, '']));
  }

  /** The members, including this server if it is one. */
  get members(): ReadonlySet<NodeId> {
    return new Set(this.#listed.keys());
  }

  /**
   * The address that this server advertises to its peers; empty if it is unknown or too long. The address in
   * the startup options takes precedence over the one in the configuration, because the peers already know
   * the latter and the server may have moved.
   */
  get ownAddress(): string {
    const listed = this.#listed.get(this.#own) ?? '';
    const known = this.#lastKnown.get(this.#own);
    const isOutdated = known !== undefined && isReachableLike(known, addressIn(listed));
    const address = isOutdated ? hostAndPort(known) : listed;
    return Buffer.byteLength(address) > LONGEST_ADDRESS ? '' : address;
  }

  /** Returns the members whose addresses have changed. */
  replaceMembers(members: readonly MemberAddress[]): ReadonlySet<NodeId> {
    const before = this.#listed;
    this.#listed = new Map(members.map(({ id, address }) => [id, address]));
    const moved = members.filter(({ id, address }) => {
      const old = before.get(id);
      return old !== undefined && this.#preferred(id, old) !== this.#preferred(id, address);
    });
    for (const { id } of moved) this.#reached.delete(id);
    return new Set(moved.map(({ id }) => id));
  }

  /** Records the address that a server has sent in its hello; empty if it has sent none. */
  recordAdvertised(id: NodeId, address: string): void {
    if (address === '') this.#advertised.delete(id);
    else this.#advertised.set(id, address);
  }

  /** Records that the server was reached at this address, and forgets any other server that had it. */
  recordReached(id: NodeId, { host, port }: PeerAddress): void {
    const key = keyOf({ host, port });
    for (const [other, address] of this.#reached) if (keyOf(address) === key) this.#reached.delete(other);
    this.#reached.set(id, { host, port });
  }

  /** The address at which the server was last reached. */
  lastReachedAddress(id: NodeId): PeerAddress | undefined {
    return this.#reached.get(id);
  }

  /**
   * The addresses to try, in order: where the server was last reached, its address in the configuration, its
   * last known address, its advertised address, and the seeds. Invalid addresses are skipped.
   */
  addressesFor(id: NodeId): readonly CandidateAddress[] {
    const likely = [
      this.#reached.get(id),
      addressIn(this.#listed.get(id) ?? ''),
      this.#lastKnown.get(id),
      addressIn(this.#advertised.get(id) ?? ''),
    ];
    const candidates = new Map<string, CandidateAddress>();
    const add = (address: PeerAddress, isGuess: boolean) => {
      const key = keyOf(address);
      if (!candidates.has(key)) candidates.set(key, { ...address, isGuess });
    };
    for (const address of likely) if (address !== undefined) add(address, false);
    const taken = this.#addressesOfOthers(id);
    for (const seed of this.#seeds) if (!taken.has(keyOf(seed))) add(seed, true);
    return [...candidates.values()];
  }

  /** The addresses of all servers except this peer, including this server. */
  #addressesOfOthers(peer: NodeId): ReadonlySet<string> {
    const expected = [...this.#lastKnown].filter(([id]) => id === this.#own || this.#listed.has(id));
    const others = [...this.#reached, ...expected].filter(([id]) => id !== peer);
    return new Set(others.map(([, address]) => keyOf(address)));
  }

  /** The canonical form of the address that is tried first if the server has not been reached yet. */
  #preferred(id: NodeId, listed: string): string {
    const address = listed === '' ? this.#lastKnown.get(id) : addressIn(listed);
    return address === undefined ? listed : keyOf(address);
  }
}

/** Equal for all spellings of one address. */
const keyOf = ({ host, port }: PeerAddress) => hostAndPort({ host: canonicalHost(host), port });

/**
 * True if peers that can reach `listed` can also reach `known`. That is false if `known` is a loopback
 * address and `listed` is not, because each peer would then connect to its own machine.
 */
function isReachableLike(known: PeerAddress, listed: PeerAddress | undefined): boolean {
  if (listed === undefined) return true;
  return known.port !== 0 && (!isOnlyLocal(known) || isOnlyLocal(listed));
}

const isOnlyLocal = ({ host }: PeerAddress) =>
  /^(localhost|127\..*|::1?|0\.0\.0\.0)$/.test(canonicalHost(host));
