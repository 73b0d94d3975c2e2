/** A store that can be used before it is open. */

import type { MachineDefinition } from '../machines/machine-signatures.ts';
import type { MapStore } from './shared-map.ts';

/** Returns a store whose calls wait for `opened`, and reject with its error. A watch ends instead. */
export function pendingStore(
  opened: () => Promise<MapStore>,
  machines: () => readonly { readonly name: string }[],
): MapStore {
  return {
    mapsOf(name) {
      const machine = machines().find((each) => each.name === name) as MachineDefinition | undefined;
      return Object.keys(machine?.state ?? {});
    },
    change: async (command, abort) => (await opened()).change(command, abort),
    read: async (query, abort) => (await opened()).read(query, abort),
    follow(range, reader) {
      let follower: ReturnType<MapStore['follow']> | undefined;
      let isClosed = false;
      const begin = (store: MapStore) => {
        if (!isClosed) follower = store.follow(range, reader);
      };
      opened().then(begin, () => reader.stopped?.());
      return {
        close() {
          isClosed = true;
          follower?.close();
        },
      };
    },
  };
}
