/** An error is excused only if its fault was injected, and docs/library/exports.md gives it that cause. */

import type { HostFault } from './hosts/hosts-plan.ts';

/** By the name of an error or the kind of a problem: whether its cause is present. */
export type Excuses = Readonly<Record<string, boolean>>;

/** With `block`, the application's code blocks its process. */
type Kind = HostFault['kind'] | 'block' | 'removal';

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
