/** `raftchart inspect`: shows the charts and runs of a system in the browser. */

import { existsSync, readFileSync } from 'node:fs';
import { Command, InvalidArgumentError } from 'commander';
import { WebSocket } from 'ws';
import { CommandLineError } from '../../../runtime/server/command-line/command-errors.ts';
import type { InspectorServer } from '../../inspect/serve/inspector-server.ts';
import { traceOfRun } from '../checker/trace-of-run.ts';
import { loadSystem } from './load-system.ts';

const DEFAULT_PORT = 2390;

export function inspectCommand(): Command {
  return new Command('inspect')
    .description(
      'Show a trace in the browser, or the charts if no file is given. A running XState program can connect with ' +
        `createWebSocketInspector({ url: 'ws://127.0.0.1:${DEFAULT_PORT}' }) from @statelyai/inspect.`,
    )
    .argument('[file]', 'a trace written by verify, explore or simulate')
    .option('--port <number>', 'port of the inspector; 0 picks a free one', portIn, DEFAULT_PORT)
    .action(async (file: string | undefined, { port }: { readonly port: number }) => {
      const server = file === undefined ? await showCharts(port) : await showRun(file, port);
      console.log(`${file === undefined ? 'The charts are' : `${file} is`} shown at ${server.url}`);
      console.log('Press Ctrl-C to stop.');
      await new Promise((resolve) => process.once('SIGINT', resolve).once('SIGTERM', resolve));
      await server.close();
    });
}

function portIn(text: string): number {
  if (/^\d{1,5}$/.test(text) && Number(text) <= 65_535) return Number(text);
  throw new InvalidArgumentError(`"${text}" is not a number from 0 to 65535.`);
}

async function showRun(file: string, port: number): Promise<InspectorServer> {
  if (!existsSync(file))
    throw new CommandLineError(
      `Cannot show ${file}: there is no such file. verify writes one when it finds a violation.`,
    );
  if (readFileSync(file, 'utf8').startsWith('{"type":"@xstate.actor"')) return openServer(port, [file]);
  throw new CommandLineError(
    `Cannot show ${file}: it is not a trace written by verify, explore or simulate.`,
  );
}

/**
 * Shows the charts by connecting to the inspector as a running XState program would. The connection must
 * therefore stay open.
 */
async function showCharts(port: number): Promise<InspectorServer> {
  const given = await loadSystem(process.cwd());
  const server = await openServer(port, []);
  const socket = new WebSocket(server.url.replace('http', 'ws'));
  await new Promise((resolve, reject) => socket.once('open', resolve).once('error', reject));
  for (const line of traceOfRun(given, [], null)) socket.send(line);
  return server;
}

/** The inspector is imported lazily, because it needs a later XState than the other commands. */
async function openServer(port: number, traces: readonly string[]): Promise<InspectorServer> {
  const inspector = await import('../../inspect/serve/inspector-server.ts');
  const options = { port, servers: [], isAlwaysOn: true, stately: false, traces };
  return inspector.InspectorServer.start(options).catch((cause: NodeJS.ErrnoException) => {
    if (cause.code !== 'EADDRINUSE') throw cause;
    throw new CommandLineError(`Port ${port} is in use. Choose another one with --port.`, { cause });
  });
}
