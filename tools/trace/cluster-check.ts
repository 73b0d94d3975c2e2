/** Checks the traces of several servers against each other. */

import { crc32 } from 'node:zlib';
import type { LogEntry } from '../../generated/vocabulary.ts';
import { IllegalTrace } from './malformed.ts';
import { TracedGroup } from './traced-group.ts';

interface Seen<Value> {
  readonly value: Value;
  /** File and line, such as 'n1.ndjson:17'. */
  readonly location: string;
}

export class ClusterCheck {
  readonly group = new TracedGroup();
  readonly #leaders = new Map<number, Seen<string>>();
  readonly #applied = new Map<number, Seen<string>>();

  /** Checks that a term has at most one leader. Throws IllegalTrace. @paper §5.2 */
  leads(server: string, term: number, location: string): void {
    const seen = this.#leaders.get(term);
    if (seen === undefined) this.#leaders.set(term, { value: server, location });
    else if (seen.value !== server)
      throw new IllegalTrace(`${server} leads in term ${term}, and so does ${seen.value} (${seen.location})`);
  }

  /**
   * Checks that all servers apply the same entry at an index, across restarts. Throws IllegalTrace.
   * @paper §5.4
   */
  applies(server: string, { index, term, kind, command }: LogEntry, location: string): void {
    const checksum = crc32(command);
    const value = `${kind} of term ${term}, ${command.length} bytes, checksum ${checksum}`;
    const seen = this.#applied.get(index);
    if (seen === undefined) this.#applied.set(index, { value, location });
    else if (seen.value !== value)
      throw new IllegalTrace(
        `${server} applies another entry at index ${index} than was applied before (${seen.location})`,
        [`here: ${value}`, `there: ${seen.value}`],
      );
  }
}
