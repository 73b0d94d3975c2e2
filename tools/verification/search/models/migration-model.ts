/**
 * A key range moves from a source to a target. Two leaders of the source run the migration chart, because a
 * deposed one may go on. Either may start over at any step. Requests are delayed, reordered and lost.
 */

import type { AnyEventObject } from 'xstate';
import type { NodeId } from '../../../../generated/vocabulary.ts';
import { numberOfMigrationBranch } from '../searched-branches.ts';
import {
  directory,
  FAILED,
  initial,
  leaderWith,
  type Reaction,
  source,
  target,
  violations,
} from './migration-actors.ts';
import { drawKinds, type Journal, type RandomModel } from './random-runs.ts';

interface MigrationAction {
  readonly kind: string;
  /** Chooses the leader or shard, and the message. */
  readonly position: number;
}

const ACTIONS = 60;
const usualActions = ['attempt', ...Array.from({ length: 12 }, () => 'deliver')];
const optionalActions = ['delay', 'delay', 'delay', 'write', 'cancel', 'crash', 'fail', 'migrate'];
/** Enough for two attempts. */
const FAULT_FREE_STEPS = 60;

const safety = { id: 'migration', name: 'A key range has one owner, which has all its rows.' };
const liveness = { id: 'migrationStandstill', name: 'Once all faults have ended, a migration ends.' };

export const migrationModel: RandomModel<null, MigrationAction> = {
  name: 'migration',
  livenessId: liveness.id,
  draw(random) {
    const kinds = drawKinds(random, usualActions, optionalActions);
    const drawAction = () => ({ kind: random.pick(kinds), position: random.below(6) });
    const actions = Array.from({ length: random.between(1, ACTIONS) }, drawAction);
    return { settings: null, actions: [...actions, { kind: 'faultFree', position: 0 }] };
  },
  start: (_settings, journal) => new MigrationRun(journal),
};

class MigrationRun {
  readonly #journal: Journal;
  readonly #now = { ...initial, rival: { ...initial.leader, name: 'rival' } };
  readonly #handlers: Readonly<
    Record<string, Record<string, (own: never, event: AnyEventObject) => Reaction<object>>>
  >;
  /** In flight. */
  readonly #messages: AnyEventObject[] = [];

  constructor(journal: Journal) {
    this.#journal = journal;
    const leader = leaderWith((branch) => journal.branches.push(numberOfMigrationBranch(branch)));
    this.#handlers = { source, target, directory, leader, rival: leader };
    journal.lines?.push(
      'The source owns a range with one row. A client has written 0 to it, and each Write adds 1; -1 is no row.',
      '"leader" and "rival" are two servers that may both act as the leader of the source, and run the chart.',
      "A token numbers an attempt, and fences off earlier ones. A shard's epoch rises when its ranges change.",
    );
  }

  take({ kind, position }: MigrationAction): void {
    const to = position % 2 === 0 ? 'leader' : 'rival';
    const shard = position % 2 === 0 ? 'source' : 'target';
    if (kind === 'deliver') this.#deliver(position % 3 === 0 ? position % this.#messages.length : -1);
    if (kind === 'delay') this.#deliver(0);
    if (kind === 'attempt' || kind === 'crash') this.#attempt(to, kind === 'crash');
    if (kind === 'write') this.#handle({ type: 'Write', to: shard });
    if (kind === 'cancel') this.#handle({ type: 'CancelRequested', to });
    if (kind === 'fail') this.#handle({ ...FAILED, to, id: this.#now[to].request?.id });
    if (kind === 'migrate') this.#handle({ type: 'MigrateOtherRange', to: 'directory', shard });
    if (kind === 'faultFree') this.#runFaultFree();
  }

  /** Starts an attempt if the last one has ended, or else after a crash. */
  #attempt(to: 'leader' | 'rival', isCrash: boolean): void {
    const { name, attempts, role } = this.#now[to];
    if (!isCrash && role !== null && role !== 'failed') return;
    if (role !== null) this.#journal.lines?.push(`${to} ${isCrash ? 'crashes, and ' : ''}starts over`);
    this.#now[to] = { ...initial.leader, name, attempts };
    this.#handle({ type: 'Elected', to });
  }

  #deliver(index: number): void {
    for (const message of this.#messages.splice(index, 1)) this.#handle(message);
  }

  #handle(event: AnyEventObject): void {
    const journal = this.#journal;
    const to: keyof typeof initial = event.to;
    const [changes = {}, message] = this.#handlers[to]?.[event.type]?.(this.#now[to] as never, event) ?? [];
    Object.assign(this.#now, { [to]: { ...this.#now[to], ...changes } });
    const response = event.type === 'Record' ? { type: 'OutcomeRecorded' } : message;
    if (response !== undefined) this.#messages.push({ from: to, to: event.from, id: event.id, ...response });
    journal.lines?.push(describe(event, changes));
    for (const [name, holds] of Object.entries(violations))
      if (holds(this.#now)) journal.report(safety, to as NodeId, `Now ${name}.`);
  }

  /** The rival stops, and the leader tries again whenever an attempt fails. */
  #runFaultFree(): void {
    this.#journal.lines?.push('all faults end');
    this.#messages.length = 0;
    this.#attempt('leader', true);
    for (let count = 0; count < FAULT_FREE_STEPS && this.#now.directory.outcome === null; count += 1) {
      this.#attempt('leader', false);
      this.#deliver(0);
    }
    const seen = `The migration never ends. Its attempt is in the state ${this.#now.leader.role}.`;
    if (this.#now.directory.outcome === null) this.#journal.report(liveness, 'leader' as NodeId, seen);
  }
}

/** `target gets Fence from leader ⇒ token 1, row -1`. */
function describe({ to, type, from }: AnyEventObject, changes: object): string {
  const shown = Object.entries(changes).filter(
    ([name]) => !['request', 'attempts', 'targetEpoch', 'wasAskedToCancel'].includes(name),
  );
  const result = shown.length === 0 ? '' : `  ⇒ ${shown.map((change) => change.join(' ')).join(', ')}`;
  return `${to} gets ${type}${from === undefined ? '' : ` from ${from}`}${result}`;
}
