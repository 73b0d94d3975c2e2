/**
 * Divides event loop time between commands and queries. No query starts while a command is partly applied.
 */

import type { LogEntry, LogIndex } from '../../../generated/vocabulary.ts';
import { EntryApplier, type EntryApplierDependencies } from './entry-applier.ts';
import type { MachineResult } from './machine-result.ts';
import type { MachineWatch } from './machine-watch.ts';
import { type QueryRequest, QueryRunner } from './query-runner.ts';

export class MachineScheduler {
  readonly isMidCommand = (): boolean => this.#applier.isMidCommand;
  readonly #applier: EntryApplier;
  readonly #queries: QueryRunner;
  readonly #watch: MachineWatch;

  constructor(dependencies: EntryApplierDependencies) {
    const { stateMachine, clock, watch } = dependencies;
    this.#watch = watch;
    this.#applier = new EntryApplier(dependencies);
    this.#queries = new QueryRunner({ stateMachine, clock, watch, isMidCommand: this.isMidCommand });
  }

  get replayMs(): number {
    return this.#applier.replayMs;
  }

  enqueue(entries: readonly LogEntry[]): void {
    this.#applier.enqueue(entries);
  }

  forget(): void {
    this.#applier.forget();
  }

  /** The result of the command at this index, which the last EntriesApplied must cover. */
  resultAt(index: number): MachineResult {
    return this.#applier.resultAt(index);
  }

  /** Queues a query. The log has been applied up to its read index, `index`. */
  runQuery(query: QueryRequest, index: LogIndex): void {
    this.#queries.add(query, index);
  }

  beginTurn(): void {
    this.#applier.beginTurn();
    this.#queries.beginTurn();
  }

  /** Call this after each step. Queries run first, because the next command may be slow. */
  advance(): void {
    this.#queries.advance();
    this.#applier.advance();
  }

  stop(): void {
    this.#queries.stop();
    this.#watch.stop();
  }
}
