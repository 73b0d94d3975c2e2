/** Raises this server's NOSPACE alarm when its store reaches the quota. */

import type { KeyValueMachine } from '../../../../store/key-value-machine.ts';
import { encodeRequest } from '../../../../store/request-encoding.ts';
import { decodeResult } from '../../../../store/result-encoding.ts';
import type { EtcdBackend, ServedSpace } from '../etcd-backend.ts';

/** True while any member has a NOSPACE alarm. False after a restart, until the log has been replayed. */
export async function hasNoSpace(node: EtcdBackend): Promise<boolean> {
  if (!node.status().hasRecovered) return false;
  const raised = decodeResult(await node.readLocal(encodeRequest({ kind: 'alarms' })));
  return raised?.kind === 'alarms' && raised.members.length > 0;
}

export interface SpaceAlarmOptions {
  readonly node: EtcdBackend;
  /** The node's state machine, created with the `space` option. */
  readonly machine: KeyValueMachine;
  /** Called when this server has raised its alarm. */
  readonly onAlarm?: () => void;
}

/** Implements `space` of EtcdBackend. */
export class SpaceAlarm implements ServedSpace {
  readonly #options: SpaceAlarmOptions;
  #raising: Promise<void> | undefined;

  constructor(options: SpaceAlarmOptions) {
    this.#options = options;
    // Deferred, because nothing may be proposed while a command is being applied.
    options.machine.whenFull(() => setImmediate(() => void this.raise()));
  }

  get quotaBytes(): number {
    return this.#options.machine.mostBytes;
  }

  hasSpaceFor(bytes: number): boolean {
    return this.#options.machine.hasSpaceFor(bytes);
  }

  /**
   * Raises the alarm. Concurrent calls share one proposal. If the proposal fails, the next put over the quota
   * tries again.
   */
  raise(): Promise<void> {
    this.#raising ??= this.#propose()
      .catch(() => undefined)
      .finally(() => {
        this.#raising = undefined;
      });
    return this.#raising;
  }

  async #propose(): Promise<void> {
    const { node, onAlarm } = this.#options;
    const { memberId: member } = node.status();
    const raised = decodeResult(await node.readLocal(encodeRequest({ kind: 'alarms' })));
    if (raised?.kind === 'alarms' && raised.members.includes(member)) return;
    await node.propose(encodeRequest({ kind: 'alarm', action: 'activate', member }));
    onAlarm?.();
  }
}
