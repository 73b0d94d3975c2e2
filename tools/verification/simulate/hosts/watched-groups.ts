/** The groups of a run. Each is checked as a separate cluster, against all invariants after every step. */

import type { LogEntry } from '../../../../generated/vocabulary.ts';
import { allBranches } from '../../../lib/chart/all-branches.ts';
import { ClusterWatch } from '../cluster-watch.ts';
import type { World } from '../world.ts';
import type { HostsPlan } from './hosts-plan.ts';
import { Replica, type ReplicaHost } from './replica.ts';

export class WatchedGroup {
  readonly name: string;
  readonly watch: ClusterWatch;
  /** One for each host, whether or not it is a member. */
  readonly replicas: readonly Replica[];
  /** Called with each entry, after the step that commits it. */
  onCommit: (entry: LogEntry) => void = () => undefined;
  #committedCount = 0;

  constructor(name: string, voters: readonly string[], { world, hosts, tracedGroup }: GroupsDependencies) {
    const { plan, timeline } = world;
    const fail = (id: string, host: string | null, seen: string) => world.fail(id, host, `${name}: ${seen}`);
    this.name = name;
    this.watch = new ClusterWatch({ plan, timeline, fail });
    const trace = name === tracedGroup ? world.trace : null;
    const originals = new Map<string, LogEntry>();
    // With decoded copies, the invariants would have to compare entries byte by byte at every step.
    const original = (entry: LogEntry) => {
      const id = `${entry.index}@${entry.term}`;
      const known = originals.get(id) ?? entry;
      if (known !== entry && Buffer.compare(known.command, entry.command) !== 0)
        fail('codec', null, `Two entries ${id} differ.`);
      originals.set(id, known);
      return known;
    };
    const onStep = () => this.#reportCommits();
    const dependencies = { world, name, watch: this.watch, trace, original, onStep };
    this.replicas = hosts.map(
      (host) => new Replica(host, voters.includes(host.id) ? voters : [], dependencies),
    );
    for (const replica of this.replicas) this.watch.add(replica);
  }

  #reportCommits(): void {
    const { committed, firstIndex } = this.watch;
    for (const { entry } of committed.slice(Math.max(this.#committedCount, firstIndex))) this.onCommit(entry);
    this.#committedCount = committed.length;
  }
}

export interface GroupsDependencies {
  readonly world: World<HostsPlan>;
  readonly hosts: readonly ReplicaHost[];
  /** The group whose steps are written to the trace. */
  readonly tracedGroup: string;
  readonly onGroup: (group: WatchedGroup) => void;
}

export class WatchedGroups {
  readonly byName = new Map<string, WatchedGroup>();
  readonly #dependencies: GroupsDependencies;

  constructor(dependencies: GroupsDependencies) {
    this.#dependencies = dependencies;
  }

  /** Returns the group with this name. `voters` is used only if it is new. */
  named(name: string, voters: readonly string[]): WatchedGroup {
    const known = this.byName.get(name);
    if (known !== undefined) return known;
    const group = new WatchedGroup(name, voters, this.#dependencies);
    this.byName.set(name, group);
    this.#dependencies.onGroup(group);
    return group;
  }

  /** The replicas of all groups on a host, including those for which it has no data. */
  replicasOn(host: number): readonly Replica[] {
    return [...this.byName.values()].map(({ replicas }) => replicas[host] as Replica);
  }

  /** The statistics, summed over all groups. */
  totals() {
    const watches = [...this.byName.values()].map(({ watch }) => watch);
    const sum = (statistic: (watch: ClusterWatch) => number) =>
      watches.reduce((total, watch) => total + statistic(watch), 0);
    return {
      steps: sum(({ steps }) => steps),
      commands: sum(
        ({ committed, firstIndex }) =>
          committed.slice(firstIndex).filter(({ entry }) => entry.kind === 'command').length,
      ),
      digest: watches.reduce((all, { digest }) => Math.imul(all ^ digest, 0x0100_0193), 0),
      branchCounts: Int32Array.from(allBranches, (_, at) => sum(({ branchCounts }) => branchCounts[at] ?? 0)),
    };
  }
}
