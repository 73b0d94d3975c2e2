/** Translates the servers, entries and logs of a cluster into the numbers of the model. */

import { type LogView, sameEntry } from '../properties/cluster-view.ts';
import type { Configuration, LogEntry, NodeId, SnapshotMetadata } from '../vocabulary.ts';
import {
  type Entry,
  empty,
  type Group,
  indexOf,
  type Node,
  need,
  nobody,
  type Server,
  World,
} from './world.ts';

export class Numbering {
  readonly world = new World();
  readonly #ids: NodeId[] = [];
  /** By term and index. */
  readonly #numbers: Entry[][] = [[empty]];
  readonly #contents: LogEntry[] = [];

  constructor(first: Configuration) {
    this.world.nodes.push({ term: 0, path: [empty], ...this.votersOf(first) });
  }

  serverOf(id: NodeId | null): Server {
    if (id === null) return nobody;
    if (!this.#ids.includes(id)) this.world.serverCount = this.#ids.push(id);
    return this.#ids.indexOf(id) + 1;
  }

  groupOf(isMember: (n: Server) => boolean): Group {
    return this.#ids.reduce((group, _, at) => (isMember(at + 1) ? group | (2 << at) : group), 0);
  }

  votersOf({ voters, oldVoters }: Configuration): Pick<Node, 'voters' | 'oldVoters'> {
    const setOf = (ids: readonly NodeId[]) => ids.reduce((set, id) => set | (1 << this.serverOf(id)), 0);
    return { voters: setOf(voters), oldVoters: setOf(oldVoters.length > 0 ? oldVoters : voters) };
  }

  /** The entries of a log, by index. */
  pathOf(log: Entry): readonly Entry[] {
    return (this.world.nodes[log] as Node).path;
  }

  at(log: Entry, index: number): Entry {
    const e = this.pathOf(log)[index];
    need('an index is within the log', e !== undefined);
    return e as Entry;
  }

  logOf({ logStart, log }: LogView): Entry {
    let end = this.#known(logStart.index, logStart.term);
    for (const entry of log) end = this.after(end, entry);
    return end;
  }

  snapshotOf(snapshot: SnapshotMetadata | null): Entry {
    return snapshot === null ? empty : this.#known(snapshot.lastIncludedIndex, snapshot.lastIncludedTerm);
  }

  /** Two logs get the same number only if all their terms and contents are equal. */
  after(parent: Entry, entry: LogEntry): Entry {
    const { index, term, configuration } = entry;
    need('indexes are consecutive', index === indexOf(parent) + 1);
    const known = this.#numbers[term]?.[index];
    if (known !== undefined) {
      const isSame = this.pathOf(known)[index - 1] === parent && sameEntry(this.#contents[known], entry);
      need('an index and a term identify an entry, and all before it', isSame);
      return known;
    }
    const { nodes } = this.world;
    const e = nodes.length;
    const { voters, oldVoters } = configuration ? this.votersOf(configuration) : (nodes[parent] as Node);
    nodes.push({ term, path: [...this.pathOf(parent), e], voters, oldVoters });
    this.#numbers[term] ??= [];
    this.#numbers[term][index] = e;
    this.#contents[e] = entry;
    return e;
  }

  #known(index: number, term: number): Entry {
    const e = this.#numbers[term]?.[index];
    need('a snapshot ends at an entry that a leader has created', e !== undefined);
    return e as Entry;
  }
}
