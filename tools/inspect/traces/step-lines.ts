/**
 * Parses trace lines. Most steps of an idle cluster differ only in their number and time, so equal ones are
 * parsed once and share their objects.
 */

import type { StepLine } from '../../../runtime/raft/trace/trace-lines.ts';
import { getOrInsert } from '../../lib/cache.ts';
import { briefStep } from '../timeline/brief-step.ts';
import type { RecordedStep } from '../timeline/recorded-snapshot.ts';

const BEGINNING = /^\{"kind":"step",(?:"server":"([^"]*)",)?"step":(\d+),"time":([\d.]+),/;
/** Bounds the cache, because each key keeps a chunk of the file in memory. */
const MAX_KNOWN = 5_000;

export class StepLines {
  readonly #known = new Map<string, StepLine>();
  readonly #recorded = new WeakMap<StepLine['orders'], RecordedStep>();

  /** Throws SyntaxError. */
  parse(text: string): unknown {
    const [beginning, server, step, time] = BEGINNING.exec(text) ?? [];
    if (beginning === undefined) return JSON.parse(text);
    const rest = text.slice(beginning.length);
    const key = server === undefined ? rest : `${server} ${rest}`;
    const known = this.#known.get(key);
    if (known !== undefined) return { ...known, step: Number(step), time: Number(time) };
    const line = JSON.parse(text) as StepLine;
    if (this.#known.size >= MAX_KNOWN) this.#known.clear();
    this.#known.set(key, line);
    return line;
  }

  /** The compact form of a step, which equal steps share. `text` is the line before parsing. */
  recorded(line: StepLine, text: string, server: string): RecordedStep {
    return getOrInsert(this.#recorded, line.orders, () => ({ brief: briefStep(line, server), text }));
  }
}
