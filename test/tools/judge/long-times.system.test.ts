/** Times with more digits than a number can hold. Go and Python have such times, in nanoseconds. */
import { describe, expect, it } from 'vitest';
import { readHistory } from '../../../tools/judge/formats/read-history.ts';

const header = '{"format":"raftchart-history","version":1,"model":"register"}';

/** The verdict about two sequential writes, of 1 and 2, and a read that returned `readValue`. */
function verdictOf(readValue: number, origin = 1_700_000_000_000_000_000n): string {
  const operation = (client: string, call: bigint, input: string, output: string) =>
    `{"client":"${client}","call":${origin + call},"return": ${origin + call + 1n},"input":${input},"output":${output}}`;
  const text = [
    header,
    operation('a', 5n, '{"op":"write","value":2}', '{}'),
    operation('a', 3n, '{"op":"write","value":1}', '{}'),
    operation('b', 7n, '{"op":"read"}', `{"value":${readValue}}`),
  ].join('\n');
  return readHistory(text).judge({}).verdict;
}

describe('times in nanoseconds', () => {
  it('keep their order, although JSON.parse would round them', () => {
    expect(verdictOf(2)).toBe('ok');
    expect(verdictOf(1)).toBe('illegal');
  });

  it('may exceed the largest exact number in the middle of a history', () => {
    const origin = BigInt(Number.MAX_SAFE_INTEGER) - 4n;

    expect(verdictOf(2, origin)).toBe('ok');
    expect(verdictOf(1, origin)).toBe('illegal');
  });

  it('have all their digits in a report', () => {
    const text = `${header}\n{"client":"a","call":1700000000000000001,"return":1700000000000000003,"input":{"op":"read"},"output":{"value":null}}`;
    const { operations, texts } = readHistory(text);

    expect(operations.map(texts.operation)).toEqual([
      '[1700000000000000001, 1700000000000000003] a: {"op":"read"} → {"value":null}',
    ]);
  });
});
