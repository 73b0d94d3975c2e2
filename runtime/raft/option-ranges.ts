/** The ranges of the numeric options of a node. */

import type {
  BatchLimits,
  CompactionLimits,
  FlowLimits,
  NodeId,
  PreferredServer,
} from '../../generated/vocabulary.ts';
import { InvalidOptionsError } from '../base/errors.ts';
import { formatValue } from '../base/format-value.ts';
import { type Range, type TypesOf, validateNumber, wholeNumber } from '../base/option-checks.ts';
import type { TimerLengths } from './effects/chart-timers.ts';
import type { LeaseReads } from './requests/lease-reads.ts';
import type { RequestLimits } from './requests/request-limits.ts';

const MEBIBYTE = 1024 * 1024;

/** The longest delay that setTimeout supports. With a longer one, it fires at once. */
export const MAX_TIMER_MS = 2 ** 31 - 1;
/** The election timeout is randomized up to twice `electionTimeoutMs`, which must still fit in a timer. */
const MAX_ELECTION_TIMEOUT_MS = Math.floor(MAX_TIMER_MS / 2);
const MIN_TIMER_MS = 0.001;
const MAX_BATCH_BYTES = 16 * MEBIBYTE;
const MAX_BATCH_ENTRIES = 65_536;
/** The largest LogEntry.command that every release can read. */
const MAX_REQUEST_BYTES = 4 * MEBIBYTE;

const duration = (most: number): Range => ({ least: MIN_TIMER_MS, most, whole: false });

const timerRanges: TypesOf<TimerLengths> = {
  electionTimeoutMs: duration(MAX_ELECTION_TIMEOUT_MS),
  heartbeatIntervalMs: duration(MAX_TIMER_MS),
};
const batchRanges: TypesOf<BatchLimits> = {
  maxBatchBytes: wholeNumber(0, MAX_BATCH_BYTES),
  maxBatchEntries: wholeNumber(1, MAX_BATCH_ENTRIES),
};
const flowRanges: TypesOf<Omit<FlowLimits, 'hasExpressConnection'>> = {
  // A chart may take at most 1000 transitions per event, and filling the in-flight window takes one
  // transition per message.
  maxInFlightMessages: wholeNumber(1, 512),
  maxInFlightBytes: wholeNumber(1, Number.MAX_SAFE_INTEGER),
  maxUncommittedBytes: wholeNumber(0, Number.MAX_SAFE_INTEGER),
};
const compactionRanges: TypesOf<Omit<CompactionLimits, 'keptBytes'>> = {
  maxEntries: wholeNumber(1, Number.MAX_SAFE_INTEGER),
  maxBytes: wholeNumber(1, Number.MAX_SAFE_INTEGER),
  keptEntries: wholeNumber(0, Number.MAX_SAFE_INTEGER),
  pieceBytes: wholeNumber(1, MEBIBYTE),
};
const requestRanges: TypesOf<RequestLimits> = {
  maxOpenRequests: wholeNumber(1, Number.MAX_SAFE_INTEGER),
  maxOpenBytes: wholeNumber(1, Number.MAX_SAFE_INTEGER),
  maxRequestBytes: wholeNumber(1, MAX_REQUEST_BYTES),
  requestTimeoutMs: duration(MAX_TIMER_MS),
};

const leaseRanges = { clockDrift: { least: 0, most: 0.5, whole: false } } satisfies TypesOf<LeaseReads>;

/** A machine version is stored in the log as a uint32. */
export const versionRange = wholeNumber(1, 2 ** 32 - 1);

/** The options of a node that are groups of numbers. */
export const numericOptions = {
  timers: { options: timerRanges },
  batchLimits: { options: batchRanges },
  flowLimits: { options: flowRanges },
  requestLimits: { options: requestRanges },
  compactionLimits: { options: compactionRanges },
  leaseReads: { options: leaseRanges },
} as const;

/** Throws InvalidOptionsError. `clockDrift` has no default, because all servers must agree on it. */
export function validateDrift({ clockDrift }: LeaseReads): void {
  if (clockDrift === undefined)
    throw new InvalidOptionsError(
      'Cannot use leaseReads without clockDrift: a lease is safe only within a known drift of the clocks. Pass ' +
        'the same on all servers, as in { clockDrift: 0.05 }.',
    );
  validateNumber('leaseReads.clockDrift', clockDrift, leaseRanges.clockDrift);
}

/** Throws InvalidOptionsError. */
export function validateTimers(timers: TimerLengths): void {
  const { electionTimeoutMs, heartbeatIntervalMs } = timers;
  if (electionTimeoutMs >= 5 * heartbeatIntervalMs) return;
  throw new InvalidOptionsError(
    `Cannot use an election timeout of ${electionTimeoutMs} ms with a heartbeat every ${heartbeatIntervalMs} ms: a ` +
      'few late heartbeats would trigger an election. Make the election timeout at least five times the heartbeat.',
  );
}

export const MAX_PRIORITY = 1_000_000;

/** Sorted by id, without the servers of priority 0. Throws InvalidOptionsError. */
export function preferredServers(priorities: Readonly<Record<string, number>>): readonly PreferredServer[] {
  const named = Object.entries(priorities).map(([name, priority]) => {
    if (Number.isInteger(priority) && priority >= 0 && priority <= MAX_PRIORITY)
      return { id: name as NodeId, priority };
    throw new InvalidOptionsError(
      `Cannot use ${formatValue(priority)} as the priority of ${name}: it must be a whole number from 0 to ${MAX_PRIORITY}. ` +
        'The server with the highest priority is preferred. Correct it, or leave it out.',
    );
  });
  return named.filter(({ priority }) => priority > 0).sort((one, other) => (one.id < other.id ? -1 : 1));
}

export const quotaRange: Range = { least: 1, most: Number.POSITIVE_INFINITY, whole: false };
