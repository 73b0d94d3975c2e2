/**
 * Records client calls: the whole history for the linearizability check, and each key's acknowledged writes.
 */

import { writeFileSync } from 'node:fs';
import { HISTORY_FORMAT } from '../../judge/formats/ndjson-history.ts';
import { judge } from '../../judge/judge.ts';
import type { Model } from '../../judge/model.ts';
import { type Operation, UNKNOWN } from '../../judge/operation.ts';
import type { Illegal, Progress, Verdict } from '../../judge/verdict.ts';
import type { Outcome } from '../workload/store.ts';
import type { StoredKey } from './gateway.ts';

interface AcknowledgedWrite {
  readonly revision: number;
  /** Null if the write deleted the key. */
  readonly value: string | null;
}

const NO_WRITE: AcknowledgedWrite = { revision: 0, value: null };

/** The acknowledged writes of one key, by revision. They are checked independently of the judge. */
export class KeyHistory {
  readonly key: string;
  /** The number of puts and removals, whatever their outcome. */
  writes = 0;
  #last = NO_WRITE;
  #acknowledgedPuts = 0;
  #acknowledgedRemovals = 0;
  /** The values of puts whose outcome is unknown. */
  readonly #unknownPuts = new Set<string>();
  #unknownRemovals = 0;
  /** The number of puts with an unknown outcome that a read has shown to be applied. */
  #observedPuts = 0;

  constructor(key: string) {
    this.key = key;
  }

  get unknownOutcomes(): number {
    return this.#unknownPuts.size + this.#unknownRemovals;
  }

  acknowledgePut(revision: number, value: string): void {
    this.#acknowledgedPuts += 1;
    if (revision > this.#last.revision) this.#last = { revision, value };
  }

  acknowledgeRemoval(revision: number): void {
    this.#acknowledgedRemovals += 1;
    if (revision > this.#last.revision) this.#last = { revision, value: null };
  }

  recordUnknownPut(value: string): void {
    this.#unknownPuts.add(value);
  }

  recordUnknownRemoval(): void {
    this.#unknownRemovals += 1;
  }

  /**
   * Records a read that agrees with the history. If it shows that a put with an unknown outcome was applied,
   * that put must not be lost later.
   */
  observe({ value, modRevision, version }: StoredKey): void {
    this.#last = { revision: modRevision, value };
    this.#observedPuts = version - this.#acknowledgedPuts;
  }

  /**
   * Compares the history with the key that a server stores at the end. Returns a message, or null if they
   * agree.
   */
  difference(found: StoredKey | undefined): string | null {
    if (found !== undefined) return this.#wrongValue(found) ?? this.#wrongVersion(found);
    const { revision, value } = this.#last;
    if (value === null || this.#unknownRemovals > 0) return null;
    return `${this.key} is missing: the acknowledged put of revision ${revision} is lost.`;
  }

  #wrongValue({ value, modRevision }: StoredKey): string | null {
    const last = this.#last;
    const stored = `${this.key} has the value ${value.slice(0, 40)} of revision ${modRevision}`;
    if (modRevision < last.revision)
      return `${stored}: the acknowledged write of revision ${last.revision} is lost.`;
    if (modRevision === last.revision)
      return value === last.value ? null : `${stored}, but this revision was acknowledged for another write.`;
    return this.#unknownPuts.has(value) ? null : `${stored}, but no put of this value can have it.`;
  }

  /**
   * The version of a key that was never deleted is the number of its puts. So it reveals lost and repeated
   * puts.
   */
  #wrongVersion({ version }: StoredKey): string | null {
    if (this.#acknowledgedRemovals + this.#unknownRemovals > 0) return null;
    const min = this.#acknowledgedPuts + this.#observedPuts;
    const max = this.#acknowledgedPuts + this.#unknownPuts.size;
    if (version >= min && version <= max) return null;
    return `${this.key} was put ${version} times instead of ${min} to ${max} times.`;
  }
}

export class History<State, Input, Output> {
  /** Omits rejected calls and reads without a response, because they do not constrain the order. */
  readonly calls: Operation<Input, Output>[] = [];
  readonly #model: Model<State, Input, Output>;

  constructor(model: Model<State, Input, Output>) {
    this.#model = model;
  }

  /** Makes a call and records it. In the history, a write with an unknown outcome never returns. */
  async record<Result>(
    client: string,
    input: Input,
    send: () => Promise<Outcome<Result>>,
    outputOf: (response: Result) => Output,
  ): Promise<Outcome<Result>> {
    const call = performance.now();
    const outcome = await send();
    if (outcome.kind === 'ok')
      this.calls.push({ client, input, output: outputOf(outcome.answer), call, return: performance.now() });
    if (outcome.kind === 'unknown' && this.#model.nature(input, UNKNOWN) !== 'observes')
      this.calls.push({ client, input, output: UNKNOWN, call, return: null });
    return outcome;
  }

  /** Writes a file that `npm run judge` reads. */
  write(path: string): void {
    const header = { format: HISTORY_FORMAT, version: 1, model: this.#model.name };
    const lines = [JSON.stringify(header)];
    for (const { client, call, return: end, input, output } of this.calls) {
      const known = output === UNKNOWN ? {} : { output };
      lines.push(JSON.stringify({ client, call, return: end, input, ...known }));
    }
    writeFileSync(path, `${lines.join('\n')}\n`);
  }

  judge(milliseconds: number, progress: (progress: Progress) => void = () => {}): Verdict<Input, Output> {
    return judge(this.calls, this.#model, { milliseconds, progress });
  }
}

const SHOWN_CALLS = 12;

/** Shows the last of the calls that have no legal order, with their times. */
export function textOfIllegal({ key, shrunk }: Illegal<unknown, unknown>): string {
  const lines = shrunk.slice(-SHOWN_CALLS).map(({ client, input, output, call, return: end }) => {
    const result = output === UNKNOWN ? 'unknown' : JSON.stringify(output);
    return `  ${call.toFixed(1)} to ${end?.toFixed(1) ?? 'never'}, ${client}: ${JSON.stringify(input)} ${result}`;
  });
  return [`The history of ${JSON.stringify(key)} is not linearizable:`, ...lines].join('\n');
}
