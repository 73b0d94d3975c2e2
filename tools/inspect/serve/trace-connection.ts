/** Reads the trace of a running server over HTTP. */

import { z } from 'zod';
import {
  ClusterClient,
  ServerRefusalError,
} from '../../../runtime/server/command-line/client/cluster-client.ts';
import type { TraceLine } from '../protocol/inspection.ts';

/** The number of log entries that a server sends first: enough for the page. */
const INITIAL_LOG_ENTRIES = 1000;

export interface WatchedServer {
  /** The client URL: 'http://127.0.0.1:2379'. */
  readonly endpoint: string;
  /** Used until the server sends its own name. */
  readonly name?: string;
  /** Its user needs the role root. Default: one without a user and certificates. */
  readonly client?: ClusterClient | undefined;
}

export interface TraceConnection {
  /** Lines in batches, as they arrive. Ends or throws with the connection. */
  readonly batches: AsyncIterable<readonly TraceLine[]>;
  /** What the server calls members that were added later, by their names. The lines have the names. */
  readonly ids: ReadonlyMap<string, string>;
}

/** Rejects if the server cannot be reached or refuses. `reasonOf` turns the error into text. */
export async function connectToTrace(server: WatchedServer, signal: AbortSignal): Promise<TraceConnection> {
  const { endpoint, client = new ClusterClient() } = server;
  // The first request authenticates, which may take longer than the list of members may.
  const { body } = await client
    .request(endpoint, `/trace?entries=${INITIAL_LOG_ENTRIES}`, { signal })
    .catch((cause: unknown) => {
      const isOtherServer = cause instanceof ServerRefusalError && cause.message.startsWith('status ');
      throw isOtherServer
        ? new ServerRefusalError(`/trace answers with status ${cause.status}`, cause.status)
        : cause;
    });
  const members = await membersAt(client, endpoint);
  const ids = new Map<string, string>();
  const withNames = (line: string) =>
    members.reduce((text, { id, name }) => {
      if (!text.includes(id)) return text;
      ids.set(name, id);
      return text.replaceAll(id, name);
    }, line);
  return { batches: batchesOf(body as ReadableStream<Uint8Array>, withNames), ids };
}

/** Without a leader, a server may not know the names. The trace is needed most then, so it waits briefly. */
const NAMES_MS = 1000;
const memberList = z.object({ members: z.array(z.object({ ID: z.string(), name: z.string().default('') })) });

interface NamedMember {
  readonly id: string;
  readonly name: string;
}

async function membersAt(client: ClusterClient, endpoint: string): Promise<readonly NamedMember[]> {
  try {
    const signal = AbortSignal.timeout(NAMES_MS);
    const list = await client.json(endpoint, '/v3/cluster/member/list', { body: {}, signal });
    const { members } = memberList.parse(list);
    // Commands are separated by spaces.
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
  for await (const piece of body) {
    // Only the middle of a long value has no quotation mark.
    if (isInLongValue(rest) && !piece.includes(QUOTE)) continue;
    const text = rest + decoder.decode(piece, { stream: true });
    const lines = text.replace(longValues, '$1').split('\n');
    rest = lines.pop() ?? '';
    yield lines.map((line) => JSON.parse(withNames(line)) as TraceLine);
  }
}

/**
 * The page shows only the beginning of a value. The rest of large ones would keep it and this process busy
 * for seconds. The number is a multiple of 4, so that the text decodes to whole bytes.
 */
const KEPT_CHARACTERS = 2000;
const VALUE = '"base64":"';
const longValues = new RegExp(`(${VALUE}[^"]{${KEPT_CHARACTERS}})[^"]+`, 'g');
const QUOTE = '"'.charCodeAt(0);

const isInLongValue = (text: string) =>
  text.length > KEPT_CHARACTERS && text.endsWith(VALUE, text.length - KEPT_CHARACTERS);
