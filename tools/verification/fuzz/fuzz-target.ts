/** Generates inputs for one target and checks them, until one violates its property. */

import { SeededRandom } from '../../lib/seeded-random.ts';
import { ONLY_SHARD, type Shard, shareOf } from '../../lib/shard.ts';
import { drawInput } from './mutation.ts';
import type { FindingKind, FuzzTarget, Verdict } from './target.ts';

/** An input that takes longer is a finding. Most inputs take less than a millisecond. */
const TIMEOUT_MS = 2000;
/** An input that allocates more than this is a finding. The largest input and its decoded value need less. */
const MAX_ALLOCATED_BYTES = 128 * 1024 * 1024;

export interface Finding {
  readonly kind: FindingKind;
  readonly reason: string;
  /** The input as generated. `input` is its minimized form; for a hang, the two are equal. */
  readonly drawn: Uint8Array;
  readonly input: Uint8Array;
}

export interface FuzzOptions {
  readonly seed: number;
  readonly runs: number;
  /** Default: all inputs. */
  readonly shard?: Shard;
  /** Called before each input, with its number. */
  readonly onInput?: (number: number) => void;
}

export interface FuzzReport {
  readonly target: string;
  readonly inputs: number;
  readonly accepted: number;
  readonly refused: number;
  readonly finding: Finding | null;
}

/** Checks the seeds, and then inputs mutated from them. Deterministic for equal options. */
export async function fuzzTarget(target: FuzzTarget, options: FuzzOptions): Promise<FuzzReport> {
  const seeds = await target.seeds();
  const counts = { accepted: 0, refused: 0 };
  for (const number of shareOf(seeds.length + options.runs, options.shard ?? ONLY_SHARD)) {
    options.onInput?.(number);
    const drawn = inputOf(target, seeds, options.seed, number);
    const result = await examineTwice(target, drawn);
    const inputs = counts.accepted + counts.refused + 1;
    if (result === 'accepted' || (result === 'refused' && number >= seeds.length)) counts[result] += 1;
    else {
      const problem = result === 'refused' ? refusedSeed : result;
      const finding = await minimize(target, seeds, { ...problem, drawn });
      return { target: target.name, inputs, ...counts, finding };
    }
  }
  return { target: target.name, inputs: counts.accepted + counts.refused, ...counts, finding: null };
}

/**
 * Generates input number `number`; the first inputs are the unmodified `seeds`. An input depends only on the
 * random seed and its number, so it can be regenerated without the earlier ones.
 */
export function inputOf(
  target: FuzzTarget,
  seeds: readonly Uint8Array[],
  seed: number,
  number: number,
): Uint8Array {
  const original = seeds[number];
  if (original !== undefined) return Uint8Array.from(original);
  const random = new SeededRandom(seed, `${target.name}/${number}`);
  const input = drawInput(random, seeds);
  if (target.fixChecksums !== undefined && random.below(2) === 0) target.fixChecksums(input);
  return input;
}

interface Problem {
  readonly kind: FindingKind;
  readonly reason: string;
}

const refusedSeed: Problem = { kind: 'broken', reason: 'A valid seed input was rejected.' };

/** Retries an input that looked like a hang, because a loaded machine may be slow once. */
async function examineTwice(target: FuzzTarget, input: Uint8Array): Promise<Verdict | Problem> {
  const result = await examine(target, input);
  return typeof result === 'object' && result.kind === 'hang' ? examine(target, input) : result;
}

/**
 * Checks one input. Returns the target's verdict, or a Problem if the check throws, is too slow or allocates
 * too much.
 */
export async function examine(target: FuzzTarget, input: Uint8Array): Promise<Verdict | Problem> {
  const bytesBefore = process.memoryUsage().arrayBuffers;
  const began = performance.now();
  let verdict: Verdict | Problem;
  try {
    verdict = await target.check(input.slice());
  } catch (cause) {
    const reason = cause instanceof Error ? `${cause.name}: ${cause.message}` : String(cause);
    verdict = { kind: 'broken', reason };
  }
  const took = performance.now() - began;
  if (took > TIMEOUT_MS) return { kind: 'hang', reason: `It took ${Math.round(took)} ms.` };
  const grown = process.memoryUsage().arrayBuffers - bytesBefore;
  if (grown > MAX_ALLOCATED_BYTES)
    return { kind: 'memory', reason: `It took ${Math.round(grown / 2 ** 20)} MiB.` };
  return verdict;
}

async function minimize(
  target: FuzzTarget,
  seeds: readonly Uint8Array[],
  found: Problem & { readonly drawn: Uint8Array },
): Promise<Finding> {
  const isSeed = found.reason === refusedSeed.reason;
  if (found.kind === 'hang' || isSeed) return { ...found, input: found.drawn };
  const wanted = withoutNumbers(found);
  const fails = async (candidate: Uint8Array) => {
    const result = await examine(target, candidate);
    return typeof result === 'object' && withoutNumbers(result) === wanted;
  };
  return { ...found, input: await shrunk(found.drawn, seeds, fails) };
}

/** Failures whose messages differ only in numbers count as the same. */
function withoutNumbers({ kind, reason }: Problem): string {
  return `${kind} ${reason.replace(/[0-9a-f]*\d[0-9a-f]*/g, '#').slice(0, 80)}`;
}

/** The maximum number of candidates that are tried while minimizing one input. */
const MAX_TRIES = 3000;

/**
 * Minimizes an input: reverts differences from a seed, removes bytes, and then zeroes bytes. An input that
 * still has the length of a seed is not zeroed, because its few differences explain the failure best. `fails`
 * gets a copy, and returns true if it fails like the original.
 */
async function shrunk(
  input: Uint8Array,
  seeds: readonly Uint8Array[],
  fails: (input: Uint8Array) => Promise<boolean>,
): Promise<Uint8Array> {
  let tries = 0;
  const budgeted = async (candidate: Uint8Array) => {
    tries += 1;
    return tries <= MAX_TRIES && (await fails(candidate.slice()));
  };
  let best = input;
  for (const seed of seeds) best = await closerTo(seed, best, budgeted);
  const near = seeds.some((seed) => seed.length === best.length) ? best.length : null;
  for (;;) {
    best = await shorter(best, budgeted);
    if (best.length === near) return best;
    const before = best;
    best = await zeroed(best, budgeted);
    if (Buffer.compare(before, best) === 0) return best;
  }
}

type Fails = (input: Uint8Array) => Promise<boolean>;

/** Undoes differences from a seed of the same length. */
async function closerTo(seed: Uint8Array, input: Uint8Array, fails: Fails): Promise<Uint8Array> {
  if (seed.length !== input.length) return input;
  let best = input;
  for (let size = seed.length; size >= 1; size = Math.floor(size / 2)) {
    for (let at = 0; at < seed.length; at += size) {
      const original = seed.subarray(at, at + size);
      if (Buffer.compare(original, best.subarray(at, at + size)) === 0) continue;
      const candidate = Uint8Array.from(best);
      candidate.set(original, at);
      if (await fails(candidate)) best = candidate;
    }
  }
  return best;
}

/** Removes byte ranges: first halves, and finally single bytes. */
async function shorter(input: Uint8Array, fails: Fails): Promise<Uint8Array> {
  let best = input;
  for (let size = Math.ceil(best.length / 2); size >= 1; size = size === 1 ? 0 : Math.ceil(size / 2)) {
    for (let at = best.length - size; at >= 0; at -= size) {
      const candidate = Buffer.concat([best.subarray(0, at), best.subarray(at + size)]);
      if (await fails(candidate)) best = Uint8Array.from(candidate);
    }
  }
  return best;
}

/** Sets bytes to zero if the input still fails. */
async function zeroed(input: Uint8Array, fails: Fails): Promise<Uint8Array> {
  let best = input;
  for (let at = 0; at < best.length; at += 1) {
    if (best[at] === 0) continue;
    const candidate = Uint8Array.from(best);
    candidate[at] = 0;
    if (await fails(candidate)) best = candidate;
  }
  return best;
}
