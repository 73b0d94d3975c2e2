/** Rebuilds the state of a replica from the data directory of a stopped host. */

import { type LogEntry, type NodeId, savedConfigurations } from '../../../generated/vocabulary.ts';
import { DamagedSnapshotError } from '../../base/errors.ts';
import type { MachineDefinition } from '../../calls/machines/machine-signatures.ts';
import { TABLE_VERSION } from '../../groups/host-versions.ts';
import { hasDataOfMachine, kindOfMachine } from '../../member/machine-checks.ts';
import { handlersOf } from '../../member/machines/define-machine.ts';
import { NodeMachine } from '../../member/node-machine.ts';
import { absentMachine } from '../../raft/absent-machine.ts';
import { restoreStateMachine, takeSnapshot } from '../../raft/effects/guarded-snapshots.ts';
import { raisesVersion } from '../../raft/machine-version.ts';
import {
  isSlicedWork,
  type SlicedWork,
  type SnapshotSource,
  type StateMachine,
} from '../../raft/state-machine.ts';
import { DamagedStorageError } from '../../raft/storage/storage-errors.ts';
import { DEFAULT_PAGE_BYTES, encodePage } from '../../store/page-query.ts';
import type { RangeRequest } from '../../store/requests.ts';
import { decodeResult } from '../../store/result-encoding.ts';
import type { KvResult } from '../../store/results.ts';
import type { StoredData } from '../storage/read-directory.ts';
import { readGroup } from '../storage/shared-log/read-group.ts';
import type { SharedLog } from '../storage/shared-log/shared-log.ts';
import type { Environment } from '../system/environment.ts';
import type { GroupHeader } from './backup-headers.ts';

export interface StoppedReplicas {
  readonly environment: Environment;
  readonly dataDir: string;
  readonly identity: Pick<StoredData, 'clusterId' | 'nodeId'>;
  readonly log: SharedLog;
  /** Needed only for a log of cluster version 4, which has the calls of typed commands. */
  readonly machines?: readonly MachineDefinition[];
}

/** The state of a replica after the last entry of its log. */
export interface Replica extends Pick<GroupHeader, 'term' | 'index'> {
  readonly members: Pick<GroupHeader, 'voters' | 'learners' | 'futureVoters'>;
  readonly read: (request: RangeRequest) => KvResult | undefined;
  readonly snapshot: () => SnapshotSource;
}

/**
 * Applies the whole log: the commit index is not stored, so possibly uncommitted entries are included.
 * Rejects if `machine` is not of `writtenKind`, the kind that has written the data, if that is known.
 */
export function replay(
  { environment, dataDir, identity, log, machines = [] }: StoppedReplicas,
  name: string,
  machine: StateMachine = absentMachine,
  writtenKind?: string | null,
): Promise<Replica> {
  return readGroup(environment.files, { directory: dataDir, identity, log, name }, async (storage) => {
    const kind = kindOfMachine(machine);
    if ((writtenKind ?? kind) !== kind && hasDataOfMachine(storage.image))
      throw new Error(`its data was written for ${writtenKind}, and ${kind} would misread it`);
    const stateMachine = new NodeMachine(
      machine,
      { nowMs: () => 0, defer: (work) => work() },
      TABLE_VERSION,
      {
        handlers: handlersOf(machines, 1),
      },
    );
    if (stateMachine.snapshot === undefined) throw new Error('the machine lacks snapshot() or restore()');
    const { snapshot, log: entries } = storage.image;
    const id = identity.nodeId as NodeId;
    if (snapshot !== null)
      await restoreStateMachine({ id, storage, clock: environment.clock, stateMachine }, snapshot);
    stateMachine.checkStart(storage.image, () => {});
    let last = { term: snapshot?.lastIncludedTerm ?? 0, index: snapshot?.lastIncludedIndex ?? 0 };
    for (const entry of entries) {
      if (entry.index <= last.index) continue;
      applyEntry(stateMachine, entry);
      last = entry;
    }
    const {
      voters = log.groups.get(name)?.initialVoters ?? [],
      learners = [],
      futureVoters = [],
    } = savedConfigurations({ id, ...storage.image }).at(-1) ?? {};
    return {
      term: last.term,
      index: last.index,
      members: { voters, learners, futureVoters },
      read: (request) => decodeResult(stateMachine.localStore.query(encodePage(request, DEFAULT_PAGE_BYTES))),
      snapshot: () => takeSnapshot(stateMachine, { time: (_call, run) => run() }),
    };
  });
}

function applyEntry(machine: NodeMachine, entry: LogEntry): void {
  if (raisesVersion(entry)) machine.applyVersion(entry.command);
  if (entry.kind !== 'command') return;
  const begun = machine.applyInSlices(entry.command);
  let response = isSlicedWork(begun) ? null : begun;
  while (response === null) response = (begun as SlicedWork).next();
  // This throws if the log has sessions, and the machine has none.
  machine.misreadingOf(entry.command, response);
}

export const isDamage = (cause: unknown) =>
  cause instanceof DamagedStorageError || cause instanceof DamagedSnapshotError;

/** Resolves with undefined if the replica is damaged. */
export function replayIfIntact(host: StoppedReplicas, name: string): Promise<Replica | undefined> {
  return replay(host, name).catch((cause: unknown) => {
    if (isDamage(cause)) return undefined;
    throw cause;
  });
}
