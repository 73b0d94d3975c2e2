/** The machine of the released folder `on-disk`. It appends each command to a list, saved as JSON. */

import { existsSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { DiskMachine } from '../../../../runtime/entry-points/node.ts';

export function listOnDisk(): DiskMachine {
  let [path, list] = ['', [] as string[]];
  const saved = () => (existsSync(path) ? readFileSync(path) : Buffer.from('{"id":0,"list":[]}'));
  const load = (): number => {
    const state = JSON.parse(saved().toString());
    list = state.list;
    return state.id;
  };
  const store = (content: string | Buffer) => {
    writeFileSync(`${path}.new`, content);
    renameSync(`${path}.new`, path);
  };
  return {
    open(directory) {
      path = join(directory, 'state.json');
      return load();
    },
    apply(command) {
      list.push(Buffer.from(command).toString());
      return new Uint8Array(0);
    },
    query: () => Buffer.from(JSON.stringify(list)),
    save: (id) => store(JSON.stringify({ id, list })),
    size: () => saved().length,
    read: (offset, target) => void saved().copy(target, 0, offset),
    restore() {
      const chunks: Buffer[] = [];
      return {
        write: (chunk) => void chunks.push(Buffer.from(chunk)),
        finish() {
          store(Buffer.concat(chunks));
          load();
        },
        abandon() {},
      };
    },
    close() {},
  };
}
