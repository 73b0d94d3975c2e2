/**
 * Restores the full state of one server before any of its steps, because guards read fields that a step line
 * does not record. The trace lines are stored, and replayed on demand from the nearest keyframe (a stored
 * copy of the state).
 */

import type { TraceLine } from '../protocol/inspection.ts';
import { type Before, TracedServer } from './traced-server.ts';

export interface StepId {
  /** The server's incarnation in the trace, from 0. A life lasts from a start to the next stop or crash. */
  readonly life: number;
  /** The number in the step line. */
  readonly step: number;
}

export interface ReplayLimits {
  /** The number of lines that can be replayed. */
  readonly keptLines: number;
  /** The number of lines between two stored copies of the state. */
  readonly keyframeEvery: number;
}

const defaultLimits: ReplayLimits = { keptLines: 20_000, keyframeEvery: 500 };

const forgotten: Before = { kind: 'unknown', reason: 'This step is too old: its trace lines were dropped.' };
const notInTrace: Before = { kind: 'unknown', reason: 'The trace does not contain this step.' };

export class ServerReplay {
  readonly #limits: ReplayLimits;
  #lines: TraceLine[] = [];
  /** The number of lines that were dropped. */
  #begin = 0;
  /** Copies of the state, by the number of the next line. There is always one at `#begin`. */
  readonly #keyframes = new Map<number, TracedServer>([[0, new TracedServer()]]);
  /**
   * The position of the last lookup. It gets an extra keyframe, because the next lookup is often for a step
   * just after it.
   */
  #lastLookup = 0;
  #lives = 0;

  constructor(limits: Partial<ReplayLimits> = {}) {
    this.#limits = { ...defaultLimits, ...limits };
  }

  /** The current incarnation of the server, as in `StepId`; -1 before its first start. */
  get life(): number {
    return this.#lives - 1;
  }

  /** Takes the lines of one server, in their order. */
  take(line: TraceLine): void {
    this.#lines.push(line);
    if (line.kind === 'life') this.#lives += 1;
    if (this.#lines.length > this.#limits.keptLines * 1.25) this.#forget();
  }

  /** The state before the given step. It is a copy, which the caller may mutate. */
  before({ life, step }: StepId): Before {
    const from = this.#keyframeBefore((server) => isReached(server, { life, step }));
    if (from === null) return forgotten;
    const found = this.#play(
      from,
      (line, server) => line.kind === 'step' && line.step === step && server.life === life,
    );
    return found ?? notInTrace;
  }

  /** The last keyframe before the step. */
  #keyframeBefore(fits: (server: TracedServer) => boolean): number | null {
    const positions = [...this.#keyframes].flatMap(([position, server]) => (fits(server) ? [position] : []));
    return positions.length === 0 ? null : Math.max(...positions);
  }

  #play(from: number, isWanted: (line: TraceLine, server: TracedServer) => boolean): Before | null {
    const server = (this.#keyframes.get(from) as TracedServer).copy();
    for (let position = from; position < this.#begin + this.#lines.length; position += 1) {
      const line = this.#lines[position - this.#begin] as TraceLine;
      if (line.kind === 'step' && isWanted(line, server)) {
        this.#remember(position, server);
        return server.before(line);
      }
      server.take(line);
      this.#keep(position + 1, server);
    }
    return null;
  }

  #keep(position: number, server: TracedServer): void {
    if (position % this.#limits.keyframeEvery !== 0 || this.#keyframes.has(position)) return;
    this.#keyframes.set(position, server.copy());
  }

  #remember(position: number, server: TracedServer): void {
    if (this.#lastLookup % this.#limits.keyframeEvery !== 0) this.#keyframes.delete(this.#lastLookup);
    this.#lastLookup = position;
    this.#keyframes.set(position, server);
  }

  /** Drops the lines before a keyframe. The keyframe is computed first if necessary. */
  #forget(): void {
    const { keptLines, keyframeEvery } = this.#limits;
    const end = this.#begin + this.#lines.length;
    const begin = Math.floor((end - keptLines) / keyframeEvery) * keyframeEvery;
    // Replays from the last keyframe at or before `begin`, which creates the keyframe at `begin` if it is
    // missing.
    const from = Math.max(...[...this.#keyframes.keys()].filter((position) => position <= begin));
    if (from < begin) this.#play(from, () => this.#keyframes.has(begin));
    for (const position of this.#keyframes.keys()) if (position < begin) this.#keyframes.delete(position);
    this.#lines = this.#lines.slice(begin - this.#begin);
    this.#begin = begin;
  }
}

function isReached(server: TracedServer, { life, step }: StepId): boolean {
  return server.life < life || (server.life === life && server.nextStep <= step);
}
