/** The command line of `npm run inspect`. */

import type { Command } from 'commander';
import {
  type ClientFlags,
  clientSettings,
  withClientFlags,
} from '../../../runtime/server/command-line/client/client-settings.ts';
import { ClusterClient } from '../../../runtime/server/command-line/client/cluster-client.ts';
import { scriptCommand } from '../../lib/script-command.ts';

export interface InspectSettings {
  /** The paths of recorded traces. */
  readonly traces: readonly string[];
  readonly endpoints: readonly string[];
  /** The URLs at which applications serve `hostHealth`. */
  readonly hosts: readonly string[];
  readonly client: ClusterClient;
  readonly port: number;
  readonly stately: boolean;
  /** Whether Stately's inspector also receives keys and values. */
  readonly statelyValues: boolean;
  readonly watch: boolean;
  readonly allowFaults: boolean;
}

type Switches = Pick<InspectSettings, 'stately' | 'statelyValues' | 'watch' | 'allowFaults'>;

const DEFAULT_PORT = 2390;

const SECOND_INSPECTOR = 'Start a second inspector, with another --port.';

export function inspectCommand(): Command {
  return withClientFlags(scriptCommand('inspect'), 'a user with the role root, if authentication is enabled')
    .description(
      'Shows Raft servers and other XState programs in the browser, on localhost. The servers need --watchable; ' +
        '--endpoints "" watches none.',
    )
    .argument('[traces...]', 'trace files to open. Servers are then watched only with --endpoints.')
    .option(
      '--hosts <urls>',
      'show the health of hosts with many groups: the comma-separated URLs at which they serve hostHealth. The default path is /health.',
    )
    .option('--port <n>', 'port to listen on; 0 picks a free one', String(DEFAULT_PORT))
    .option(
      '--stately',
      "also show the charts in Stately's inspector, which is hosted by stately.ai and receives states and event names.",
    )
    .option('--stately-values', 'like --stately, but also send all keys, values and other payloads')
    .option('--watch', 'after each save in spec/, regenerate, run the path tests of the edit, and verify it')
    .option(
      '--allow-faults',
      'allow cutting links and triggering elections from the browser. The servers need the same flag.',
    )
    .addHelpText(
      'after',
      `\nAny XState program can be watched: createWebSocketInspector({ url: 'ws://127.0.0.1:${DEFAULT_PORT}' }).`,
    );
}

/** Throws an Error that says which flag is wrong. */
export function readCommandLine(args: readonly string[], command = inspectCommand()): InspectSettings {
  command.parse(args, { from: 'user' });
  const flags = command.opts<ClientFlags & Partial<Switches> & { hosts?: string; port: string }>();
  const { hosts, port, stately = false, statelyValues = false, watch = false, allowFaults = false } = flags;
  const traces = command.args;
  const { endpoints, scheme, user, tls } = clientSettings(flags);
  const isDefault = flags.endpoints === undefined;
  if (hosts !== undefined && (!isDefault || traces.length > 0))
    throw new Error(
      `Cannot use --hosts with ${isDefault ? 'traces' : '--endpoints'}: an inspector shows one cluster. ${SECOND_INSPECTOR}`,
    );
  return {
    traces,
    endpoints: (traces.length > 0 || hosts !== undefined) && isDefault ? [] : endpoints,
    hosts: hosts?.split(',').map((part) => hostUrlIn(part.trim(), scheme)) ?? [],
    client: new ClusterClient({ user, tls }),
    port: portIn(port),
    stately: stately || statelyValues,
    statelyValues,
    watch,
    allowFaults,
  };
}

function hostUrlIn(text: string, scheme: 'http' | 'https'): string {
  const given = text.includes('://') ? text : `${scheme}://${text}`;
  if (!/^https?:/i.test(given) || !URL.canParse(given))
    throw new Error(`--hosts: "${text}" is not an HTTP URL. Write it like http://10.0.0.1:9090/health.`);
  const url = new URL(given);
  if (url.pathname === '/' && !given.endsWith('/')) url.pathname = '/health';
  return url.href;
}

function portIn(text: string): number {
  if (/^\d{1,5}$/.test(text) && Number(text) <= 65_535) return Number(text);
  throw new Error(`--port takes a number from 0 to 65535, not "${text}".`);
}
