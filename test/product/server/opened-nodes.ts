/** Durable nodes in this process, with real files and sockets, as in programs that use the library. */

import { join } from 'node:path';
import { onTestFinished } from 'vitest';
import { NoLeaderError, OutcomeUnknownError, RequestTimeoutError } from '../../../runtime/base/errors.ts';
import type { RaftNode } from '../../../runtime/member/raft-node.ts';
import { type OpenNodeOptions, openNode } from '../../../runtime/node/open/open-node.ts';
import type { StateMachine } from '../../../runtime/raft/state-machine.ts';
import { freePeers } from '../../../tools/bench/with-servers.ts';
import { newDirectory } from '../../setup/new-directory.ts';
import { HUNG_MS, pollPause } from './eventually.ts';

const bytesOf = (text: string) => new TextEncoder().encode(text);
const textOf = (bytes: Uint8Array) => new TextDecoder().decode(bytes);

/** Responds to a command with its number, and to a query with all commands so far. */
export class Journal implements StateMachine {
  readonly commands: string[] = [];

  apply(command: Uint8Array): Uint8Array {
    this.commands.push(textOf(command));
    return bytesOf(String(this.commands.length));
  }

  query(): Uint8Array {
    return bytesOf(this.commands.join(' '));
  }
}

/** Waits for a leader for as long as the election takes. Nothing was proposed after a NoLeaderError. */
export const proposeText = async (node: RaftNode, text: string) =>
  textOf(await despiteElections(() => node.propose(bytesOf(text)), [NoLeaderError]));
export const readText = async (node: RaftNode) =>
  textOf(await despiteElections(() => node.read(new Uint8Array(0))));

/**
 * Appends a word to a journal that does not have it yet, and returns its number. If the outcome is unknown,
 * it checks whether the command took effect before retrying.
 */
export function proposeOnce(node: RaftNode, word: string): Promise<string> {
  return despiteElections(async () => {
    const position = (await readText(node)).split(' ').indexOf(word);
    return position < 0 ? proposeText(node, word) : String(position + 1);
  });
}

/** Retries a call that an election has interrupted, which can happen at any time on a busy machine. */
async function despiteElections<Result>(
  call: () => Promise<Result>,
  transientErrors: readonly (new (...given: never) => Error)[] = [
    NoLeaderError,
    OutcomeUnknownError,
    RequestTimeoutError,
  ],
): Promise<Result> {
  for (const end = performance.now() + HUNG_MS; ; ) {
    try {
      return await call();
    } catch (error) {
      const isTransient = transientErrors.some((kind) => error instanceof kind);
      if (!isTransient || performance.now() > end) throw error;
    }
  }
}

/**
 * Requests a membership change on all nodes until one has committed it. An election can interrupt or undo a
 * request.
 */
export async function reconfigureUntil(
  nodes: readonly RaftNode[],
  change: Parameters<RaftNode['reconfigure']>[0][number],
  isDone: (committed: ReturnType<RaftNode['status']>['committedConfiguration']) => boolean,
): Promise<void> {
  while (!nodes.some((node) => isDone(node.status().committedConfiguration))) {
    await Promise.allSettled(nodes.map((node) => node.reconfigure([change])));
    await pollPause();
  }
}

/** Options for a node that starts no election, does not step down, and lets no request time out. */
export const withoutTimeouts = {
  timers: { electionTimeoutMs: 10 * HUNG_MS },
  requestLimits: { requestTimeoutMs: HUNG_MS },
} as const;

export class OpenedNodes {
  readonly peers: Readonly<Record<string, string>>;
  readonly #directory: string;
  readonly #open = new Set<RaftNode>();

  private constructor(directory: string, peers: Readonly<Record<string, string>>) {
    this.#directory = directory;
    this.peers = peers;
    onTestFinished(async () => {
      await Promise.all([...this.#open].map((node) => node.stop()));
    });
  }

  /** Chooses ports for servers of these names; no node is open yet. */
  static async prepare(names: readonly string[]): Promise<OpenedNodes> {
    return new OpenedNodes(newDirectory(), await freePeers(names));
  }

  /** All nodes that were opened, including those that have stopped. */
  get opened(): ReadonlySet<RaftNode> {
    return this.#open;
  }

  directoryOf(id: string): string {
    return join(this.#directory, id);
  }

  /** Opens the node `id` with an empty journal, in its previous directory. */
  async open(id: string, options: Partial<OpenNodeOptions> = {}): Promise<RaftNode> {
    const node = await openNode({
      id,
      dataDir: this.directoryOf(id),
      clusterToken: 'opened nodes',
      peers: this.peers,
      stateMachine: new Journal(),
      ...options,
    });
    this.#open.add(node);
    return node;
  }
}
