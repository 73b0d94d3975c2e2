/** Pages of programs with a host, for one test. */

import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { onTestFinished } from 'vitest';

/** Resolves with the address at which the text is served. Other paths have the status 404. */
export async function serveHealth(text: () => Promise<string>): Promise<string> {
  const server = createServer(async ({ url }, response) => {
    if (url === '/health') response.end(await text());
    else response.writeHead(404).end();
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => {
    server.close();
    server.closeAllConnections();
  });
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}/health`;
}
