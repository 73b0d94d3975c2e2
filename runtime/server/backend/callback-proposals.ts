/** Proposals with callbacks. Not in `api/`, which a program loads only if it starts an ApiServer. */

import { RaftNode } from '../../member/raft-node.ts';
import type { Cancellation } from '../../raft/requests/client-requests.ts';
import type { EtcdBackend } from '../api/etcd/etcd-backend.ts';

/** Exactly one of the methods is called, once. */
export interface ProposalCallbacks {
  done(result: Uint8Array): void;
  failed(error: unknown): void;
  /** If this aborts while the command is waiting for a leader, the command is dropped. */
  readonly signal?: Cancellation | undefined;
}

/**
 * The node behind each backend. Keyed by the `propose` function, so a backend that overrides `propose` still
 * sees every proposal.
 */
export const proposingNodes = new WeakMap<EtcdBackend['propose'], RaftNode>();

/** Proposes a command, and reports to callbacks, because a promise per put costs more than its log entry. */
export function proposeFor(backend: EtcdBackend, command: Uint8Array, callbacks: ProposalCallbacks): void {
  try {
    const node = proposingNodes.get(backend.propose);
    // The application may have overridden the node's `propose` too.
    if (node?.propose === RaftNode.prototype.propose) return node.proposeFor(command, callbacks);
    backend.propose(command).then(
      (result) => callbacks.done(result),
      (thrown: unknown) => callbacks.failed(thrown),
    );
  } catch (thrown) {
    callbacks.failed(thrown);
  }
}
