/**
 * All entries that were ever in a log. By log matching they form a tree, and each log is a path from its
 * root. So one node stands for a whole log, including the part that a snapshot has replaced. @paper §5.3
 */

import type { LogView } from '../properties/cluster-view.ts';
import type { Configuration, LogEntry, SnapshotMetadata } from '../vocabulary.ts';

export interface Position {
  readonly index: number;
  readonly term: number;
}

export interface EntryNode extends Position {
  /** Null at the root, which is the empty log. */
  readonly entry: LogEntry | null;
  /** path[i] is the ancestor with index i. The last one is this node. */
  readonly path: readonly EntryNode[];
  /** The configuration in force here, and the index of its entry. Null and 0 at the root. */
  readonly configuration: Configuration | null;
  readonly configurationIndex: number;
}

export const contains = (log: EntryNode, node: EntryNode) => log.path[node.index] === node;

export const formatNode = ({ index, term }: Position) => `${index}@${term}`;

export function commonPrefix(one: EntryNode, other: EntryNode): EntryNode {
  let index = Math.min(one.index, other.index);
  while (one.path[index] !== other.path[index]) index -= 1;
  return one.path[index] as EntryNode;
}

/** @paper §5.4.1 */
export const isUpToDate = (one: Position, other: Position) =>
  one.term === other.term ? one.index >= other.index : one.term > other.term;

/** Unlike `sameMembers`, it also compares the addresses. */
export const sameConfiguration = (one: Configuration | null, other: Configuration | null) =>
  one === other || (one !== null && other !== null && textOf(one) === textOf(other));

/** Configurations never change, and the lemmas compare the same few after every step. */
const texts = new WeakMap<Configuration, string>();

function textOf(configuration: Configuration): string {
  const text = texts.get(configuration) ?? JSON.stringify(configuration);
  texts.set(configuration, text);
  return text;
}

/** `the learners n3, but that of its log has none`: the first part in which the two differ. */
export function contrast(own: Configuration, ofLog: Configuration): string {
  const partsOf = ({ voters, oldVoters, learners, futureVoters, addresses }: Configuration) => [
    ...[voters, oldVoters, learners, futureVoters].map((ids) => ids.join(' ') || 'none'),
    addresses.map(({ id, address }) => `${id}=${address}`).join(' ') || 'none',
  ];
  const [parts, others] = [partsOf(own), partsOf(ofLog)];
  const at = Math.max(
    0,
    parts.findIndex((part, index) => part !== others[index]),
  );
  const name = ['voters', 'old voters', 'learners', 'future voters', 'addresses'][at];
  return `the ${name} ${parts[at]}, but that of its log has ${others[at]}`;
}

export class EntryTree {
  readonly root = nodeAfter(null, null);
  /** By term and index. */
  readonly #nodes: EntryNode[][] = [[this.root]];

  at({ index, term }: Position): EntryNode | undefined {
    return this.#nodes[term]?.[index];
  }

  /** Adds the entries of the log that are new, and returns them. */
  add({ logStart, log }: LogView): readonly EntryNode[] {
    const added: EntryNode[] = [];
    if (this.at(log.at(-1) ?? logStart) !== undefined) return added;
    for (const [offset, entry] of log.entries()) {
      if (this.at(entry) !== undefined) continue;
      const node = nodeAfter(this.at(log[offset - 1] ?? logStart) ?? null, entry);
      const ofTerm = this.#nodes[entry.term] ?? [];
      ofTerm[entry.index] = node;
      this.#nodes[entry.term] = ofTerm;
      added.push(node);
    }
    return added;
  }

  /** Undefined if the log is no path of the tree. */
  endOf({ logStart, log }: LogView): EntryNode | undefined {
    let end = this.at(logStart);
    for (const entry of log) {
      const node = this.at(entry);
      if (node === undefined || node.path[node.index - 1] !== end) return undefined;
      end = node;
    }
    return end;
  }

  /** The log after a restart: a snapshot replaces a log that does not contain its last entry. @paper §7 */
  surviving(log: EntryNode, snapshot: SnapshotMetadata | null): EntryNode {
    const node = snapshot && this.#nodes[snapshot.lastIncludedTerm]?.[snapshot.lastIncludedIndex];
    return !node || contains(log, node) ? log : node;
  }
}

function nodeAfter(parent: EntryNode | null, entry: LogEntry | null): EntryNode {
  const path = parent?.path.slice() ?? [];
  const node = {
    index: entry?.index ?? 0,
    term: entry?.term ?? 0,
    entry,
    path,
    configuration: entry?.configuration ?? parent?.configuration ?? null,
    configurationIndex: entry?.configuration ? entry.index : (parent?.configurationIndex ?? 0),
  };
  path.push(node);
  return node;
}
