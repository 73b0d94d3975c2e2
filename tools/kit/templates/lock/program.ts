/**
 * The charts in a program: a lock server that keeps its state in a file, and two clients. Here they
 * share a process; in production, `send` would write to a socket.
 */

import { existsSync, readFileSync } from 'node:fs';
import { rename, writeFile } from 'node:fs/promises';
import { createActor } from './generated/actor.ts';
import { client } from './generated/client.ts';
import { server } from './generated/server.ts';

const file = 'lock.json';

const lock = createActor(server, {
  input: existsSync(file) ? JSON.parse(readFileSync(file, 'utf8')) : {},
  /** Responses are held back until this resolves, so a crash cannot cause a token to be issued twice. */
  save: async (fields) => {
    await writeFile(`${file}.new`, JSON.stringify(fields));
    await rename(`${file}.new`, file);
  },
});
const clients = {
  ann: createActor(client),
  bob: createActor(client),
};

lock.on('*', ({ to, ...response }) => {
  console.log('server →', to, response);
  clients[to as keyof typeof clients].send({ ...response, from: 'server' });
});
for (const [name, actor] of Object.entries(clients))
  actor.on('*', ({ to, ...request }) => {
    console.log(name, '→', to, request);
    lock.send({ ...request, from: name });
  });

lock.start();
for (const actor of Object.values(clients)) {
  actor.start();
  actor.send({ type: 'Wanted' });
}
