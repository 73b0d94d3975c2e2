/** Targets with injected bugs. If one of them is not caught, fuzzing proves nothing. */

import { BrokenPromise, type FuzzTarget, mustEqualBytes, type Verdict } from '../target.ts';

/** The bugs to enable in a decoder of length-prefixed strings. */
interface Bugs {
  readonly trailing?: boolean;
  readonly throws?: boolean;
  readonly believes?: boolean;
  readonly loops?: boolean;
}

function encode(text: Uint8Array): Uint8Array {
  return Uint8Array.of(text.length, ...text);
}

function decode(input: Uint8Array, bugs: Bugs): Uint8Array | null {
  const length = input[0];
  if (length === undefined || length > 100) return null;
  if (bugs.throws && length === 0 && input.length > 1) throw new RangeError('An unexpected error.');
  if (bugs.believes && input.length - 1 < length) return new Uint8Array((16 + length) * 2 ** 24);
  if (bugs.loops) for (let at = 0; at < length; ) at += input.length > length ? 1 : 0;
  const isWhole = bugs.trailing ? input.length > length : input.length === length + 1;
  return isWhole ? input.subarray(1, length + 1) : null;
}

function check(input: Uint8Array, bugs: Bugs): Verdict {
  const text = decode(input, bugs);
  if (text === null) return 'refused';
  if (text.length > 1000) throw new BrokenPromise('The excessive allocation was not detected.');
  mustEqualBytes(encode(text), input, 'The input does not round-trip.');
  return 'accepted';
}

function canary(name: string, bugs: Bugs, kind: FuzzTarget['canary'] & string): FuzzTarget {
  return {
    name: `canary-${name}`,
    promise: 'A canary with an injected bug, which must be detected.',
    seeds: () => [encode(Buffer.from('canary')), encode(Buffer.from('bird'))],
    check: (input) => check(input, bugs),
    canary: kind,
  };
}

export const targets: readonly FuzzTarget[] = [
  canary('accepts-garbage', { trailing: true }, 'broken'),
  canary('throws', { throws: true }, 'broken'),
  canary('believes-lengths', { believes: true }, 'memory'),
  canary('never-ends', { loops: true }, 'hang'),
];
