/** The events of a local cluster, as human-readable text and as JSON. */

import { hostAndPort } from '../../../node/transport/endpoint.ts';
import type { Member } from './members.ts';

export type ClusterEvent =
  | { readonly event: 'starting'; readonly nodes: number; readonly dataDir: string }
  /** The inspector can be opened in a browser. */
  | { readonly event: 'inspector'; readonly url: string }
  /** A server accepts clients. */
  | {
      readonly event: 'node';
      readonly name: string;
      readonly pid: number;
      readonly endpoint: string;
      /** For `connect` of `raftchart/client`, as host:port. */
      readonly libraryEndpoint?: string;
    }
  | { readonly event: 'leader'; readonly leaderId: string; readonly isFirst: boolean }
  /** All servers accept clients, and there is a leader. Emitted once. */
  | { readonly event: 'ready'; readonly members: readonly Member[]; readonly dataDir: string }
  | {
      readonly event: 'exit';
      readonly name: string;
      readonly pid: number;
      readonly code: number | null;
      readonly signal: string | null;
    }
  /** The server will be restarted. */
  | { readonly event: 'restarting'; readonly name: string; readonly afterMs: number }
  | { readonly event: 'stopping' }
  | { readonly event: 'stopped'; readonly dataDir: string };

/** Returns one JSON line, or null if the event has no JSON form. */
export function jsonLine(clusterEvent: ClusterEvent): string | null {
  switch (clusterEvent.event) {
    case 'inspector':
    case 'node':
    case 'exit':
      return JSON.stringify(clusterEvent);
    case 'leader':
      return JSON.stringify({ event: 'leader', leaderId: clusterEvent.leaderId });
    case 'ready':
    case 'stopped':
      return JSON.stringify({ event: clusterEvent.event });
    default:
      return null;
  }
}

/** Returns the human-readable text, without a trailing newline. */
export function humanText(clusterEvent: ClusterEvent): string {
  switch (clusterEvent.event) {
    case 'starting':
      return `Starting ${clusterEvent.nodes} servers with data and logs in ${clusterEvent.dataDir}.`;
    case 'inspector':
      return `Watch it in a browser: ${clusterEvent.url}\n`;
    case 'node':
      return `${clusterEvent.name}  pid ${clusterEvent.pid}  ${clusterEvent.endpoint}`;
    case 'leader':
      return `${clusterEvent.leaderId} leads${clusterEvent.isFirst ? '' : ' now'}`;
    case 'ready':
      return readyText(clusterEvent.members);
    case 'exit': {
      const { name, pid, code, signal } = clusterEvent;
      return `${name} (pid ${pid}) ended ${signal === null ? `with exit code ${code}` : `by ${signal}`}.`;
    }
    case 'restarting':
      return `${clusterEvent.name} will be restarted in ${clusterEvent.afterMs / 1000} s.`;
    case 'stopping':
      return 'Stopping the servers.';
    case 'stopped':
      return `Stopped. The data is in ${clusterEvent.dataDir}; the next start uses it.`;
  }
}

const base64 = (text: string) => Buffer.from(text).toString('base64');

function readyText(members: readonly Member[]): string {
  const endpoints = members.map(({ client }) => `http://${client.host}:${client.port}`);
  const [key, value] = [base64('hello'), base64('world')];
  return [
    '',
    'All servers are ready for clients of etcd v3. Try:',
    '',
    `curl -s ${endpoints[0]}/v3/kv/put -d '{"key":"${key}","value":"${value}"}'`,
    `curl -s ${endpoints.at(1) ?? endpoints[0]}/v3/kv/range -d '{"key":"${key}"}'`,
    '',
    `export ETCDCTL_ENDPOINTS=${endpoints.map((endpoint) => endpoint.replace('http://', '')).join(',')}`,
    'etcdctl put hello world',
    'etcdctl get hello',
    '',
    ...connectLines(members),
    'Kill the leader (kill -9 and its pid), and another server takes over. Ctrl-C stops all servers.',
    '',
  ].join('\n');
}

function connectLines(members: readonly Member[]): readonly string[] {
  const endpoints = members.flatMap(({ library }) =>
    library === undefined ? [] : `'${hostAndPort(library)}'`,
  );
  if (endpoints.length === 0) return [];
  return [
    'For locks, jobs and maps in a Node.js program:',
    '',
    "import { connect } from 'raftchart/client';",
    `const client = connect({ endpoints: [${endpoints.join(', ')}] });`,
    "await client.locks.request('hello', ({ token }) => console.log(token));",
    'await client.close();',
    '',
  ];
}
