/** Holds back requests that an earlier release would reject or misread, until no member runs one. */

import { Code, ConnectError } from '@connectrpc/connect';
import { WITH_CHANGES } from '../../../node/cluster-version.ts';
import { defaultRequestLimits } from '../../../raft/requests/request-limits.ts';
import { WITH_LARGE_TXNS } from '../../../store/command-version.ts';
import { checkRequest } from '../../../store/request-checks.ts';
import type { KvRequest } from '../../../store/requests.ts';
import type { EtcdBackend } from './etcd-backend.ts';

/**
 * The cluster version from which entries may exceed 4 MiB. A store version would not do: an earlier build
 * must refuse the data directory before it takes such an entry for damage.
 */
const WITH_LARGE_ENTRIES = WITH_CHANGES;

export class LargeRequests {
  readonly #backend: EtcdBackend;
  #allowsTxns = false;
  #allowsEntries = false;

  constructor(backend: EtcdBackend) {
    this.#backend = backend;
  }

  /**
   * Raises the versions that a valid request needs. `bytes` is its encoded size. Rejects if a member lacks a
   * version, or if an operator holds it back.
   */
  async admit(request: KvRequest, bytes: number): Promise<void> {
    if (bytes > defaultRequestLimits.maxRequestBytes && !this.#allowsEntries) await this.#allowEntries();
    if (this.#allowsTxns || checkRequest(request) === undefined) return;
    await this.#requireVersion();
    this.#allowsTxns = true;
  }

  async #allowEntries(): Promise<void> {
    const { versions } = this.#backend;
    const { clusterVersion = WITH_LARGE_ENTRIES } = (await versions?.report()) ?? {};
    this.#allowsEntries = clusterVersion >= WITH_LARGE_ENTRIES;
    if (this.#allowsEntries) return;
    // The same release adds both versions, and only this step names the members that are in the way.
    await this.#requireVersion();
    await versions?.raiseClusterVersion?.();
  }

  async #requireVersion(): Promise<void> {
    const backend = this.#backend;
    if ((backend.status().machineVersion ?? 1) >= WITH_LARGE_TXNS) return;
    if ((await backend.versions?.report())?.members.some(({ isHeld }) => isHeld))
      throw new ConnectError(
        `raftchart: a request of this size needs version ${WITH_LARGE_TXNS} of the store, ` +
          'which `raftchart upgrade --hold` holds back; run `raftchart upgrade --now` first',
        Code.FailedPrecondition,
      );
    await backend.requireVersion?.(WITH_LARGE_TXNS);
  }
}
