/** Restores a server from its trace by replaying each step on the generated code. */

import { chartDigests } from '../../../generated/chart-digests.ts';
import type { Server, StepEffects } from '../../../generated/server/role.ts';
import { start, step } from '../../../generated/server/step.ts';
import { type BootImage, bootServerState } from '../../../spec/boot.ts';
import { copyServerState } from '../../../spec/state.ts';
import type { LogEntry } from '../../../spec/vocabulary.ts';
import { recordEffectCalls } from '../../lib/chart/effect-call.ts';
import { decodeEvent } from '../../trace/decode-event.ts';
import {
  bootImage,
  type DecodedGap,
  type DecodedLife,
  decodeLine,
  omittedEntries,
  stateAfterGap,
} from '../../trace/decode-line.ts';
import { MalformedTrace } from '../../trace/malformed.ts';
import type { TraceLine } from '../protocol/inspection.ts';
import type { ExplainedEvent } from './explain.ts';

/** The state before a step; `unknown` if the trace does not contain enough. */
export type Before =
  | { readonly kind: 'boot'; readonly image: BootImage }
  | { readonly kind: 'step'; readonly server: Server; readonly event: ExplainedEvent }
  | { readonly kind: 'unknown'; readonly reason: string };

type LineOf<Kind extends TraceLine['kind']> = Extract<TraceLine, { readonly kind: Kind }>;
type Known = Exclude<Before, { readonly kind: 'step' }> | { readonly kind: 'live'; readonly server: Server };

/** A `life` or `gap` line whose `log` lines have not all arrived. */
interface Loading {
  readonly from: DecodedLife | DecodedGap;
  readonly log: LogEntry[];
}

const noLife: Known = {
  kind: 'unknown',
  reason: 'The trace does not begin with a start of the server.',
};

/** The state after the step that `before` belongs to, or null if unknown. Mutates the given state. */
export function stateAfter(before: Before): Server | null {
  if (before.kind === 'unknown') return null;
  if (before.kind === 'boot') return start(bootServerState(before.image), silent);
  step(before.server, before.event, silent);
  return before.server;
}

export class TracedServer {
  /** Counts the starts of the server in the trace, from 0. */
  life = -1;
  /** The number of the step that comes next. */
  nextStep = 0;
  #beginning: DecodedLife | null = null;
  #loading: Loading | null = null;
  #known: Known = noLife;

  /** The copy shares no mutable state. */
  copy(): TracedServer {
    const copy = new TracedServer();
    copy.life = this.life;
    copy.nextStep = this.nextStep;
    copy.#beginning = this.#beginning;
    copy.#loading = this.#loading && { ...this.#loading, log: this.#loading.log.slice() };
    copy.#known =
      this.#known.kind === 'live' ? { kind: 'live', server: copyServer(this.#known.server) } : this.#known;
    return copy;
  }

  /** The state before the step of `line`, which must not have been replayed yet. */
  before(line: LineOf<'step'>): Before {
    if (this.#known.kind !== 'live') return this.#known;
    try {
      const event = decodeEvent(line.event as { readonly type: string });
      if (event.type === 'Booted')
        return { kind: 'unknown', reason: 'The trace contains a second start without a crash in between.' };
      return { kind: 'step', server: copyServer(this.#known.server), event };
    } catch (cause) {
      return unknownBecause(cause);
    }
  }

  take(line: TraceLine): void {
    try {
      this.#take(line);
    } catch (cause) {
      this.#known = unknownBecause(cause);
    }
  }

  #take(line: TraceLine): void {
    switch (line.kind) {
      case 'life':
        return this.#begin(line);
      case 'gap':
        return this.#skip(line);
      case 'log':
        return this.#load(line);
      case 'step':
        return this.#step(line);
      case 'end':
        this.#known = { kind: 'unknown', reason: 'The server was stopped.' };
    }
  }

  #begin(line: LineOf<'life'>): void {
    this.life += 1;
    this.nextStep = 0;
    this.#loading = null;
    const life = decodeLine(line) as DecodedLife;
    this.#beginning = life;
    this.#loading = { from: life, log: [] };
    this.#finishLoading();
  }

  #skip(line: LineOf<'gap'>): void {
    const gap = decodeLine(line) as DecodedGap;
    const { keptTo, state } = gap;
    this.nextStep = gap.step;
    const log = this.#log().filter(({ index }) => index > state.logStart.index && index <= keptTo);
    if (log.length < keptTo - state.logStart.index)
      throw new MalformedTrace('Steps and a part of the log before them are missing.');
    this.#loading = { from: gap, log };
    this.#finishLoading();
  }

  #log(): readonly LogEntry[] {
    if (this.#known.kind === 'live') return this.#known.server.log;
    if (this.#known.kind !== 'boot' || this.#beginning === null) return [];
    // Not the log after a boot: a running server may keep entries that its snapshot covers.
    const start = this.#beginning.image.logStart.index;
    return omittedEntries(this.#beginning).concat(this.#known.image.log.filter(({ index }) => index > start));
  }

  #load(line: LineOf<'log'>): void {
    if (this.#loading === null) return;
    const decoded = decodeLine(line) as { readonly entries: readonly unknown[] };
    for (const entry of decoded.entries) this.#loading.log.push(entry as LogEntry);
    this.#finishLoading();
  }

  #finishLoading(): void {
    const { from, log } = this.#loading as Loading;
    const { lastLogIndex, logStart } =
      from.kind === 'life' ? from.image : { ...from.state, lastLogIndex: from.lastLogIndex };
    this.#known = { kind: 'unknown', reason: 'The log of the server is not complete yet.' };
    if (logStart.index + log.length < lastLogIndex) return;
    this.#loading = null;
    if (from.kind === 'life') {
      this.#known = { kind: 'boot', image: bootImage(from, log) };
      return;
    }
    if (this.#beginning === null) return;
    const server = { ...stateAfterGap(this.#beginning, from, log), role: from.state.role } as Server;
    this.#known = { kind: 'live', server };
  }

  #step(line: LineOf<'step'>): void {
    const isMissing = line.step !== this.nextStep;
    this.nextStep = line.step + 1;
    if (this.#known.kind === 'unknown') return;
    if (isMissing) throw new MalformedTrace('Steps before this one are missing.');
    if (line.threw !== undefined) throw new MalformedTrace(`The server threw "${line.threw}" before.`);
    const server = this.#stepped(line);
    this.#known = { kind: 'live', server };
    const field = differingField(server, line);
    if (field === undefined) return;
    const chart = this.#beginning?.chart;
    throw new MalformedTrace(
      chart === chartDigests.server
        ? `The replayed server differs from the trace in ${field}.`
        : `The server runs chart ${chart}, but this inspector has chart ${chartDigests.server}, which gives a different ${field}.`,
    );
  }

  #stepped(line: LineOf<'step'>): Server {
    const event = decodeEvent(line.event as { readonly type: string });
    if (this.#known.kind === 'boot') return start(bootServerState(this.#known.image), silent);
    const { server } = this.#known as Extract<Known, { readonly kind: 'live' }>;
    if (event.type !== 'Booted') step(server, event, silent);
    return server;
  }
}

const silent = recordEffectCalls<StepEffects>(() => {});

function copyServer(server: Server): Server {
  return { ...copyServerState(server), role: server.role };
}

/**
 * The first field in which the replayed server differs from the trace. Comparing a few fields is enough to
 * detect a trace from another version of the chart.
 */
function differingField(server: Server, { after }: LineOf<'step'>): string | undefined {
  const { role, currentTerm, votedFor, commitIndex, logStart, log } = server;
  const found = { role, currentTerm, votedFor, commitIndex, lastLogIndex: logStart.index + log.length };
  const names = Object.keys(found) as (keyof typeof found)[];
  return names.find((name) => after[name] !== undefined && after[name] !== found[name]);
}

function unknownBecause(cause: unknown): Extract<Before, { readonly kind: 'unknown' }> {
  return { kind: 'unknown', reason: cause instanceof Error ? cause.message : String(cause) };
}
