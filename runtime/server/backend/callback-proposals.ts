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

/** Proposes a command, and reports to callbacks, because a promise per put costs more than its log entry. */
export function proposeFor(backend: EtcdBackend, command: Uint8Array, callbacks: ProposalCallbacks): void {
  try {
    const { direct } = backend;
    // An application that has overridden the `propose` of the backend or the node must see every proposal.
    if (direct?.propose === backend.propose && direct.node.propose === RaftNode.prototype.propose)
      return direct.node.proposeFor(command, callbacks);
    backend.propose(command).then(
      (result) => callbacks.done(result),
      (thrown: unknown) => callbacks.failed(thrown),
    );
  } catch (thrown) {
    callbacks.failed(thrown);
  }
}
