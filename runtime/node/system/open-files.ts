/**
 * Counts this process's file descriptors. Each connection takes one, and a server that cannot open its next
 * log segment cannot write.
 */
import { readdirSync, readFileSync } from 'node:fs';

/**
 * Descriptors reserved for the log, snapshots, peers and DNS lookups: 100, but at most a quarter of the
 * limit.
 */
const MAX_RESERVED = 100;
const RESERVED_SHARE = 1 / 4;
/**
 * How often the descriptors are recounted. Counting costs a system call per hundred or so files, and the
 * number of descriptors other than client connections changes slowly.
 */
const COUNT_AGAIN_MS = 1000;

export interface FileCounter {
  /** Undefined if the system does not provide it. */
  readonly limit: () => number | undefined;
  readonly count: () => number | undefined;
}

export class OpenFiles {
  readonly #counter: FileCounter;
  readonly limit: number;
  /** The number of files that are reserved for everything except clients. */
  readonly reserved: number;
  #count = 0;
  #countedAtMs = Number.NEGATIVE_INFINITY;

  constructor(counter: FileCounter = systemCounter) {
    this.#counter = counter;
    this.limit = counter.limit() ?? Number.POSITIVE_INFINITY;
    this.reserved = Math.min(MAX_RESERVED, Math.ceil(this.limit * RESERVED_SHARE));
  }

  /** Undefined if the system does not provide it. */
  get open(): number | undefined {
    return this.#counter.count();
  }

  /** Records a new connection and returns whether it fits. Either way, call `closed` when it closes. */
  opened(): boolean {
    this.#count += 1;
    if (this.limit === Number.POSITIVE_INFINITY) return true;
    if (performance.now() - this.#countedAtMs >= COUNT_AGAIN_MS) {
      this.#count = this.#counter.count() ?? this.#count;
      this.#countedAtMs = performance.now();
    }
    return this.#count + this.reserved <= this.limit;
  }

  closed(): void {
    this.#count -= 1;
  }
}

const systemCounter: FileCounter = {
  limit: () => limitInProc() ?? limitInReport(),
  count: () => entriesOf('/proc/self/fd') ?? entriesOf('/dev/fd'),
};

/** Reads the soft limit on open files from /proc, on Linux. */
function limitInProc(): number | undefined {
  try {
    const [, soft] = /^Max open files +(\d+)/m.exec(readFileSync('/proc/self/limits', 'latin1')) ?? [];
    return soft === undefined ? undefined : Number(soft);
  } catch {
    // This system has no /proc.
    return undefined;
  }
}

/**
 * Reads the limit from Node's diagnostic report, on systems without /proc. Creating a report takes several
 * milliseconds, so it is done only once.
 */
function limitInReport(): number | undefined {
  const report = process.report.getReport() as { userLimits?: { open_files?: { soft?: unknown } } };
  const soft = report.userLimits?.open_files?.soft;
  return typeof soft === 'number' ? soft : undefined;
}

function entriesOf(directory: string): number | undefined {
  try {
    return readdirSync(directory).length;
  } catch {
    // This system has no such directory, or no descriptor is left to read it.
    return undefined;
  }
}

/** Shared by all ports, because the limit applies to the process. */
let ofThisProcess: OpenFiles | undefined;

export function openFiles(): OpenFiles {
  ofThisProcess ??= new OpenFiles();
  return ofThisProcess;
}
