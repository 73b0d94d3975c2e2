/** Reads the trace of a running server over HTTP. */

import { z } from 'zod';
import {
  ClusterClient,
  ServerRefusalError,
} from '../../../runtime/server/command-line/client/cluster-client.ts';
import type { TraceLine } from '../protocol/inspection.ts';
import { LIVE_COMMAND_BYTES } from '../run/command-contents.ts';

/** The number of log entries to request initially, which is enough to display the log. */
const INITIAL_LOG_ENTRIES = 1000;

export interface WatchedServer {
  /** The client URL: 'http://127.0.0.1:2379'. */
  readonly endpoint: string;
  /** Used until the server sends its own name. */
  readonly name?: string;
  /** The client's user needs the role root. Default: a client without credentials or certificates. */
  readonly client?: ClusterClient | undefined;
  /** Shared by the servers of a cluster. Default: each connection asks for the names. */
  readonly names?: MemberNames;
}

/**
 * The members that the first connection has listed. An id must keep its name in all streams, or else one
 * member would become two servers. So a member that is added later is called by its id.
 */
export interface MemberNames {
  members: Promise<readonly NamedMember[]> | null;
}

export interface TraceConnection {
  /** Lines in batches, as they arrive. Ends or throws with the connection. */
  readonly batches: AsyncIterable<readonly TraceLine[]>;
  /** The number of the first step in `batches`. */
  readonly firstStep: number;
  /** The Raft IDs of members that were added at runtime, by name. In `batches`, names replace these IDs. */
  readonly ids: ReadonlyMap<string, string>;
}

/** Rejects if the server is unreachable or refuses the request. `reasonOf` formats the error. */
export async function connectToTrace(server: WatchedServer, signal: AbortSignal): Promise<TraceConnection> {
  const { endpoint, client = new ClusterClient(), names = { members: null } } = server;
  // This request goes first because it authenticates, which may exceed the timeout for the member list.
  // It is a POST, because a server without TLS refuses a GET at its host name.
  const response = await client
    .request(endpoint, `/trace?entries=${INITIAL_LOG_ENTRIES}`, { body: {}, signal })
    .catch((cause: unknown) => {
      const isOtherServer = cause instanceof ServerRefusalError && cause.message.startsWith('status ');
      throw isOtherServer
        ? new ServerRefusalError(`/trace responds with status ${cause.status}`, cause.status)
        : cause;
    });
  names.members ??= membersAt(client, endpoint);
  const members = await names.members;
  const ids = new Map<string, string>();
  const withNames = (line: string) =>
    members.reduce((text, { id, name }) => {
      if (!text.includes(id)) return text;
      ids.set(name, id);
      return text.replaceAll(id, name);
    }, line);
  // The response is kept until here, because `fetch` cancels an unread body when its response is collected.
  return { ...(await opened(batchesOf(response.body as ReadableStream<Uint8Array>, withNames))), ids };
}

/** Reads ahead to the gap line with which every stream opens, because it has the number of the next step. */
async function opened(rest: AsyncGenerator<readonly TraceLine[]>): Promise<Omit<TraceConnection, 'ids'>> {
  const read: TraceLine[] = [];
  async function* all() {
    yield read;
    yield* rest;
  }
  for (let next = await rest.next(); next.done !== true; next = await rest.next()) {
    read.push(...next.value);
    const gap = next.value.find((line) => line.kind === 'gap');
    if (gap !== undefined) return { batches: all(), firstStep: gap.step };
  }
  return { batches: all(), firstStep: Number.POSITIVE_INFINITY };
}

/**
 * Short, because a server without a leader may be unable to list the members, and the trace, which matters
 * most just then, must not wait for the list.
 */
const MEMBER_LIST_TIMEOUT_MS = 1000;
const memberList = z.object({ members: z.array(z.object({ ID: z.string(), name: z.string().default('') })) });

interface NamedMember {
  readonly id: string;
  readonly name: string;
}

async function membersAt(client: ClusterClient, endpoint: string): Promise<readonly NamedMember[]> {
  try {
    const signal = AbortSignal.timeout(MEMBER_LIST_TIMEOUT_MS);
    const list = await client.json(endpoint, '/v3/cluster/member/list', { body: {}, signal });
    const { members } = memberList.parse(list);
    // A name with spaces could not be used in a command.
    const named = members.filter(({ name }) => /^[\w.-]+$/.test(name));
    return named.map(({ ID, name }) => ({ id: BigInt(ID).toString(16), name }));
  } catch {
    return [];
  }
}

async function* batchesOf(
  body: ReadableStream<Uint8Array>,
  withNames: (line: string) => string,
): AsyncGenerator<readonly TraceLine[]> {
  const decoder = new TextDecoder();
  let rest = '';
  /** The number of characters, without padding, that were dropped from the current value. */
  let dropped = 0;
  const truncated = (_value: string, kept: string, more: string, quote: string) => {
    dropped += more.length;
    if (quote === '') return kept;
    const size = LIVE_COMMAND_BYTES + Math.floor((dropped * 3) / 4);
    dropped = 0;
    return `${kept}","size":${size}`;
  };
  for await (const chunk of body) {
    // If the text so far ends inside a truncated value, a chunk without a quotation mark only continues that
    // value, and can be skipped.
    if (isInLongValue(rest) && !chunk.includes(QUOTE) && chunk.at(-1) !== PADDING) {
      dropped += chunk.length;
      continue;
    }
    const text = rest + decoder.decode(chunk, { stream: true });
    const lines = text.replace(longValues, truncated).split('\n');
    rest = lines.pop() ?? '';
    yield lines.map((line) => JSON.parse(withNames(line)) as TraceLine);
  }
}

/**
 * Base64 values are truncated to this length. Only their beginning is displayed, and large values would keep
 * this process and the browser busy for seconds. It is a multiple of 4, so that the base64 decodes to whole
 * bytes. A truncated value gets its `size`, because guards depend on it.
 */
const KEPT_CHARACTERS = (LIVE_COMMAND_BYTES / 3) * 4;
const VALUE = '"base64":"';
const longValues = new RegExp(`(${VALUE}[^"=]{${KEPT_CHARACTERS}})([^"=]*)=*("(?!,"size")|$)`, 'g');
const QUOTE = '"'.charCodeAt(0);
const PADDING = '='.charCodeAt(0);

const isInLongValue = (text: string) =>
  text.length > KEPT_CHARACTERS && text.endsWith(VALUE, text.length - KEPT_CHARACTERS);
