/**
 * Keeps the writes that one process makes to a key in order. An update reads before it writes, so it would
 * miss an earlier `set`, and be overtaken by a later one. Calls of one kind keep their order by themselves.
 */

import type { ByteString } from '../../store/byte-string.ts';

/** Consecutive calls of one kind. They begin when the group before them has ended. */
interface Group {
  readonly kind: 'update' | 'command';
  /** Undefined once it has begun. */
  waiting: (() => void)[] | undefined;
  count: number;
  next: Group | undefined;
}

export class KeyOrder {
  readonly #latest = new Map<ByteString, Group>();

  /** Settles like `send`. If that calls `leave`, later calls do not wait for it any longer. */
  run<Result>(key: ByteString, kind: Group['kind'], send: (leave: () => void) => Promise<Result>) {
    const group = this.#join(key, kind);
    let hasLeft = false;
    const leave = () => {
      if (!hasLeft) this.#leave(key, group);
      hasLeft = true;
    };
    const { waiting } = group;
    const sending =
      waiting === undefined
        ? send(leave)
        : new Promise<Result>((resolve) => waiting.push(() => resolve(send(leave))));
    sending.then(leave, leave);
    return sending;
  }

  #join(key: ByteString, kind: Group['kind']): Group {
    const latest = this.#latest.get(key);
    const group = latest?.kind === kind ? latest : { kind, waiting: latest && [], count: 0, next: undefined };
    if (latest !== undefined && latest !== group) latest.next = group;
    this.#latest.set(key, group);
    group.count += 1;
    return group;
  }

  #leave(key: ByteString, group: Group): void {
    group.count -= 1;
    if (group.count > 0) return;
    if (group.next === undefined) return void this.#latest.delete(key);
    const { waiting = [] } = group.next;
    group.next.waiting = undefined;
    for (const send of waiting) send();
  }
}
