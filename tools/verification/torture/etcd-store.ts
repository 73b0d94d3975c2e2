/** Adapts a server with the etcd API to the `Store` interface. */

import { type Entry, type Limits, labelOf, mapped, type Store, valueWith } from '../workload/store.ts';
import type { Gateway } from './gateway.ts';

/** The default of `--max-request-bytes`. */
const REQUEST_BYTES = 1_572_864;
const PREFIX = 'data/';
const AFTER_PREFIX = 'data0';

export const etcdLimits: Limits = {
  valueBytes: { accepted: REQUEST_BYTES - 2048, refused: REQUEST_BYTES + 1, error: /request is too large/ },
  keysPerChange: { accepted: 128, refused: 129, error: /too many operations/ },
  splitsByRange: false,
};

export function etcdStore(gateway: Gateway, { name, endpoint }: { name: string; endpoint: string }): Store {
  return {
    name,
    wasScanAtomic: () => true,
    read: async (key) =>
      mapped(await gateway.get(endpoint, PREFIX + key), (found) => found && labelOf(found.value)),
    async change({ keys, label, expected }) {
      const stored = keys.map((key) => PREFIX + key);
      const value = label && valueWith(label);
      if (keys.length === 1 && value !== null && expected === undefined)
        return mapped(await gateway.put(endpoint, stored[0] as string, value), () => true);
      const outcome = await gateway.changeTogether(endpoint, stored, value, expected && valueWith(expected));
      return mapped(outcome, ({ succeeded }) => succeeded);
    },
    async scan({ from = '', to }) {
      const outcome = await gateway.getRange(
        endpoint,
        PREFIX + from,
        to === undefined ? AFTER_PREFIX : PREFIX + to,
        false,
      );
      return mapped(outcome, ({ stored }) =>
        stored.map(({ key, value }): Entry => [key.slice(PREFIX.length), labelOf(value)]),
      );
    },
  };
}
