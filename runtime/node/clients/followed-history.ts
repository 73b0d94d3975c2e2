/**
 * Decides which history a client uses. It follows a restore or a recreated cluster, and never goes back:
 * acknowledged writes would vanish, and fencing tokens would fall.
 */

import { asHistory, descendsFrom, describeHistory, NO_ID } from '../cluster/history.ts';
import { SUSPECT_TICKS } from './member-link.ts';
import type { Greeting } from './protocol.ts';

/** A cluster that has had no leader for less than this may only be electing one. */
export const OUTAGE_TICKS = 30;

const historyIdOf = (greeting: Greeting): string => greeting.history?.id ?? NO_ID;

export class FollowedHistory {
  /** The latest greeting of a member that had a leader. */
  #used: Greeting | null = null;
  readonly #left = new Set<string>();
  /** Those of all members that this client could have used. */
  readonly #addresses = new Set<string>();
  /** For how long no member of that history has responded. */
  #silentTicks = 0;
  /** For how long none has had a leader. */
  #leaderlessTicks = 0;

  /** Whether the member is of another history than the one in use. */
  isForeign(greeting: Greeting | null): boolean {
    return greeting !== null && this.#used !== null && historyIdOf(greeting) !== historyIdOf(this.#used);
  }

  /** Takes the roles of the members that are connected and respond. */
  tick(roles: readonly Greeting['role'][]): void {
    this.#silentTicks = roles.length > 0 ? 0 : this.#silentTicks + 1;
    this.#leaderlessTicks = roles.some((role) => role !== 'leaderless') ? 0 : this.#leaderlessTicks + 1;
  }

  /** Returns the reason to reject the member, or null. `previous` came on the same connection. */
  consider(greeting: Greeting, previous: Greeting | null): string | null {
    const used = this.#used;
    // A member that learns its id has not changed its history.
    if (used !== null && this.isForeign(greeting) && (previous === null || this.isForeign(previous))) {
      const reason = this.#reasonToStay(used, greeting);
      const [theirs, ours] = [greeting, used].map(({ history }) => describeHistory(asHistory(history)));
      if (reason !== null) return `it has ${theirs}, and this client uses ${ours}: ${reason}`;
      this.#left.add(historyIdOf(used));
    }
    if (greeting.role !== 'leaderless' || this.isForeign(greeting)) {
      this.#used = greeting;
      this.#leaderlessTicks = 0;
    }
    for (const address of greeting.members) this.#addresses.add(address);
    this.#silentTicks = 0;
    return null;
  }

  #reasonToStay(used: Greeting, offered: Greeting): string | null {
    const [own, other] = [asHistory(used.history), asHistory(offered.history)];
    const id = historyIdOf(offered);
    if (offered.history === null) return 'the member has not learned its id yet';
    const isSuccessor = descendsFrom(other, historyIdOf(used));
    // Such a cluster is older than its id. It may be one that the client has used before it had any.
    const isUpgraded = other?.origin === 'founded' && descendsFrom(other, NO_ID);
    const isLater = isSuccessor || (!isUpgraded && (other?.beganMs ?? 0) > (own?.beganMs ?? 0));
    const isPast = descendsFrom(own, id) || (own !== null && own.origin !== 'founded' && !isLater);
    if (this.#left.has(id) || (isUpgraded && this.#left.has(NO_ID)) || isPast)
      return 'a client never goes back. To use that cluster, restart this client';
    if (offered.role === 'leaderless') return 'the member knows no leader';
    // An upgrade is no other cluster. A restore may be a drill, beside a cluster that is alive.
    if (isSuccessor && isUpgraded) return null;
    if (this.#leaderlessTicks < OUTAGE_TICKS) return 'that has only just had a leader';
    // A restore is deliberate. A new cluster may also be members that have started with empty directories.
    if (isSuccessor || (other?.origin !== 'founded' && isLater)) return null;
    return this.#reasonToDoubt(used, offered);
  }

  /** For a new cluster, whose data may be missing by mistake. */
  #reasonToDoubt(used: Greeting, offered: Greeting): string | null {
    if (this.#silentTicks < SUSPECT_TICKS) return 'that still responds';
    const isAtOldAddresses = offered.members.every((address) => this.#addresses.has(address));
    return isAtOldAddresses && offered.size < used.size
      ? 'it may be a member of that which has lost its data. To use it all the same, restart this client'
      : null;
  }
}
