/** Parses the conditions of a tour's task. The task is solved when all of them hold at once. */

import type { LogEntry } from '../../../spec/vocabulary.ts';
import type { ScenarioCluster } from './scenario-cluster.ts';
import type { ScenarioServer } from './scenario-server.ts';

export type Condition = (cluster: ScenarioCluster) => boolean;

type Reader = readonly [pattern: RegExp, condition: (...words: readonly string[]) => Condition];

const readers: readonly Reader[] = [
  [/^(\w+) leads$/, (id) => (cluster) => leadersOf(cluster)[0]?.id === id],
  [/^two servers lead$/, () => (cluster) => leadersOf(cluster).length > 1],
  [/^no server leads$/, () => (cluster) => leadersOf(cluster).length === 0],
  [
    /^(\w+) is (up|down)$/,
    (id = '', wanted) =>
      (cluster) =>
        cluster.get(id).running === (wanted === 'up'),
  ],
  [
    /^(\w+) is (follower|preCandidate|candidate)$/,
    (id = '', role = '') =>
      (cluster) =>
        cluster.get(id).running && cluster.get(id).server.role.startsWith(role),
  ],
  [
    /^(".+") is committed$/,
    (text) => (cluster) => [...cluster.servers.values()].some(({ machine }) => machine.includes(read(text))),
  ],
  [
    /^(\w+) has committed (".+")$/,
    (id = '', text) =>
      (cluster) =>
        hasCommitted(cluster.get(id), read(text)),
  ],
  [
    /^(\w+) (has|lacks) (".+")$/,
    (id = '', wanted, text) =>
      (cluster) =>
        hasEntry(cluster, id, read(text)) === (wanted === 'has'),
  ],
  [
    /^(\w+) has a snapshot$/,
    (id = '') =>
      (cluster) =>
        cluster.get(id).server.snapshot !== null,
  ],
  [/^no majority is connected$/, () => (cluster) => !isMajorityConnected(cluster)],
  [
    /^no link is cut$/,
    () =>
      ({ network }) =>
        network.sides.length === 0 && network.cuts.size === 0,
  ],
];

/** Returns null if a condition has a syntax error. */
export function readConditions(text: string): readonly Condition[] | null {
  const conditions = text.split(', ').map(readCondition);
  return conditions.includes(null) ? null : (conditions as readonly Condition[]);
}

function readCondition(text: string): Condition | null {
  for (const [pattern, condition] of readers) {
    const words = pattern.exec(text);
    if (words !== null) return condition(...words.slice(1));
  }
  return null;
}

const read = (quoted = '""') => quoted.slice(1, -1);

/** The running servers in the leader role, highest term first. */
const leadersOf = ({ servers }: ScenarioCluster) =>
  [...servers.values()]
    .filter(({ running, server }) => running && server.role.startsWith('leader'))
    .sort((one, other) => other.server.currentTerm - one.server.currentTerm);

/** True if the server leads, and has committed this command in its current term. */
function hasCommitted({ running, server }: ScenarioServer, text: string): boolean {
  const { role, log, commitIndex, currentTerm } = server;
  const isLeading = running && role.startsWith('leader');
  return (
    isLeading &&
    log.some((one) => one.term === currentTerm && one.index <= commitIndex && textOf(one) === text)
  );
}

/** True if the server has a committed entry with this command. An uncommitted one does not count. */
function hasEntry(cluster: ScenarioCluster, id: string, text: string): boolean {
  const { running, server, disk, machine } = cluster.get(id);
  const { log } = running ? server : disk;
  const isCommitted = ({ index, term }: LogEntry) =>
    [...cluster.servers.values()].some(
      (one) =>
        index <= one.server.commitIndex &&
        one.server.log.some((entry) => entry.index === index && entry.term === term),
    );
  return machine.includes(text) || log.some((one) => textOf(one) === text && isCommitted(one));
}

const textOf = ({ command }: LogEntry) => new TextDecoder().decode(command);

/** True if one running server reaches a majority of the voters, and they reach it. */
function isMajorityConnected({ servers, network }: ScenarioCluster): boolean {
  const all = [...servers.values()];
  return all.some(({ id, running, isPaused, server }) => {
    const { voters } = server.configuration;
    const reached = all.filter(
      (other) =>
        voters.includes(other.id) &&
        other.running &&
        !other.isPaused &&
        !network.isCut({ from: id, to: other.id }) &&
        !network.isCut({ from: other.id, to: id }),
    );
    return running && !isPaused && reached.length > voters.length / 2;
  });
}
