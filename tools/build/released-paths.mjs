/** A program may import a built checkout by path, so the entry points stay where releases have had them. */

import { writeFileSync } from 'node:fs';
import { posix } from 'node:path';

const folders = {
  raftchart: '.',
  node: 'server',
  client: 'node/clients',
  testing: 'node/testing',
  actors: 'actors',
};

for (const [name, folder] of Object.entries(folders)) {
  const text = `export * from './${posix.relative(folder, `entry-points/${name}.js`)}';\n`;
  for (const file of ['index.js', 'index.d.ts'])
    writeFileSync(new URL(`../../dist/runtime/${folder}/${file}`, import.meta.url), text);
}
