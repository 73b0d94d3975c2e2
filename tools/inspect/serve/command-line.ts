/** The command line of `npm run inspect`. */

import type { Command } from 'commander';
import { endpointOf, urlOf, urlProblem } from '../../../runtime/node/endpoint.ts';
import { readTextFile } from '../../../runtime/node/read-text-file.ts';
import type { Certificates } from '../../../runtime/node/tls/certificate-files.ts';
import { TlsCredentials } from '../../../runtime/node/tls/credentials.ts';
import { scriptCommand } from '../../build/script-command.ts';

export interface InspectSettings {
  /** The paths of recorded traces. */
  readonly traces: readonly string[];
  readonly endpoints: readonly string[];
  /** The addresses at which programs serve `hostHealth`. */
  readonly hosts: readonly string[];
  /** As `name:password`; null if the cluster has no users. */
  readonly user: string | null;
  /** For clusters with TLS. Null: Node.js knows the authority, and clients need no certificate. */
  readonly certificates: (() => Partial<Certificates>) | null;
  readonly port: number;
  readonly stately: boolean;
  /** Whether Stately's page gets keys and values, too. */
  readonly statelyValues: boolean;
  readonly watch: boolean;
  readonly allowFaults: boolean;
}

const DEFAULT_PORT = 2390;
/** The client ports of the servers that `raftchart start` starts. */
const DEFAULT_ENDPOINTS = '127.0.0.1:2379,127.0.0.1:2381,127.0.0.1:2383';

const SECOND_PAGE = 'Start a second inspector, with another --port.';

export function inspectCommand(): Command {
  return scriptCommand('inspect')
    .description('Shows Raft servers and other XState programs in a page on this machine.')
    .argument(
      '[traces...]',
      'files of recorded traces to show. Servers are then watched only with --endpoints.',
    )
    .option(
      '--endpoints <urls>',
      'client URLs of the servers to watch, separated by commas; "" watches none. The servers need --watchable.',
      DEFAULT_ENDPOINTS,
    )
    .option(
      '--hosts <urls>',
      'show the health of hosts with many groups: the pages at which their programs serve hostHealth, separated by commas. The default path is /health.',
    )
    .option('--user <name:password>', 'a user with the role root, if the cluster has users')
    .option('--cacert <file>', 'the authority that has issued the certificates of the servers, in PEM')
    .option('--cert <file>', 'the certificate that the servers require of their clients, in PEM')
    .option('--key <file>', 'the private key of --cert')
    .option('--port <n>', 'port of the page; 0 takes a free one', String(DEFAULT_PORT))
    .option(
      '--stately',
      "also show the charts in Stately's inspector. It is a page of stately.ai, and gets states and event names.",
    )
    .option('--stately-values', "the same, and Stately's page also gets all keys, values and other contents")
    .option('--watch', 'after each save in spec/, show what the edit changes')
    .option('--allow-faults', 'let the page cut links and trigger elections. The servers need the same flag.')
    .addHelpText(
      'after',
      `\nAny XState program can be watched: createWebSocketInspector({ url: 'ws://127.0.0.1:${DEFAULT_PORT}' }).`,
    );
}

/** Throws an Error that says which flag is wrong. */
export function readCommandLine(words: readonly string[], command = inspectCommand()): InspectSettings {
  command.parse(words, { from: 'user' });
  const {
    endpoints,
    hosts,
    user = null,
    port,
    stately = false,
    statelyValues = false,
    watch = false,
    allowFaults = false,
    ...files
  } = command.opts<{
    readonly endpoints: string;
    readonly hosts?: string;
    readonly user?: string;
    readonly port: string;
    readonly stately?: boolean;
    readonly statelyValues?: boolean;
    readonly watch?: boolean;
    readonly allowFaults?: boolean;
    readonly cacert?: string;
    readonly cert?: string;
    readonly key?: string;
  }>();
  const traces = command.args;
  const certificates = certificatesIn(files);
  const isDefault = command.getOptionValueSource('endpoints') === 'default';
  const scheme = certificates === null ? 'http' : 'https';
  if (hosts !== undefined && (!isDefault || traces.length > 0))
    throw new Error(
      `Cannot use --hosts with ${isDefault ? 'traces' : '--endpoints'}: a page shows one cluster. ${SECOND_PAGE}`,
    );
  return {
    traces,
    endpoints: (traces.length > 0 || hosts !== undefined) && isDefault ? [] : endpointsIn(endpoints, scheme),
    hosts: hosts?.split(',').map((part) => hostPageIn(part.trim(), scheme)) ?? [],
    user,
    certificates,
    port: portIn(port),
    stately: stately || statelyValues,
    statelyValues,
    watch,
    allowFaults,
  };
}

interface CertificateFiles {
  readonly cacert?: string;
  readonly cert?: string;
  readonly key?: string;
}

/** The names are those of etcdctl. Throws InvalidOptionsError, which says what is wrong with a file. */
function certificatesIn({ cacert, cert, key }: CertificateFiles): InspectSettings['certificates'] {
  if (cert !== undefined && key !== undefined) {
    const files = { certFile: cert, keyFile: key, trustedCaFile: cacert };
    const credentials = new TlsCredentials(files, (problem) => console.error(problem));
    return () => credentials.certificates;
  }
  if (cert !== undefined || key !== undefined)
    throw new Error('--cert and --key belong together. Name both.');
  if (cacert === undefined) return null;
  const ca = readTextFile(cacert);
  return () => ({ ca });
}

/** With or without the scheme, as etcdctl accepts them. */
function endpointsIn(text: string, scheme: 'http' | 'https'): readonly string[] {
  if (text.trim() === '') return [];
  return text.split(',').map((part) => {
    const url = part.includes('://') ? part.trim() : `${scheme}://${part.trim()}`;
    const complaint = urlProblem(url);
    if (complaint === null) return urlOf(endpointOf(url));
    throw new Error(`--endpoints: ${complaint}.`);
  });
}

function hostPageIn(text: string, scheme: 'http' | 'https'): string {
  const given = text.includes('://') ? text : `${scheme}://${text}`;
  if (!/^https?:/i.test(given) || !URL.canParse(given))
    throw new Error(
      `--hosts: "${text}" is not the URL of a page. Write it like http://10.0.0.1:9090/health.`,
    );
  const url = new URL(given);
  if (url.pathname === '/' && !given.endsWith('/')) url.pathname = '/health';
  return url.href;
}

function portIn(text: string): number {
  if (/^\d{1,5}$/.test(text) && Number(text) <= 65_535) return Number(text);
  throw new Error(`--port takes a number from 0 to 65535, not "${text}".`);
}
