/** The problems that the transport reports to `onProblem`, and their deduplication. */

import type { NodeId } from '../../../generated/vocabulary.ts';
import { OLD_PEER_STEP } from '../../base/package-version.ts';
import type { NodeProblem } from '../../raft/node-problem.ts';
import type { InvalidFrame } from '../../raft/transport/message-frame.ts';
import type { HandshakeRejection } from './handshake.ts';

export interface TransportProblem {
  readonly kind:
    | HandshakeRejection
    | InvalidFrame['kind']
    /** A frame announces more bytes than maxFrameBytes. */
    | 'frameTooLarge'
    /** An outgoing message was dropped because it exceeds the maximum frame size. */
    | 'messageTooLarge'
    /** An outgoing message was dropped because its type needs a later cluster version. */
    | 'messageTooNew'
    /** The peer has acknowledged no data for silenceMs. */
    | 'silentPeer'
    /** A connection was not accepted, for example at maxConnections or at the limit on open files. */
    | 'acceptFailed'
    /** The lookup of the host name has failed or timed out. */
    | 'lookupFailed'
    /** The connection attempt has failed. */
    | 'unreachablePeer'
    /** The TLS handshake has failed, or only one of the two servers uses TLS. */
    | 'tlsFailed'
    /** This server has a TLS secret, and the other one does not have the same. */
    | 'wrongSecret'
    /** The cluster is new, and has no leader until this server has met the founders that `detail` names. */
    | 'awaitsFounders'
    /** The peer has lost its data or came back with a stale copy, and is rejected. */
    | 'lostData'
    /**
     * This server's certificate files have changed, and cannot be loaded. The previous certificate stays in
     * use.
     */
    | 'certificateRefused'
    /** A problem with the application's code on this server: see NodeProblem. */
    | NodeProblem['kind'];
  /** The server that the problem is about; null if unknown. Before the handshake the id is not verified. */
  readonly peer: NodeId | null;
  /** A log message: what happened, and what to do. */
  readonly detail: string;
  /** For `machineBug`: the frames of the error's stack, one on each line. */
  readonly stack?: string;
}

const MAX_REMEMBERED_PROBLEMS = 1000;

/** Reports each kind of problem, and each cause, once per peer, until the peer is reachable again. */
export class ProblemReporter {
  readonly #onProblem: ((problem: TransportProblem) => void) | undefined;
  readonly #reported = new Map<string, NodeId | null>();

  constructor(onProblem: ((problem: TransportProblem) => void) | undefined) {
    this.#onProblem = onProblem;
  }

  /** `cause` distinguishes problems of the same kind that need different fixes. */
  report(problem: TransportProblem, cause = ''): void {
    if (this.#isNew(problem, cause)) this.#onProblem?.({ ...problem, detail: withNextStep(problem) });
  }

  #isNew({ kind, peer }: TransportProblem, cause: string): boolean {
    const key = `${kind} ${peer} ${cause}`;
    if (this.#reported.has(key)) return false;
    if (this.#reported.size >= MAX_REMEMBERED_PROBLEMS) this.#reported.clear();
    this.#reported.set(key, peer);
    return true;
  }

  /** Call this when the peer is reachable again, so that later problems are reported again. */
  forget(peer: NodeId): void {
    for (const [key, about] of this.#reported) if (about === peer) this.#reported.delete(key);
  }
}

const RECONNECTS = 'This server reconnects. If this persists, check';

/** Advice that is appended to messages that do not already tell the operator what to do. */
const nextSteps: Partial<Readonly<Record<TransportProblem['kind'], string>>> = {
  notRaftchart: 'Correct the address of the server, or keep other programs away from this port.',
  wrongVersion: `Run the same version of raftchart on all servers. ${OLD_PEER_STEP}`,
  wrongCluster: 'All servers of a cluster have the same token: correct the token, or the address.',
  wrongPeer: 'Correct the address that leads to the wrong server.',
  handshakeTimeout: `${RECONNECTS} the network, and whether the process there hangs.`,
  frameDamaged: `${RECONNECTS} the network and the memory of both machines.`,
  malformedFrame: `${RECONNECTS} that all servers run the same version.`,
  frameTooLarge: `${RECONNECTS} that all servers have the same limits.`,
  messageTooLarge: 'The message was dropped. Raise the limit on all servers.',
  messageTooNew:
    'In a new cluster, this ends once all members run this build. One with earlier data then needs ' +
    '`raftchart upgrade --now`, or in the library waits for machineVersionDelayMs.',
  silentPeer: `${RECONNECTS} the network, and whether the process there hangs.`,
  acceptFailed: 'Find out which processes connect here, or let this process open more files (ulimit -n).',
  unreachablePeer: 'Start that server, or correct its address. This server keeps trying.',
};

function withNextStep({ kind, detail }: Pick<TransportProblem, 'kind' | 'detail'>): string {
  const step = nextSteps[kind];
  return step === undefined ? detail : `${detail}${/[.?!]$/.test(detail) ? '' : '.'} ${step}`;
}
