/** A snapshot has only etcd's keys. This tells the operator if the node has more. */

import { keysWith } from '../../calls/store-keys.ts';
import { range } from '../../store/build-requests.ts';
import type { RangeRequest } from '../../store/requests.ts';
import type { KvResult } from '../../store/results.ts';

export const WITHOUT_LIBRARY_DATA =
  'The snapshot does NOT include the maps and typed machines of the library, which this member has. For a ' +
  'program with openNode, use raftchart admin backup. For a server, copy its maps with raftchart/client.';

export function hasLibraryData(read: (request: RangeRequest) => KvResult | undefined): boolean {
  return ['map/', 'state/'].some((prefix) => {
    const result = read(range(keysWith(prefix), { countOnly: true }));
    return result?.kind === 'range' && result.count > 0;
  });
}
