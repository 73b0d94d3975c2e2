/** The dynamic routes: trace files, edits of the spec, health samples and commands. */

import { type FileHandle, open } from 'node:fs/promises';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { basename } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { readBody } from '../../../runtime/server/api/http/request-body.ts';
import type { LiveControls } from '../controls/live-controls.ts';
import type { HealthWatch } from '../health/health-watch.ts';
import type { HealthSample } from '../health/sample.ts';
import type { SpecWatch } from '../watch/spec-watch.ts';

/** Serves the trace files given on the command line, and no other files. */
export class TraceRoutes {
  /** The path of each file, by route. */
  readonly #files: ReadonlyMap<string, string>;

  constructor(paths: readonly string[]) {
    // Files in different folders may have the same name, so the route includes a number.
    this.#files = new Map(
      paths.map((path, position) => [`/traces/${position + 1}/${encodeURIComponent(basename(path))}`, path]),
    );
  }

  /** A <meta> tag that lists the routes. They contain no spaces or quotation marks. */
  get meta(): string {
    const addresses = [...this.#files.keys()].map((address) => address.slice(1));
    return addresses.length === 0 ? '' : `<meta name="traces" content="${addresses.join(' ')}" />`;
  }

  /** Returns false if `address` is none of these routes. */
  handle(address: string, response: ServerResponse): boolean {
    const path = this.#files.get(address);
    if (path === undefined) return false;
    void open(path).then(
      (file) => sendTrace(file, response),
      (cause: Error) =>
        response.writeHead(404, { 'content-type': 'text/plain; charset=utf-8' }).end(cause.message),
    );
    return true;
  }
}

/** Streams the file, because it may not fit in memory. */
async function sendTrace(file: FileHandle, response: ServerResponse): Promise<void> {
  response.writeHead(200, {
    'content-type': 'application/x-ndjson',
    'x-content-type-options': 'nosniff',
    'cache-control': 'no-store',
  });
  // An error destroys the connection, which tells the browser that the trace is incomplete.
  await pipeline(file.createReadStream(), response).catch(() => undefined);
}

/** Streams the progress of each check as server-sent events. */
export function streamEdits(watch: SpecWatch, response: ServerResponse): void {
  response.writeHead(200, { 'content-type': 'text/event-stream', 'cache-control': 'no-store' });
  response.write(': watching the specification\n\n');
  const end = watch.listen((edit) => response.write(`data: ${JSON.stringify(edit)}\n\n`));
  response.on('close', end);
}

/** Sends the samples so far, and then each new one. */
export function streamHealth(watch: HealthWatch, response: ServerResponse): void {
  response.writeHead(200, { 'content-type': 'text/event-stream', 'cache-control': 'no-store' });
  const send = (samples: readonly HealthSample[]) => response.write(`data: ${JSON.stringify(samples)}\n\n`);
  send(watch.samples);
  const end = watch.listen(send);
  response.on('close', end);
}

const FAULTS_NOT_ALLOWED =
  'Cannot change this cluster: the inspector was started without --allow-faults. Start it and the ' +
  'servers with that flag, as `npm start` does.\n';
const MAX_COMMAND_BYTES = 65_536;

/** Responds when the command has completed: 200, or 409 with the reason why it failed. */
export async function handleCommand(
  controls: LiveControls | null,
  request: IncomingMessage,
  response: ServerResponse,
): Promise<void> {
  const respond = (status: number, text: string) =>
    response.writeHead(status, { 'content-type': 'text/plain; charset=utf-8' }).end(text);
  if (controls === null || request.method !== 'POST') {
    request.resume();
    return void (controls === null
      ? respond(403, FAULTS_NOT_ALLOWED)
      : respond(405, 'Send commands with POST.\n'));
  }
  try {
    const command = await readBody(request, MAX_COMMAND_BYTES);
    if (command === undefined) throw new Error(`It has more than ${MAX_COMMAND_BYTES} bytes. Use etcdctl.`);
    await controls.perform(command);
    respond(200, '');
  } catch (thrown) {
    respond(409, thrown instanceof Error ? thrown.message : String(thrown));
  }
}
