/** The machine of the released folder `groups`. It appends each command to a list, whose snapshot is JSON. */

import type { StateMachine } from '../../../../runtime/entry-points/node.ts';

export function listInMemory(): StateMachine {
  let list: string[] = [];
  const query = () => Buffer.from(JSON.stringify(list));
  return {
    apply(command) {
      list.push(Buffer.from(command).toString());
      return new Uint8Array(0);
    },
    query,
    snapshot() {
      const chunks = [query()];
      return { next: () => chunks.shift() ?? null, close() {} };
    },
    restore() {
      const chunks: Buffer[] = [];
      return {
        write: (chunk) => void chunks.push(Buffer.from(chunk)),
        finish() {
          list = JSON.parse(Buffer.concat(chunks).toString());
        },
        abandon() {},
      };
    },
  };
}
