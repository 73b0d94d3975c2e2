/** Validates the lines of one file, which has the trace of one server or of a whole cluster. */

import type { ClusterCheck } from './cluster-check.ts';
import { type DecodedLine, type DecodedServerLine, decodeLine } from './decode-line.ts';
import { IllegalTrace, MalformedTrace } from './malformed.ts';
import { ServerValidator } from './server-validator.ts';

/** Statistics about the lines read so far. They are meaningful whatever the verdict. */
export class TraceFigures {
  /**
   * The server's name, or the comma-separated names of a cluster's servers. Null before the first `life`
   * line.
   */
  server: string | null = null;
  /** The Raft group, if the trace is from a multi-group host. Otherwise null. */
  group: string | null = null;
  lives = 0;
  /** The number of validated steps. */
  steps = 0;
  /** The number of steps that precede their server's first `life` line. They cannot be validated. */
  early = 0;
  gaps = 0;
  /** The number of steps that were left out of the trace. */
  dropped = 0;
  /** The number of lines that were cut off when a process was killed. */
  torn = 0;
  /** The digest of the chart that wrote the trace, if it is not the current chart. */
  otherChart: string | null = null;
  /** Errors that nodes threw. A node stops when it throws. */
  readonly notes: string[] = [];
}

export class TraceValidator {
  readonly figures = new TraceFigures();
  readonly #path: string;
  readonly #cluster: ClusterCheck;
  #isOfCluster = false;
  readonly #names = new Set<string>();
  readonly #servers = new Map<string, ServerValidator>();

  constructor(path: string, cluster: ClusterCheck) {
    this.#path = path;
    this.#cluster = cluster;
  }

  /** `number` counts the lines from 1. A torn line is null. Throws IllegalTrace and MalformedTrace. */
  take(value: unknown, number: number): void {
    if (value === null) {
      this.figures.torn += 1;
      return;
    }
    const line = decodeLine(value);
    const conflict = this.#cluster.group.conflictIn(line, this.#path);
    if (conflict !== null) throw new MalformedTrace(conflict);
    if (line.kind === 'life') this.figures.group = line.group ?? null;
    switch (line.kind) {
      case 'life':
      case 'log':
      case 'step':
      case 'gap':
      case 'end':
        return this.#serverOf(line).take(line, `${this.#path}:${number}`);
      case 'cluster':
        this.#isOfCluster = true;
        return;
      case 'replaced':
        // The new machine has an empty disk, so it may start in an older term.
        this.#servers.delete(line.server);
        return;
      case 'violation':
        throw new IllegalTrace(violationText(line));
    }
  }

  #serverOf(line: DecodedServerLine): ServerValidator {
    // The tail of a cluster trace has no header.
    if (line.kind !== 'life' && line.server !== undefined) this.#isOfCluster = true;
    const name = this.#isOfCluster || line.kind === 'life' ? line.server : this.figures.server;
    if (name === undefined)
      throw new MalformedTrace('in the trace of a cluster, each line names its server.');
    if (line.kind === 'life') this.#name(line.server);
    const known = this.#servers.get(name ?? '');
    if (known !== undefined) return known;
    const server = new ServerValidator(this.figures, this.#cluster);
    this.#servers.set(name ?? '', server);
    return server;
  }

  #name(server: string): void {
    const before = this.figures.server;
    if (!this.#isOfCluster && before !== null && before !== server)
      throw new MalformedTrace(`it continues with ${server} after ${before}. Give each server a file.`);
    this.#names.add(server);
    this.figures.server = [...this.#names].join(', ');
  }
}

function violationText({ id, server, text }: Extract<DecodedLine, { readonly kind: 'violation' }>): string {
  return `${id} is violated${server === null ? '' : ` by ${server}`}: ${text}`;
}
