/** Matches messages across trace files: the send in one file with the arrival in another. */

import { LineDecoder } from '../../../runtime/node/text-files/decode-text.ts';
import type { StepLine } from '../../../runtime/raft/trace/trace-lines.ts';
import { getOrInsert } from '../../lib/cache.ts';
import { type FastestMs, isLinked, linkOf } from './clock-differences.ts';
import { StepLines } from './step-lines.ts';

export interface ServerFile {
  readonly server: string;
  readonly bytes: Uint8Array;
}

/** Large enough that the first chunk of each file usually contains the messages of an election. */
const CHUNK_BYTES = 262_144;
const MAX_CHUNKS = 256;

/**
 * Finds the shortest transit time on each link. Reads the files from their beginning, and only until the
 * matched messages connect all servers.
 */
export function fastestMessages(files: readonly ServerFile[]): FastestMs {
  const servers = [...new Set(files.map(({ server }) => server))];
  const exchanges = new Exchanges();
  let scans = files.map((file) => scanChunks(file, exchanges));
  let fastest: FastestMs = new Map();
  // Checks after 1, 2, 4, … chunks, because matching the messages costs as much as reading a chunk.
  for (let read = 0, next = 1; read < MAX_CHUNKS && !isLinked(servers, fastest); next *= 2) {
    for (; read < next; read += 1) scans = scans.filter((scan) => !scan.next().done);
    fastest = exchanges.fastest();
    if (scans.length === 0) break;
  }
  return fastest;
}

/** Records the messages of one more chunk each time it is resumed. */
function* scanChunks({ server, bytes }: ServerFile, exchanges: Exchanges): Generator<void> {
  const decoder = new LineDecoder(bytes);
  const lines = new StepLines();
  const take = (text: string) => {
    const line = lines.parse(text) as StepLine;
    const { from, arrived, sent } = lines.recorded(line, text, server).brief;
    if (from !== null && arrived !== null) exchanges.arrive(linkOf(from, server), arrived.key, line.time);
    for (const { to, message } of sent) exchanges.send(linkOf(server, to), message.key, line.time);
  };
  try {
    for (let from = 0; from < bytes.length; from += CHUNK_BYTES) {
      const to = from + CHUNK_BYTES;
      for (const { text } of decoder.take(bytes.subarray(from, to), to >= bytes.length))
        if (text.startsWith('{"kind":"step"')) take(text);
      yield;
    }
  } catch {
    // `TraceReader` reports the error later, with its line number.
  }
}

interface Exchange {
  readonly link: string;
  readonly sentMs: number[];
  readonly arrivedMs: number[];
}

class Exchanges {
  readonly #all = new Map<string, Exchange>();

  send(link: string, key: string, timeMs: number): void {
    this.#of(link, key).sentMs.push(timeMs);
  }

  arrive(link: string, key: string, timeMs: number): void {
    this.#of(link, key).arrivedMs.push(timeMs);
  }

  /**
   * The shortest transit time on each link. Repeated messages, such as most heartbeats, are skipped, because
   * their sends cannot be paired with their arrivals.
   */
  fastest(): FastestMs {
    const fastest = new Map<string, number>();
    for (const { link, sentMs, arrivedMs } of this.#all.values()) {
      if (sentMs.length !== 1 || arrivedMs.length !== 1) continue;
      const tookMs = (arrivedMs[0] as number) - (sentMs[0] as number);
      fastest.set(link, Math.min(tookMs, fastest.get(link) ?? Number.POSITIVE_INFINITY));
    }
    return fastest;
  }

  #of(link: string, key: string): Exchange {
    return getOrInsert(this.#all, `${link} ${key}`, () => ({ link, sentMs: [], arrivedMs: [] }));
  }
}
