/** The names in the store. An address is `chart/id`, and the key of a task is `address NUL taskId`. */

import { invalidArgument } from '../base/option-checks.ts';

const MAX_CHART_BYTES = 64;
const MAX_ID_BYTES = 512;

/** NUL separates the parts of a key, and a lone surrogate has no encoding in UTF-8. */
const isName = (name: unknown, maxBytes: number): name is string =>
  typeof name === 'string' && /^[^\0\p{Surrogate}]+$/u.test(name) && Buffer.byteLength(name) <= maxBytes;

export const isChartName = (name: string): boolean => isName(name, MAX_CHART_BYTES) && !name.includes('/');

/** Throws InvalidOptionsError. */
export function addressOf(chart: string, id: unknown): string {
  if (isChartName(chart) && isName(id, MAX_ID_BYTES)) return `${chart}/${id}`;
  const address = `${chart}/${String(id)}`.slice(0, 100);
  throw invalidArgument(`Cannot address "${address}". Use an id of 1 to ${MAX_ID_BYTES} bytes, without NUL.`);
}

export const chartIn = (address: string): string => address.slice(0, address.indexOf('/'));
export const idIn = (address: string): string => address.slice(address.indexOf('/') + 1);

export const taskKey = (address: string, taskId: string): string => `${address}\0${taskId}`;
export const addressIn = (key: string): string => key.slice(0, key.indexOf('\0'));
export const taskIdIn = (key: string): string => key.slice(key.indexOf('\0') + 1);

/** The task that delivers an actor's messages and due timers. */
export const wakeKey = (address: string): string => taskKey(address, '');
export const isWakeKey = (key: string): boolean => key.endsWith('\0');

/** The problem of an actor that has ended in an error. The id of a real task is hexadecimal. */
export const errorKey = (address: string): string => taskKey(address, 'error');
