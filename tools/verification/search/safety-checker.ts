/**
 * Detects safety violations: two leaders in a term, a committed entry that changes, a stale read, a server
 * that halts. These are the invariants of spec/properties with `isHarm`, computed from the effects of a
 * step so that the previous state need not be copied.
 */

import type { Server } from '../../../generated/server/role.ts';
import type { Answer, LogEntry, NodeId } from '../../../generated/vocabulary.ts';
import { entryIn, sameEntry } from '../../../spec/properties/cluster-view.ts';
import { invariants, type Violation } from '../../../spec/properties/invariants.ts';
import { type ClientRequest, ResponseChecker } from './response-checker.ts';

export const leads = ({ role }: Pick<Server, 'role'>) => role.startsWith('leader');

const otherNames: Readonly<Record<string, string>> = {
  I15: 'reads are linearizable',
  answer: 'answers to clients are true',
  lease: 'one server at a time is sure to lead',
  halt: 'the core neither halts nor throws',
};

/** The server's state before its step. */
export type Before = Pick<Server, 'role' | 'currentTerm' | 'commitIndex'>;

export class SafetyChecker {
  violation: Violation | null = null;
  /**
   * committed[i] is the entry at index i + 1. An entry is added when a server's commit index reaches it, or
   * when a server reports its proposal as done.
   */
  committed: readonly LogEntry[] = [];
  #leaders: readonly (NodeId | undefined)[] = [];
  readonly #requests: ResponseChecker;
  /**
   * The last index whose effect a client may have seen. Whatever any server has applied counts: a follower
   * shows it to watches, and to the reads that were waiting for an earlier index.
   */
  seenIndex = 0;

  constructor(requests = new ResponseChecker()) {
    this.#requests = requests;
  }

  copy(): SafetyChecker {
    const copy = new SafetyChecker(this.#requests.copy());
    copy.violation = this.violation;
    copy.committed = this.committed;
    copy.#leaders = this.#leaders;
    copy.seenIndex = this.seenIndex;
    return copy;
  }

  /** Only the first violation counts. */
  report(id: string, server: NodeId, seen: string): void {
    const name = otherNames[id] ?? invariants.find((one) => one.id === id)?.name ?? id;
    this.violation ??= { id, name, server, seen };
  }

  /** The latest term that had a leader. */
  get ledTerm(): number {
    return this.#leaders.length - 1;
  }

  /** Checks the state of the server after a step. */
  checkStep(server: Server, before: Before): void {
    if (hasWon(server, before)) this.#recordLeader(server);
    if (server.commitIndex > before.commitIndex)
      this.#recordCommitted(server, before.commitIndex, server.commitIndex);
  }

  /**
   * Checks an entry that the server applies. `after` is the index that its state machine had reached before.
   */
  checkApplied(server: Server, entry: LogEntry, after: number): void {
    if (entry.index !== after + 1)
      this.report('I4', server.id, `It applies entry ${entry.index} after entry ${after}.`);
    this.seenIndex = Math.max(this.seenIndex, entry.index);
    const known = this.committed[entry.index - 1];
    if (known === undefined || sameEntry(entry, known)) return;
    this.report('I4', server.id, `It applies ${positionOf(entry)}, but ${positionOf(known)} was committed.`);
  }

  checkReplaced(server: Server, from: LogEntry): void {
    if (from.index <= server.commitIndex)
      this.report('I9', server.id, `It replaces its committed entry ${from.index} by ${positionOf(from)}.`);
  }

  checkResponse(server: Server, answer: Answer, request: ClientRequest): void {
    const { event, mustSee } = request;
    const entryAt = (index: number) => entryIn(server, index) ?? this.committed[index - 1];
    const wrong = this.#requests.checkResponse(answer, request, entryAt);
    if (wrong !== null) this.report('answer', server.id, wrong);
    if (answer.outcome === 'done' && event.type === 'ClientProposal') {
      const last = answer.index + answer.count - 1;
      if (last > this.committed.length) this.#recordCommitted(server, this.committed.length, last);
      this.seenIndex = Math.max(this.seenIndex, last);
    }
    if (answer.outcome !== 'readable') return;
    const shown = Math.min(server.lastApplied, answer.index);
    // A no-op changes no data, so no client can tell that a read has missed one.
    if (this.committed.slice(shown, mustSee).some(({ kind }) => kind !== 'noop'))
      this.report(
        'I15',
        server.id,
        `It answers a read with its data as of entry ${shown}, but clients could see entry ${mustSee} before the read began.`,
      );
  }

  #recordLeader({ currentTerm, id }: Server): void {
    const other = this.#leaders[currentTerm];
    if (other !== undefined)
      this.report('I1', id, `${other === id ? 'It' : other} has led term ${currentTerm} before.`);
    this.#leaders = Object.assign(this.#leaders.slice(), { [currentTerm]: id });
  }

  /**
   * Records the entries after `before` up to `through` as committed, and checks them against those already
   * recorded. Stops at an unrecorded entry that is not in the server's log.
   */
  #recordCommitted(server: Server, before: number, through: number): void {
    const { logStart, id } = server;
    for (let index = before + 1; index <= through; index += 1) {
      const known = this.committed[index - 1];
      const entry = entryIn(server, index);
      const term = entry?.term ?? (index === logStart.index ? logStart.term : known?.term);
      if (known === undefined && entry === undefined) return;
      if (known === undefined) this.#addCommitted(server, entry as LogEntry);
      else if (entry === undefined ? term !== known.term : !sameEntry(known, entry))
        this.report('I9', id, `It commits ${index}@${term}, but ${positionOf(known)} was committed before.`);
    }
  }

  #addCommitted({ id }: Server, entry: LogEntry): void {
    const wrong = this.#requests.checkCommitted(entry, this.committed);
    if (wrong !== null) this.report('answer', id, wrong);
    this.committed = [...this.committed, entry];
  }
}

/** True if the server became leader in this step. */
export const hasWon = (server: Server, before: Before) =>
  leads(server) && (!leads(before) || server.currentTerm !== before.currentTerm);

const positionOf = ({ index, term }: LogEntry) => `${index}@${term}`;
