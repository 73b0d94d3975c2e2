/** Merges the trace files of several servers by time. */

import { isGzip, refusePackedTwice } from '../../../runtime/node/packed-files.ts';
import { TracedGroup } from '../../trace/traced-group.ts';
import { clocksAhead, clockWarning } from './clock-differences.ts';
import { fastestMessages } from './exchanged-messages.ts';
import { endTimeMs, type OpenedTrace, silentEnd, tracesCopiedEarlier } from './trace-ends.ts';
import type { TracePart } from './trace-part.ts';
import { type TraceItem, TraceReader } from './trace-reader.ts';

export class MergedTraces {
  readonly #readers: readonly TraceReader[];
  /** The end of the file that goes on for longest. */
  readonly #lastMs: number;
  readonly #clockWarning: string | null;
  /** Set if the files have no time in common. */
  readonly #gapWarning: string | null;
  readonly #copiedEarlier: readonly TraceReader[];
  readonly #copyWarning: string | null;
  readonly #group = new TracedGroup();

  /** Rejects with an Error that names the wrong file, and says what to do. */
  static async open(files: readonly TraceFile[]): Promise<MergedTraces> {
    const opened = files.map(async (file): Promise<OpenedTrace> => {
      const bytes = await bytesOf(file);
      return { reader: await TraceReader.open(file.name, bytes), bytes };
    });
    return new MergedTraces(await Promise.all(opened));
  }

  private constructor(opened: readonly OpenedTrace[]) {
    this.#readers = opened.map(({ reader }) => reader);
    const whole = this.#readers.find(({ format }) => !format.isOfServer);
    if (whole !== undefined && opened.length > 1)
      throw new Error(
        `Cannot open ${whole.name} with other files: it describes a whole cluster. Open it alone.`,
      );
    for (const reader of this.#readers) this.#refuseOtherGroup(reader);
    refuseCopies(opened);
    this.#clockWarning = opened.length === 1 ? null : correctClocks(opened);
    const ends = opened.map(({ reader, bytes }) => endTimeMs(bytes) - reader.clockAheadMs);
    this.#lastMs = Math.max(...ends);
    this.#gapWarning = gapWarning(this.#readers, ends);
    this.#copiedEarlier = tracesCopiedEarlier(opened, ends);
    this.#copyWarning = copyWarning(this.#copiedEarlier, this.#readers);
  }

  get #isOver(): boolean {
    return this.#readers.every(({ isOver }) => isOver);
  }

  get #partRead(): number {
    const sum = (values: readonly number[]) => values.reduce((total, value) => total + value, 0);
    return (
      sum(this.#readers.map(({ bytesRead }) => bytesRead)) / sum(this.#readers.map(({ bytes }) => bytes))
    );
  }

  /** What the user must know about the files that were read; null: nothing. */
  get #warning(): string | null {
    const cut = this.#readers.find(({ cutLine }) => cutLine !== null);
    const cutWarning =
      cut === undefined
        ? null
        : `${cut.name} ends in the middle of line ${cut.cutLine}, which is left out: the server was killed, or the ` +
          'file was copied while it was written. The page shows all steps before it.';
    const early = this.#readers.find(({ earlySteps }) => earlySteps > 0);
    const earlyWarning =
      early === undefined
        ? null
        : `${early.name} has only the end of a trace. The page shows it from the first complete state on, without the ` +
          `${early.earlySteps} steps before.`;
    const all = [this.#gapWarning ?? this.#clockWarning, this.#copyWarning, earlyWarning, cutWarning];
    const warnings = all.filter((text) => text !== null);
    return warnings.length === 0 ? null : warnings.join(' ');
  }

  /**
   * The next steps of all files in the order of their times: about `count` of them, or fewer if their lines
   * are long.
   */
  next(count: number, mostCharacters = Number.POSITIVE_INFINITY): TracePart {
    let characters = 0;
    const items: TraceItem[] = [];
    const [timesMs, numbers, clocksMs]: [number[], number[], number[]] = [[], [], []];
    const add: Add = (item, { timeMs, number, clockMs }) => {
      items.push(item);
      if ('text' in item) characters += item.text.length;
      timesMs.push(timeMs);
      numbers.push(number);
      clocksMs.push(clockMs);
    };
    let failure: string | null = null;
    try {
      while (items.length < count && characters < mostCharacters && !this.#isOver) this.#takeLine(add);
    } catch (error) {
      failure = error instanceof Error ? error.message : String(error);
    }
    return {
      items,
      timesMs: Float64Array.from(timesMs),
      stamps: { numbers: Float64Array.from(numbers), clocksMs: Float64Array.from(clocksMs) },
      partRead: this.#partRead,
      isLast: this.#isOver || failure !== null,
      failure,
      unsaid: this.#readers[0]?.format.unsaid ?? null,
      group: this.#group.name,
      warning: this.#warning,
    };
  }

  #refuseOtherGroup({ nextLine, name }: TraceReader): void {
    const conflict = this.#group.conflictIn(nextLine, name);
    if (conflict !== null) throw new Error(`Cannot open ${name}: ${conflict}`);
  }

  #takeLine(add: Add): void {
    const first = this.#readers.reduce((one, other) => (other.timeMs < one.timeMs ? other : one));
    const { timeMs, number, clockMs } = first;
    this.#refuseOtherGroup(first);
    for (const item of first.take()) add(item, { timeMs, number, clockMs });
    const isEnd = first.isOver && !this.#copiedEarlier.includes(first);
    const note = isEnd ? silentEnd(first, this.#lastMs) : null;
    if (note !== null) add(note, { timeMs: note.timeMs, number: 0, clockMs: 0 });
  }
}

/** `number` and `clockMs` are those of the line, also if the clock is wrong. */
type Add = (
  item: TraceItem,
  place: { readonly timeMs: number; readonly number: number; readonly clockMs: number },
) => void;

/** Two files of one server must be of different times. */
function refuseCopies(opened: readonly OpenedTrace[]): void {
  for (const { reader } of opened)
    for (const { reader: other, bytes } of opened)
      if (
        reader !== other &&
        reader.firstServer !== null &&
        reader.firstServer === other.firstServer &&
        reader.timeMs >= other.timeMs &&
        reader.timeMs <= endTimeMs(bytes)
      )
        throw new Error(
          `Cannot open ${other.name} with ${reader.name}: both have the steps of ${reader.firstServer} at the same ` +
            'time. Open one file for each server.',
        );
}

/** Returns what the user must know about the clocks; null: nothing. */
function correctClocks(opened: readonly OpenedTrace[]): string | null {
  const files = opened.map(({ reader, bytes }) => ({ server: reader.firstServer ?? reader.name, bytes }));
  const servers = new Set(files.map(({ server }) => server));
  const clocks = clocksAhead([...servers], fastestMessages(files));
  for (const [place, { reader }] of opened.entries())
    reader.clockAheadMs = clocks.get((files[place] as (typeof files)[number]).server) ?? 0;
  return clockWarning(clocks);
}

/** If a server has several files, the next one may have the rest. */
function copyWarning(early: readonly TraceReader[], all: readonly TraceReader[]): string | null {
  const alone = early.find(
    ({ firstServer }) => all.filter((one) => one.firstServer === firstServer).length === 1,
  );
  if (alone === undefined) return null;
  return (
    `${alone.name} ends before the other files, but ${alone.firstServer} went on: the page shows its last known ` +
    'state. Copy the file again to see the rest.'
  );
}

function gapWarning(readers: readonly TraceReader[], endsMs: readonly number[]): string | null {
  const latest = readers.reduce((one, other) => (other.timeMs > one.timeMs ? other : one));
  const before = readers.find((_, place) => {
    const endMs = endsMs[place] as number;
    return Number.isFinite(endMs) && endMs < latest.timeMs;
  });
  if (before === undefined) return null;
  return (
    `${before.name} ends before ${latest.name} begins. They are of different runs, or the clocks of the servers ` +
    'differ. Open the files of one run, from servers with equal clocks.'
  );
}

/** A `File` of the browser. */
interface TraceFile {
  readonly name: string;
  arrayBuffer(): Promise<ArrayBuffer>;
}

/** Rejects with an Error that names the file, and says what to do. */
async function bytesOf(file: TraceFile): Promise<Uint8Array> {
  const bytes = await file.arrayBuffer().then(
    (buffer) => new Uint8Array(buffer),
    (cause) =>
      refuse(
        file,
        'the browser cannot load it. If it has more than 2 GB, split it at the end of a line',
        cause,
      ),
  );
  if (!isGzip(bytes)) return bytes;
  const unpacked = await unpackedParts(bytes).catch((cause) =>
    refuse(file, 'it is packed with gzip, and incomplete or damaged. Copy it again', cause),
  );
  try {
    refusePackedTwice(unpacked);
    return unpacked;
  } catch (cause) {
    return refuse(file, (cause as Error).message, cause);
  }
}

/**
 * Files that are packed one by one may be joined. Browsers unpack only one of them at a time, and do not say
 * where it ends, so each possible end is tried.
 */
async function unpackedParts(bytes: Uint8Array): Promise<Uint8Array> {
  const parts: ArrayBuffer[] = [];
  for (let from = 0; from < bytes.length; ) {
    for (let to = nextStart(bytes, from + 1); ; to = nextStart(bytes, to + 1)) {
      const part = await unpacked(bytes.subarray(from, to)).catch((cause) => {
        if (to === bytes.length) throw cause;
        return null;
      });
      if (part === null) continue;
      parts.push(part);
      from = to;
      break;
    }
  }
  return new Uint8Array(parts.length === 1 ? (parts[0] as ArrayBuffer) : await new Blob(parts).arrayBuffer());
}

function unpacked(bytes: Uint8Array): Promise<ArrayBuffer> {
  const stream = new Blob([bytes as Uint8Array<ArrayBuffer>]).stream();
  return new Response(stream.pipeThrough(new DecompressionStream('gzip'))).arrayBuffer();
}

/** Where the next packed file may begin; the end of the bytes if nowhere. The method 8 is the only one. */
function nextStart(bytes: Uint8Array, from: number): number {
  for (let at = bytes.indexOf(0x1f, from); at >= 0; at = bytes.indexOf(0x1f, at + 1))
    if (bytes[at + 1] === 0x8b && bytes[at + 2] === 8 && (bytes[at + 3] as number) < 0x20) return at;
  return bytes.length;
}

function refuse({ name }: TraceFile, reason: string, cause: unknown): never {
  throw new Error(`Cannot read ${name}: ${reason}.`, { cause });
}
