/** Describes a step of another XState program: 'shop gets ORDER (item: lamp, count: 3)'. */

import type { Moment } from '../../timeline/moment.ts';
import type { Words } from './step.ts';

/** Longer values are truncated, and longer lists only counted. */
const MAX_CHARACTERS = 48;
const MAX_PAYLOAD = 60;

export function programWords({ actor, event, from }: Moment): Words {
  const type = event?.type ?? 'xstate.init';
  if (type === 'xstate.init') return [`${actor} starts`, 'step'];
  if (type === 'xstate.stop') return [`${actor} stops`, 'step'];
  if (type === '') return [`${actor} reports its state`, 'step'];
  const [, delay] = /^xstate\.after\.([^.]+)/.exec(type) ?? [];
  if (delay !== undefined)
    return [
      /^\d+$/.test(delay) ? `${actor} has waited ${delay} ms` : `${actor} has waited for ${delay}`,
      'step',
    ];
  const sender = from === null || from === actor ? '' : ` from ${from}`;
  const promise = /^xstate\.promise\.(resolve|reject)$/.exec(type)?.[1];
  if (promise !== undefined)
    return [`${actor} is ${promise === 'resolve' ? 'fulfilled' : 'rejected'}`, 'step'];
  const news = resultText(type, from);
  if (news !== null) return [`${actor} learns that ${news}`, 'step'];
  const payload = payloadText(event, from);
  const brief = payload.length > MAX_PAYLOAD ? `${payload.slice(0, MAX_PAYLOAD)}…` : payload;
  return [`${actor} gets ${type}${brief && ` (${brief})`}${sender}`, 'step'];
}

/** Null unless the event reports that another actor has finished or failed. */
function resultText(type: string, from: string | null): string | null {
  const [, result, id] = /^xstate\.(done|error)\.actor\.(.+)$/.exec(type) ?? [];
  if (result === undefined) return null;
  return `${from ?? id} ${result === 'done' ? 'is done' : 'has failed'}`;
}

/** Formats the fields of an event or a context, omitting the type and the sender: 'item: lamp, count: 3'. */
export function payloadText(event: unknown, from: string | null = null): string {
  if (typeof event !== 'object' || event === null) return '';
  return Object.entries(event)
    .filter(([name, value]) => name !== 'type' && (name !== 'from' || value !== from))
    .map(([name, value]) => `${name}: ${briefText(value)}`)
    .join(', ');
}

function briefText(value: unknown): string {
  const text = typeof value === 'string' ? value : (JSON.stringify(value) ?? 'nothing');
  if (text.length <= MAX_CHARACTERS) return text;
  return Array.isArray(value) ? `${value.length} items` : `${text.slice(0, MAX_CHARACTERS - 1)}…`;
}
