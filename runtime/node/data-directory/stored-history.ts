/** The history of a Raft group is a key of its store, so the log agrees on it, and snapshots include it. */

import { HISTORY_KEY } from '../../calls/store-keys.ts';
import { onlyKey, range } from '../../store/build-requests.ts';
import type { RangeRequest } from '../../store/requests.ts';
import type { KvResult } from '../../store/results.ts';
import { fromJson } from '../base/json.ts';
import { asHistory, type History } from '../cluster/history.ts';

export const readHistory: RangeRequest = range(onlyKey(HISTORY_KEY));

/** Takes the result of `readHistory`. Null if the group has no id yet. */
export function historyIn(result: KvResult | undefined): History | null {
  const pair = result?.kind === 'range' ? result.kvs[0] : undefined;
  return pair === undefined ? null : asHistory(fromJson(pair.value));
}
