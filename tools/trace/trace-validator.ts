/** Validates the lines of one file, which has the trace of one server or of a whole cluster. */

import type { ClusterCheck } from './cluster-check.ts';
import { type DecodedLine, type DecodedServerLine, decodeLine } from './decode-line.ts';
import { isOfCluster, isServerLine } from './line-kinds.ts';
import { IllegalTrace, MalformedTrace } from './malformed.ts';
import { ServerValidator, TraceFigures } from './server-validator.ts';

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
    this.#isOfCluster ||= isOfCluster(line);
    if (isServerLine(line)) this.#serverOf(line).take(line, `${this.#path}:${number}`, value);
    // The new machine has an empty disk, so it may start in an older term.
    if (line.kind === 'replaced') this.#servers.delete(line.server);
    if (line.kind === 'violation') throw new IllegalTrace(violationText(line));
  }

  #serverOf(line: DecodedServerLine): ServerValidator {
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
