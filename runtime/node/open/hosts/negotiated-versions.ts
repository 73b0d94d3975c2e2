/** Agrees on the table version with the other hosts, as nodes agree on their machine version. */

import { membersOf, type NodeId } from '../../../../generated/vocabulary.ts';
import { NotLeaderError } from '../../../base/errors.ts';
import type { HostTransport } from '../../../groups/host-transport.ts';
import { type HostVersions, TABLE_VERSION } from '../../../groups/host-versions.ts';
import type { RaftNode } from '../../../member/raft-node.ts';
import { bytesOfText, textOfBytes } from '../../../member/store-keys.ts';
import { TransportFailedError } from '../../../raft/transport/transport.ts';
import { type ClusterVersion, WITH_TABLE_VERSIONS } from '../../cluster/cluster-version.ts';
import {
  MachineVersions,
  type MachineVersionsOptions,
} from '../../data-directory/versions/machine-versions.ts';
import {
  encodeVersionMessage,
  type MemberVersion,
  type SupportedVersion,
  supportedVersionOf,
} from '../../data-directory/versions/version-messages.ts';

type Links = Pick<HostTransport, 'calls' | 'isReachable' | 'neighbours' | 'refused'>;

/** What a host supports that does not know the version call. */
const WITHOUT_VERSIONS: SupportedVersion = {
  supported: 1,
  clusterVersion: 1,
  forMs: 0,
  build: null,
  isHeld: false,
};

export class NegotiatedVersions implements HostVersions {
  readonly #versions: MachineVersions;
  readonly #clusterVersion: ClusterVersion;
  #directory: RaftNode | null = null;

  constructor(
    host: { readonly id: string; readonly peers: object },
    links: Links,
    options: Omit<MachineVersionsOptions, 'supported' | 'ask'>,
  ) {
    const id = host.id as NodeId;
    const configured = Object.keys(host.peers) as NodeId[];
    const ask = (peer: NodeId, query: Uint8Array) => queryHost(links, peer, query);
    this.#versions = new MachineVersions({
      ...options,
      supported: TABLE_VERSION,
      implied: { clusterVersion: WITH_TABLE_VERSIONS, supported: 2 },
      ask,
      // Hosts have no common leader, so each one polls.
      peersToPoll: () => {
        const known = this.#withJoined([...configured, ...links.neighbours]);
        const peers = known.filter((peer) => peer !== id && !links.refused.includes(peer));
        return peers.every((peer) => links.isReachable(peer)) ? peers : null;
      },
      withOutsiders: (members) => withOutsiders(id, links, members),
    });
    this.#clusterVersion = options.clusterVersion;
    links.calls.handle('version', async (query) => (await this.#versions.answer(query)) ?? new Uint8Array(0));
    links.calls.handle('outsiders', async (known) =>
      bytesOfText(JSON.stringify(await queryOutsiders(links, JSON.parse(textOfBytes(known))))),
    );
  }

  get current(): number {
    return this.#directory?.isRunning === true ? this.#directory.status().machineVersion : 1;
  }

  get allowsRollback(): boolean {
    return this.#clusterVersion.current < WITH_TABLE_VERSIONS;
  }

  /** Call this at each start, once the data directory is locked. */
  open(): void {
    this.#versions.open();
  }

  follow(directory: RaftNode): void {
    this.#directory = directory;
    this.#versions.follow(directory);
  }

  require(version: number): Promise<void> {
    return this.#versions.require(version);
  }

  followBuilds(): void {
    void this.#versions.followBuilds();
  }

  allowsChanges(): boolean {
    return this.#versions.allowsChanges();
  }

  allowsBatches(): boolean {
    return this.#versions.allowsBatches();
  }

  allowsTokenFloor(): boolean {
    return this.#versions.allowsTokenFloor();
  }

  requireTypedMachines(peers: readonly NodeId[], hasAnnounced: (id: NodeId) => boolean): Promise<void> {
    return this.#versions.requireTypedMachines(this.#withJoined(peers), hasAnnounced);
  }

  close(): void {
    this.#versions.close();
  }

  /** Adds the other members of the directory. */
  #withJoined(peers: readonly NodeId[]): readonly NodeId[] {
    const joined =
      this.#directory?.isRunning === true ? membersOf(this.#directory.status().configuration) : [];
    const others = joined.filter((id) => id !== this.#directory?.id);
    return [...new Set([...peers, ...others])];
  }
}

/**
 * A host that has joined for its own groups and has never opened a table is no member of the directory. The
 * leader may not even be connected to it, so each member queries the hosts that it knows.
 */
async function withOutsiders(self: NodeId, links: Links, members: readonly MemberVersion[]) {
  const known = [self, ...members.map(({ id }) => id), ...links.refused];
  const outsidersOf = async (member: MemberVersion): Promise<readonly MemberVersion[]> => {
    // An old or silent member cannot tell.
    if (member.id === self || member.supported <= WITHOUT_VERSIONS.supported) return [];
    return await links.calls.call(member.id, 'outsiders', bytesOfText(JSON.stringify(known))).then(
      (response) => JSON.parse(textOfBytes(response)),
      // The member counts as silent, because it may know an old host.
      () => [{ ...member, supported: 0 }],
    );
  };
  const outsiders = await Promise.all([queryOutsiders(links, known), ...members.map(outsidersOf)]);
  const all = [...members, ...outsiders.flat()];
  const worstLast = all.toSorted((one, other) => other.supported - one.supported);
  return [...new Map(worstLast.map((host) => [host.id, host])).values()];
}

function queryOutsiders(links: Links, known: readonly string[]): Promise<readonly MemberVersion[]> {
  const query = encodeVersionMessage({ ask: 'machineVersion' });
  const outsiders = links.neighbours.filter((id) => !known.includes(id));
  return Promise.all(
    outsiders.map(async (id) => ({ id, ...(await supportedVersionOf(queryHost(links, id, query))) })),
  );
}

async function queryHost(links: Links, peer: NodeId, query: Uint8Array): Promise<Uint8Array> {
  if (!links.isReachable(peer)) throw new TransportFailedError(`Cannot query ${peer}: it is unreachable.`);
  try {
    return await links.calls.call(peer, 'version', query);
  } catch (cause) {
    // This is how a host rejects a kind of call that it does not know.
    if (cause instanceof NotLeaderError) return encodeVersionMessage(WITHOUT_VERSIONS);
    throw cause;
  }
}
