/**
 * Keeps removed hosts out. The handshake cannot tell a host that it was removed, so the response to the
 * introduction of its disk does.
 */

import type { NodeId } from '../../../../generated/vocabulary.ts';
import { decodeDiskQuery } from '../../data-directory/disks/disk-messages.ts';
import type { PeerScreening, SendPeerQuery } from '../../transport/tcp-transport-options.ts';

/** Hosts compare these bytes, so they must not change. */
const REMOVED = Buffer.from(JSON.stringify({ loss: 'everything', isRemoved: true }));

/** `removed` may grow. `onRemoved` is called whenever another host says that this one was removed. */
export function refusingRemovedHosts(
  screening: PeerScreening,
  removed: ReadonlySet<string>,
  onRemoved: () => void,
): PeerScreening {
  const introduce = (peer: NodeId, send: SendPeerQuery, isBelieved = () => true) => {
    const sendOrStop: SendPeerQuery = async (query) => {
      const response = await send(query);
      if (response === null || !REMOVED.equals(response)) return response;
      if (isBelieved()) onRemoved();
      throw new Error(`${peer} refuses this host, because it was removed.`);
    };
    return screening.introduce(peer, sendOrStop, isBelieved);
  };
  return {
    introduce,
    reportProgress: (peer, send) => screening.reportProgress(peer, send),
    answer: async (query) =>
      removed.has(decodeDiskQuery(query)?.from ?? '') ? REMOVED : await screening.answer(query),
  };
}
