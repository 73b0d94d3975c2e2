/** Derives the members of the cluster from the states of all servers. */

import type { NodeId } from '../../../generated/vocabulary.ts';
import { holds, sameMembers } from '../../../spec/properties/cluster-view.ts';
import { membersOf, simpleConfiguration } from '../../../spec/rules/membership.ts';
import { isMajority } from '../../../spec/rules/quorum.ts';
import type { Configuration, LogIndex } from '../../../spec/vocabulary.ts';
import type { ClusterWatch } from './cluster-watch.ts';
import type { LoggedConfiguration } from './configuration-check.ts';
import type { SimulatedServer } from './simulated-server.ts';

export class Membership {
  readonly #watch: ClusterWatch;
  readonly #servers: readonly SimulatedServer[];
  readonly #first: LoggedConfiguration;

  constructor(watch: ClusterWatch, servers: readonly SimulatedServer[], voters: readonly NodeId[]) {
    this.#watch = watch;
    this.#servers = servers;
    this.#first = { index: 0 as LogIndex, configuration: simpleConfiguration(voters) };
  }

  /** The latest committed configuration. */
  get committed(): LoggedConfiguration {
    return this.#watch.committedConfigurations.at(-1) ?? this.#first;
  }

  /** The configurations that were committed after an index. */
  configurationsAfter(index: LogIndex): readonly Configuration[] {
    const later = this.#watch.committedConfigurations.filter((placed) => placed.index > index);
    return later.map(({ configuration }) => configuration);
  }

  /** The leader with the latest term among these servers. */
  leaderOf(servers: readonly SimulatedServer[]): SimulatedServer | undefined {
    let latest: SimulatedServer | undefined;
    for (const server of servers) {
      if (!server.role.startsWith('leader')) continue;
      if (latest === undefined || server.state.currentTerm > latest.state.currentTerm) latest = server;
    }
    return latest;
  }

  /**
   * The members of the cluster among these servers, according to their leader. Without a leader, the
   * committed configuration counts.
   */
  membersAmong(servers: readonly SimulatedServer[]): readonly SimulatedServer[] {
    const { configuration } = this.leaderOf(servers)?.state ?? this.committed;
    const members = membersOf(configuration);
    return servers.filter(({ id }) => members.includes(id));
  }

  /**
   * The committed configuration; null while a member has a newer one, which may still be committed or
   * replaced. In a restored cluster, also while a member has none: any disk may be the only one with data.
   */
  settled(): Configuration | null {
    const { index, configuration } = this.committed;
    const members = membersOf(configuration);
    const isOpen = this.#servers.some((server) => {
      const latest = latestOf(server);
      const isNewer = latest.index > index && !sameMembers(latest.configuration, configuration);
      return members.includes(server.id) && isNewer;
    });
    return isOpen ? null : configuration;
  }

  /** True if the servers with intact disks, excluding `without`, form a quorum. */
  canDecide(configuration: Configuration, without: readonly SimulatedServer[] = []): boolean {
    const whole = this.#servers.filter((server) => !without.includes(server) && server.disk.isWhole);
    return isMajority(configuration, new Set(whole.map(({ id }) => id)));
  }

  /** True if the server is not a member, so no majority needs its disk. */
  mayBeReplaced(server: SimulatedServer): boolean {
    const settled = this.settled();
    return settled !== null && !membersOf(settled).includes(server.id);
  }

  /**
   * True if the server may rejoin under its old id. A server that rejoins under that id with an empty disk
   * has forgotten its votes, which no protocol can repair. That is safe only if it cannot form a majority
   * with servers that lack a committed entry. This must hold in every server's configurations, including old
   * ones that a lagging server still uses.
   */
  mayReuseId(server: SimulatedServer): boolean {
    const { lastCommitted } = this.#watch;
    const lacking = this.#servers.filter(
      (one) => one === server || lastCommitted === undefined || !holds(one.state, lastCommitted),
    );
    const ids = new Set(lacking.map(({ id }) => id));
    return this.#servers.every(
      ({ state }) =>
        !state.followers.has(server.id) &&
        !state.configurations.some(({ configuration }) => isMajority(configuration, ids)),
    );
  }
}

export const latestOf = ({ state }: SimulatedServer): LoggedConfiguration =>
  state.configurations.at(-1) as LoggedConfiguration;
