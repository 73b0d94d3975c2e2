/** Nodes in threads of this process, with real files and sockets. */

import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { onTestFinished } from 'vitest';
import type { HostedNode } from '../../../../runtime/node/thread/main-node.ts';
import {
  type OpenNodeInThreadOptions,
  openNodeWith,
} from '../../../../runtime/node/thread/open-node-in-thread.ts';
import type { OpenedNode } from '../../../../runtime/node/thread/opened-node.ts';
import { freePeers } from '../../../../tools/bench/with-servers.ts';
import { JOURNAL_MACHINE } from '../../../../tools/build/built-program.ts';
import { newDirectory } from '../../../setup/new-directory.ts';

/** The thread that `openNodeInThread` starts, from bundle-thread.ts. */
export const NODE_THREAD = join(import.meta.dirname, '../../../../dist/tools/bundled/paced-thread.mjs');

export const bytesOf = (text: string) => new TextEncoder().encode(text);
const textOf = (bytes: Uint8Array) => new TextDecoder().decode(bytes);

export const proposeText = async (node: OpenedNode, text: string) =>
  textOf(await node.propose(bytesOf(text)));
export const readText = async (node: OpenedNode) => textOf(await node.read(bytesOf('')));

export class ThreadNodes {
  readonly directory: string;
  readonly peers: Readonly<Record<string, string>>;
  readonly #open = new Set<HostedNode>();

  private constructor(directory: string, peers: Readonly<Record<string, string>>) {
    this.directory = directory;
    this.peers = peers;
    onTestFinished(async () => void (await Promise.all([...this.#open].map((node) => node.stop()))));
  }

  /** Chooses ports for servers of these names; no node is open yet. */
  static async prepare(...names: readonly string[]): Promise<ThreadNodes> {
    return new ThreadNodes(newDirectory(), await freePeers(names));
  }

  /** Opens the node `id` in its previous directory. */
  async open(id: string, options: Partial<OpenNodeInThreadOptions> = {}): Promise<HostedNode> {
    const node = await openNodeWith(pathToFileURL(NODE_THREAD), {
      id,
      dataDir: join(this.directory, id),
      clusterToken: 'thread nodes',
      peers: this.peers,
      stateMachine: pathToFileURL(JOURNAL_MACHINE),
      ...options,
    });
    this.#open.add(node);
    return node;
  }
}
