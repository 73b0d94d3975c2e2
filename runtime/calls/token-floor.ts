/**
 * Lower bounds for fencing tokens. A leader job's token is a log index, and a lock's is a store revision,
 * which grows more slowly. So that a job can be given a name, each run raises the revision to its own token.
 */

import { ByteReader } from '../store/byte-reader.ts';
import { ByteWriter } from '../store/byte-writer.ts';

/** The first byte of the command. `decodeCommand` does not know it, so no client can send it. */
const TOKEN_FLOOR = 22;

/** The rate at which the floor rises. No cluster issues tokens this fast for long, so it stays ahead. */
export const TOKENS_PER_MS = 1000;

/** The highest floor, which leaves as many tokens again below 2^53. The time reaches it in the year 2112. */
const MAX_TOKEN_FLOOR = 2 ** 52;

/** Where the tokens of a restored or forced cluster begin. */
export const tokenFloorAt = (unixMs: number): number => Math.floor(unixMs * TOKENS_PER_MS);

/** Whether tokens that begin at this time exceed `token` and cannot run out. If not, the clock is wrong. */
export const isFloorAbove = (unixMs: number, token: number): boolean =>
  tokenFloorAt(unixMs) > token && tokenFloorAt(unixMs) <= MAX_TOKEN_FLOOR;

export function encodeTokenFloor(token: number): Uint8Array {
  const writer = new ByteWriter();
  writer.byte(TOKEN_FLOOR);
  writer.integer(token);
  return writer.finish();
}

/** The token in a command from `encodeTokenFloor`; undefined for any other command. */
export function decodeTokenFloor(command: Uint8Array): number | undefined {
  return command[0] === TOKEN_FLOOR ? new ByteReader(command.subarray(1)).integer() : undefined;
}
