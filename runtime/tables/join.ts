/** Opens the group with the records of all tables. A host that joins later is added to its members first. */

import { membersOf, type NodeId } from '../../generated/vocabulary.ts';
import { OWN_GROUPS, type RaftHost } from '../groups/raft-host.ts';
import { NotLeaderError, RaftError } from '../raft/errors.ts';
import type { RaftNode } from '../shared/raft-node.ts';
import { bytesOfText, textOfBytes } from '../shared/store-keys.ts';

export const DIRECTORY = `${OWN_GROUPS}tables`;
const RETRY_MS = 100;

interface NewHost {
  readonly id: string;
  readonly address: string;
  /** True if another host has passed the request on. */
  readonly isPassedOn?: boolean;
}

/** Resolves when this host is a member. */
export async function openDirectory(host: RaftHost): Promise<RaftNode> {
  const { id, joinExisting } = host;
  const directory = await host.openOwnGroup(DIRECTORY, { joinExisting });
  const isMember = () => membersOf(directory.status().configuration).some((member) => member === id);
  const pause = () => new Promise<void>((resolve) => host.backgroundClock.startTimer(RETRY_MS, resolve));
  let asking: Promise<void> | undefined;
  while (joinExisting && !isMember()) {
    // The answer is lost if the other host has no connection to this one yet.
    asking ??= askToJoin(host).finally(() => {
      asking = undefined;
    });
    await Promise.race([pause(), asking.then(pause)]);
  }
  return directory;
}

/** The new host may know only some of the others, and the leader of the directory may not be among them. */
async function askToJoin({ id, peers, links }: RaftHost): Promise<void> {
  const request: NewHost = { id, address: peers[id] ?? '' };
  for (const peer of Object.keys(peers) as NodeId[]) {
    if (peer === id || !links.isReachable(peer)) continue;
    try {
      await links.calls.call(peer, 'join', bytesOfText(JSON.stringify(request)));
      return;
    } catch (cause) {
      if (!(cause instanceof RaftError)) throw cause;
    }
  }
}

export function answerJoins({ id: ownId, links }: RaftHost, directory: RaftNode): void {
  links.calls.handle('join', async (request) => {
    const newHost: NewHost = JSON.parse(textOfBytes(request));
    const { id, address, isPassedOn = false } = newHost;
    const { leaderId, configuration } = directory.status();
    if (leaderId !== ownId) {
      if (leaderId === null || isPassedOn) throw new NotLeaderError(`${ownId} does not lead the directory.`);
      const passedOn: NewHost = { ...newHost, isPassedOn: true };
      return links.calls.call(leaderId, 'join', bytesOfText(JSON.stringify(passedOn)));
    }
    if (!membersOf(configuration).some((member) => member === id))
      await directory.reconfigure([{ kind: 'addFutureVoter', id, address }]);
    return new Uint8Array(0);
  });
}
