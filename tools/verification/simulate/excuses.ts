/** An error is excused only if its fault was injected, and docs/library/exports.md gives it that cause. */

import { RaftError } from '../../../runtime/base/errors.ts';
import type { HostFault } from './hosts/hosts-plan.ts';

/** By the name of an error or the kind of a problem: whether its cause is present, or for which messages. */
export type Excuses = Readonly<Record<string, boolean | RegExp>>;

/** A fault of any machine or link can cause these on every other. */
const outage: Excuses = {
  NoLeaderError: true,
  OutcomeUnknownError: true,
  QueueFullError: true,
  RequestTimeoutError: true,
};

/** Whether an outage, or one of the `excuses`, explains the error of a call. */
export function isExcused(cause: unknown, excuses: Excuses = {}): boolean {
  return cause instanceof RaftError && isExcusedByName(cause, excuses);
}

/** For an error of another release, which has its own classes. */
export function isExcusedByName(cause: Error, excuses: Excuses): boolean {
  // The check of its `onFailure` judges why.
  if (hasStoppedItself(cause)) return true;
  const excuse = excuses[cause.name] ?? outage[cause.name] ?? false;
  return typeof excuse === 'boolean' ? excuse : excuse.test(cause.message);
}

/** After a plain `stop()` the error has a cause too, but only another NodeStoppedError. */
function hasStoppedItself({ name, cause }: Error): boolean {
  if (name !== 'NodeStoppedError' || cause === undefined || cause === null) return false;
  return (cause as Error).name !== name || hasStoppedItself(cause as Error);
}

/** With `block`, the application's code blocks its process. */
type Kind = HostFault['kind'] | 'block' | 'removal' | 'smallQuota' | 'closedSession';

/** The faults of a run so far. */
export class InjectedFaults {
  readonly #faults: { readonly id: string; readonly kind: Kind }[] = [];

  add(id: string, kind: Kind): void {
    this.#faults.push({ id, kind });
  }

  /** Whether one of these has hit the machine `id`, or any machine for null. */
  has(id: string | null, ...kinds: Kind[]): boolean {
    return this.#faults.some((fault) => (id === null || fault.id === id) && kinds.includes(fault.kind));
  }
}
