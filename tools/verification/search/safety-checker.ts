/**
 * Detects safety violations: two leaders in a term, a committed entry that changes, a stale read, a server
 * that halts. These are the invariants of spec/properties with `isHarm`, computed from the effects of a
 * step so that the previous state need not be copied.
 */

import type { Server } from '../../../generated/server/role.ts';
import type { Answer, LogEntry, MemberChange, NodeId } from '../../../generated/vocabulary.ts';
import { entryIn, sameEntry } from '../../../spec/properties/cluster-view.ts';
import { invariants, type Violation } from '../../../spec/properties/invariants.ts';
import { ResponseChecker } from './response-checker.ts';

/** Proposals have tokens from this value up; other requests have smaller ones. */
export const FIRST_PROPOSAL = 2_000_000;

export const leads = ({ role }: Pick<Server, 'role'>) => role.startsWith('leader');

const otherNames: Readonly<Record<string, string>> = {
  I15: 'reads are linearizable',
  answer: 'answers to clients are true',
  lease: 'one server at a time is sure to lead',
  halt: 'the core neither halts nor throws',
};

interface OpenRead {
  readonly token: number;
  /** The highest index whose effect a client may have seen when the read began. @thesis §6.4 */
  readonly mustSee: number;
}

/** Only this many of the most recent reads are tracked. */
const OPEN_READS = 4;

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
  #reads: readonly OpenRead[] = [];
  /**
   * The last index whose effect a client may have seen. Whatever any server has applied counts: a follower
   * shows it to watches, and to the reads that were waiting for an earlier index.
   */
  #seenIndex = 0;

  constructor(requests = new ResponseChecker()) {
    this.#requests = requests;
  }

  copy(): SafetyChecker {
    const copy = new SafetyChecker(this.#requests.copy());
    copy.violation = this.violation;
    copy.committed = this.committed;
    copy.#leaders = this.#leaders;
    copy.#reads = this.#reads;
    copy.#seenIndex = this.#seenIndex;
    return copy;
  }

  /** Only the first violation counts. */
  report(id: string, server: NodeId, seen: string): void {
    const name = otherNames[id] ?? invariants.find((one) => one.id === id)?.name ?? id;
    this.violation ??= { id, name, server, seen };
  }

  beginRead(token: number): void {
    this.#reads = [...this.#reads.slice(1 - OPEN_READS), { token, mustSee: this.#seenIndex }];
  }

  propose(token: number, commands: readonly Uint8Array[]): void {
    this.#requests.propose(token, commands);
  }

  requestChange(token: number, changes: readonly MemberChange[]): void {
    this.#requests.requestChange(token, changes);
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
    this.#seenIndex = Math.max(this.#seenIndex, entry.index);
    const known = this.committed[entry.index - 1];
    if (known === undefined || sameEntry(entry, known)) return;
    this.report('I4', server.id, `It applies ${positionOf(entry)}, but ${positionOf(known)} was committed.`);
  }

  checkReplaced(server: Server, from: LogEntry): void {
    if (from.index <= server.commitIndex)
      this.report('I9', server.id, `It replaces its committed entry ${from.index} by ${positionOf(from)}.`);
  }

  checkResponse(server: Server, given: Answer): void {
    const { outcome, token, ...answer } = given;
    const entryAt = (index: number) => entryIn(server, index) ?? this.committed[index - 1];
    const wrong = this.#requests.checkResponse(given, entryAt);
    if (wrong !== null) this.report('answer', server.id, wrong);
    if (outcome === 'done' && token >= FIRST_PROPOSAL && 'index' in answer) {
      const last = answer.index + answer.count - 1;
      if (last > this.committed.length) this.#recordCommitted(server, this.committed.length, last);
      this.#seenIndex = Math.max(this.#seenIndex, last);
    }
    if (outcome !== 'readable' || !('index' in answer)) return;
    const read = this.#reads.find((one) => one.token === token);
    const shown = Math.min(server.lastApplied, answer.index);
    // A no-op changes no data, so no client can tell that a read has missed one.
    if (read !== undefined && this.committed.slice(shown, read.mustSee).some(({ kind }) => kind !== 'noop'))
      this.report(
        'I15',
        server.id,
        `It answers a read with its data as of entry ${shown}, but clients could see entry ${read.mustSee} before the read began.`,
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
