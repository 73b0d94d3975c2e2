/** What the operator orders and a server decides in the model of admission, in the words of a report. */

import type { Access, AdmissionEvent } from '../../../../generated/admission-vocabulary.ts';

export interface Decision {
  access?: Access;
  refusal?: string;
  isMismatch?: true;
  stop?: string;
}

/** `a, b and c`, for `abc`. */
const listed = (names: string) => [...names].join(', ').replace(/, (.)$/, ' and $1');

/** See `runbooks` in admission-model.ts. */
export function describeOrder(step: string): string {
  const [verb = '', name = '', argument = ''] = step.split(' ');
  const [founders = '', file] = argument.split('+');
  const disk = file === undefined ? 'an empty directory' : `a directory restored from the backup ${file}`;
  const data = argument === 'w' ? ' that has the write' : argument && ` that has the backup ${argument}`;
  const texts: Readonly<Record<string, string>> = {
    new: `starts ${name} with ${disk}, and ${founders ? `the founders ${listed(founders)}` : 'joinExisting'}`,
    hasty: `starts ${name} with an earlier release, and the founders ${listed(founders)}`,
    run: 'lets the servers run without faults',
    gather: `lets ${listed(name)} meet`,
    old: `starts ${listed(argument || name)} with data from before cluster ids`,
    await: `waits, without faults, for a cluster of ${listed(name)}${data}`,
    gone: `waits, without faults, until ${name} stops itself`,
    write: 'writes a value',
    add: `adds ${name} to the cluster`,
    remove: `removes ${name} from the cluster`,
    elect: `lets ${name} campaign`,
    group: `runs a group of the application on ${name} and ${argument}`,
    start: `restarts ${name}`,
    stop: `stops ${name}`,
    force: `restarts ${name} with forceNewCluster`,
  };
  return texts[verb] ?? step;
}

/** What happens to a server, as in `meets b`. An event that an edit has added keeps its name. */
export function describeEvent(event: AdmissionEvent): string {
  const peer = 'peer' in event ? `${event.peer.name} (${event.peer.phase})` : '';
  const texts: Readonly<Record<string, string>> = {
    Started: 'starts',
    PeerMet: `meets ${peer}`,
    ReplicationBegan: `begins to replicate with ${peer}`,
    HistoryCommitted: 'applies the id of its cluster',
    PeersProbed: 'has asked each peer for its card',
    RedialIntervalPassed: 'has listened for former peers',
    ForceRequested: 'is told to force a new cluster',
    LossReported: `hears from ${peer} that it has lost data`,
    RemovalReported: `hears from ${peer} that it was removed`,
  };
  return texts[event.type] ?? `gets ${event.type}`;
}

const decisions: Readonly<Record<string, string>> = {
  full: 'admits it',
  guest: 'admits it, but not as a candidate or leader',
  outsider: 'admits it only to groups of the application',
  foreignPeer: 'refuses it as foreign',
  ownDiskLost: 'refuses it, because its own disk was lost',
  peerDiskLost: 'refuses it, because the disk of that peer was lost',
};

/** Empty if the server has decided nothing. */
export function describeDecision({ access, refusal }: Decision): string {
  const decision = access ?? refusal;
  return decision === undefined ? '' : `, and ${decisions[decision] ?? `refuses (${decision})`}`;
}
