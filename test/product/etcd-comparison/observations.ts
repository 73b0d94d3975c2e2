/** What a scenario is, and how it turns responses into values that both systems can have in common. */

import { setTimeout as pause } from 'node:timers/promises';
import { Code, ConnectError } from '@connectrpc/connect';
import { eventually, HUNG_MS, whenAvailable } from '../server/eventually.ts';

export type Observations = Readonly<Record<string, unknown>>;

export const bytes = (text: string) => Buffer.from(text);
export const textOf = (some: Uint8Array | undefined) => Buffer.from(some ?? []).toString();
export const putOf = (key: string, more: object = {}) =>
  ({ request: { case: 'requestPut', value: { key: bytes(key), ...more } } }) as const;
export const times = <Item>(length: number, item: (at: number) => Item) =>
  Array.from({ length }, (_, at) => item(at));

export function errorText(thrown: unknown): string {
  if (thrown instanceof ConnectError) return `${Code[thrown.code]}: ${thrown.rawMessage}`;
  return (thrown as Error).message;
}

/** Resolves with `ok`, or with the error as a string. */
export const outcome = (call: Promise<unknown>): Promise<string> => call.then(() => 'ok', errorText);

/** Replaces what differs from run to run: IDs, ports and durations. */
export const normalized = (output: string) =>
  output
    .replaceAll(/ *\b[0-9a-f]{12,16}\b/g, ' ID')
    .replaceAll(/127\.0\.0\.1:\d+/g, 'HOST')
    .replaceAll(/[\d.]+[µm]?s\b/g, 'TIME')
    .trim();

const POLL_MS = 200;

/** Repeats `find` until it returns neither undefined nor false. */
export const until = <Found>(what: string, find: () => Promise<Found | undefined | false>) =>
  eventually<Found>(what, find, { pollMs: POLL_MS });

/** A healthy cluster has these errors during an election, and just after a member has started. */
const TEMPORARY = new RegExp(
  'no leader|not leader|leader changed|timed out|' +
    'unhealthy cluster|not enough started members|in sync with leader',
);

/** Repeats a call for as long as an operator would. */
export const retried = <Result>(call: () => Promise<Result>) => whenAvailable(call, TEMPORARY, POLL_MS);

export const WAITS = 'waits';
const PATIENCE_MS = 2000;

/**
 * Resolves with the result, or with WAITS. Only a call that is expected to wait gets a time limit, so a busy
 * machine cannot make a response look like waiting.
 */
export function resultOrWaits(call: Promise<string>, expected: unknown): Promise<string> {
  return Promise.race([call, pause(expected === WAITS ? PATIENCE_MS : HUNG_MS, WAITS, { ref: false })]);
}
