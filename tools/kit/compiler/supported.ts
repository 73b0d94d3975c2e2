/** The keys of states and transitions that ordinary charts may use, and what to write instead of others. */

import type { Unsupported } from '../../generate/read-rules.ts';
import { ruleCharts } from '../../generate/subset.ts';

const stateKeys = new Set(['after', 'history', 'on', 'onDone', 'output', 'tags', 'target', 'invoke']);

export function refuseStateKey(key: string, value: unknown, isRoot: boolean): Unsupported | undefined {
  if (key === 'type' && (value === 'history' || value === 'parallel')) return undefined;
  if (key === 'target' && Array.isArray(value) && value.length > 1)
    return { problem: 'A history state with several targets is not supported.', fix: 'Write one target.' };
  return stateKeys.has(key) ? undefined : ruleCharts.refuseStateKey(key, value, isRoot);
}

export function refuseTransitionKey(key: string, value: unknown): Unsupported | undefined {
  return key === 'target' ? undefined : ruleCharts.refuseTransitionKey(key, value);
}
