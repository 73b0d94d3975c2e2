/** Matches messages across trace files: the send in one file with the arrival in another. */

import type { StepLine } from '../../../runtime/raft/trace/trace-lines.ts';
import { type FastestMs, isLinked, linkOf } from './clock-differences.ts';
import { StepLines } from './step-lines.ts';
import { TextChunks } from './text-chunks.ts';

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
  const scans = files.map(({ server, bytes }) => new Scan(server, new TextChunks(bytes, CHUNK_BYTES)));
  let fastest: FastestMs = new Map();
  // Checks after 1, 2, 4, … chunks, because matching the messages costs as much as reading a chunk.
  for (let read = 0, next = 1; read < MAX_CHUNKS && !isLinked(servers, fastest); next *= 2) {
    for (; read < next; read += 1) for (const scan of scans) scan.readChunk(exchanges);
    fastest = exchanges.fastest();
    if (scans.every(({ isOver }) => isOver)) break;
  }
  return fastest;
}

class Scan {
  isOver = false;
  readonly #server: string;
  readonly #chunks: TextChunks;
  readonly #lines = new StepLines();

  constructor(server: string, chunks: TextChunks) {
    this.#server = server;
    this.#chunks = chunks;
  }

  readChunk(exchanges: Exchanges): void {
    try {
      const text = this.#chunks.next(1);
      this.isOver = text === null;
      for (const line of text?.split('\n') ?? [])
        if (line.startsWith('{"kind":"step"')) this.#take(line, exchanges);
    } catch {
      // `TraceReader` reports the error later, with its line number.
      this.isOver = true;
    }
  }

  #take(text: string, exchanges: Exchanges): void {
    const server = this.#server;
    const line = this.#lines.parse(text) as StepLine;
    const { from, arrived, sent } = this.#lines.recorded(line, text, server).brief;
    if (from !== null && arrived !== null) exchanges.arrive(linkOf(from, server), arrived.key, line.time);
    for (const { to, message } of sent) exchanges.send(linkOf(server, to), message.key, line.time);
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
    const name = `${link} ${key}`;
    const known = this.#all.get(name) ?? { link, sentMs: [], arrivedMs: [] };
    this.#all.set(name, known);
    return known;
  }
}
