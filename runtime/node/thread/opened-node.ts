/** The common interface of the nodes that `openNode` and `openNodeInThread` return. */

import type { Locks } from '../../calls/locks/locks.ts';
import type { NodeWithStore } from '../../calls/maps/shared-map.ts';
import type { RaftNode } from '../../member/raft-node.ts';
import type { NodeStatus } from '../../raft/node-status.ts';
import type { NodeTrigger } from '../../raft/raft-node-options.ts';

type CommonMethods = Pick<
  RaftNode,
  | 'propose'
  | 'read'
  | 'readLocal'
  | 'reconfigure'
  | 'transferLeadership'
  | 'whileLeading'
  | 'leaders'
  | 'isReachable'
  | 'stop'
  | 'close'
  | typeof Symbol.asyncDispose
>;

/** Code that awaits `status()`, `isReady()` and `trigger()` works with either kind of node. */
export interface OpenedNode extends CommonMethods, NodeWithStore {
  readonly locks: Pick<Locks, 'request' | 'query'>;
  /** Throws or rejects with NodeStoppedError after the node has stopped. */
  status(): NodeStatus | Promise<NodeStatus>;
  /** See `RaftNode.isReady`. */
  isReady(): boolean | Promise<boolean>;
  /** See `RaftNode.trigger`. */
  trigger(event: NodeTrigger): void | Promise<void>;
}
