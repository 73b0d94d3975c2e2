/** Executes one event of one server, on a copy of its state. */

import type { Server, StepEffects, TimerName } from '../../../generated/server/role.ts';
import {
  type Answer,
  type BootImage,
  bootServerState,
  type FollowerTimer,
  type LogEntry,
  type NodeId,
  type SnapshotMetadata,
} from '../../../generated/vocabulary.ts';
import type { ServerCore } from '../../../runtime/raft/server-core.ts';
import type { DiskView } from '../../../spec/cluster-view.ts';
import { copyServerState } from '../../../spec/state.ts';
import { numberInAll } from '../all-branches.ts';
import type { Crashed, LocalEvent, LocalState, LocalStep } from './local-state.ts';
import {
  begun,
  diskAfterCrash,
  ended,
  holdBack,
  type OrderedWrites,
  orderEntries,
  orderLogStart,
  orderTermAndVote,
  type Sending,
  startingOn,
} from './ordered-writes.ts';
import {
  filledPiece,
  ownSnapshot,
  type SnapshotWrite,
  wholeSnapshot,
  withPiece,
  withSnapshot,
} from './snapshot-writes.ts';

/** The parameters with which a server starts, except its disk. */
export type ClusterImage = Pick<
  BootImage,
  'configuration' | 'batchLimits' | 'flowLimits' | 'compactionLimits' | 'priorities' | 'leaseLimits'
>;

/** The local state of a server that is down, and will start from `disk`. */
export function unstarted(id: NodeId, image: ClusterImage, disk: DiskView): LocalState {
  const { currentTerm, votedFor, snapshot, log } = disk;
  const state = bootServerState({ id, ...image, currentTerm, votedFor, snapshot, log });
  return {
    running: false,
    server: { ...state, role: 'down' as Server['role'] },
    writes: startingOn(disk),
    snapshotWrite: null,
    timers: [],
    bootConfiguration: image.configuration,
  };
}

/** Returns the new local state with the effects of the event. `before` does not change. */
export function localStep(core: ServerCore, before: LocalState, localEvent: LocalEvent): LocalStep {
  switch (localEvent.type) {
    case 'Crashed':
      return crash(before, localEvent);
    case 'Restarted':
      return new Turn(before).run((live, effects) => core.start(live, effects));
    case 'WriteEnded': {
      const { writes, released, saved, broken } = ended(before.writes);
      const turn = new Turn({ ...before, writes }, { released, broken });
      return turn.run((live, effects) => core.step(live, saved, effects));
    }
    case 'SnapshotWritten': {
      const write = before.snapshotWrite as SnapshotWrite;
      const writes = { ...before.writes, disk: withSnapshot(before.writes.disk, write) };
      const turn = new Turn({ ...before, writes, snapshotWrite: null });
      const saved = { type: 'SnapshotSaved', snapshot: write.mark } as const;
      return turn.run((live, effects) => core.step(live, saved, effects));
    }
    case 'Timeout':
      return new Turn(before)
        .expire(localEvent.timer)
        .run((live, effects) => core.step(live, localEvent, effects));
    default:
      return new Turn(before).run((live, effects) => core.step(live, localEvent, effects));
  }
}

function crash(before: LocalState, { keptCount, hasSnapshot }: Crashed): LocalStep {
  const { server, writes, snapshotWrite, bootConfiguration: configuration } = before;
  const left = diskAfterCrash(writes, keptCount);
  const disk = hasSnapshot ? withSnapshot(left, snapshotWrite as SnapshotWrite) : left;
  const { batchLimits, flowLimits, compactionLimits, priorities, leaseLimits } = server;
  const image = { configuration, batchLimits, flowLimits, compactionLimits, priorities, leaseLimits };
  const after = unstarted(server.id, image, disk);
  return { after, sent: [], applied: [], answers: [], branches: [], touchedTimers: false, broken: null };
}

/** The results of the event that are known before the core is called. */
interface InitialEffects {
  readonly released: readonly Sending[];
  readonly broken: string | null;
}

/**
 * With `follower`, the timer belongs to the leader's progress chart for that follower. Such timers are not
 * stored, because the state of that chart determines which are running.
 */
type TimerArguments = [timer: TimerName | FollowerTimer, follower?: NodeId];

type BranchTaken = [branch: number] | [child: 'follower', id: NodeId, branch: number];

const noEffects: InitialEffects = { released: [], broken: null };

/** Halt reasons without an entry here are reported by name. */
export const reasonsToHalt: Readonly<Partial<Record<Parameters<StepEffects['halt']>[0], string>>> = {
  TwoLeadersInOneTerm: 'It halts, because it hears of two leaders in one term.',
  CommittedEntryContradicted: 'It halts, because a leader sends another entry than the one committed here.',
};

/** Carries out the effects of one call of the core. */
class Turn implements StepEffects {
  readonly #before: LocalState;
  readonly #server: Server;
  #writes: OrderedWrites;
  #snapshotWrite: SnapshotWrite | null;
  readonly #timers: Set<TimerName>;
  readonly #sent: Sending[];
  readonly #applied: LogEntry[] = [];
  readonly #answers: Answer[] = [];
  readonly #branches: number[] = [];
  #touchedTimers = false;
  #broken: string | null;

  constructor(before: LocalState, { released, broken }: InitialEffects = noEffects) {
    const { server, writes, snapshotWrite, timers } = before;
    this.#before = before;
    this.#server = { ...copyServerState(server), role: server.role };
    this.#writes = writes;
    this.#snapshotWrite = snapshotWrite;
    this.#timers = new Set(timers);
    this.#sent = [...released];
    this.#broken = broken;
  }

  run(act: (live: Server, effects: StepEffects) => unknown): LocalStep {
    try {
      act(this.#server, this);
    } catch (cause) {
      this.#broken = `The core threw: ${cause instanceof Error ? cause.message : String(cause)}`;
    }
    const server = this.#server;
    const snapshotWrite = this.#snapshotWrite;
    const sent = this.#sent;
    const applied = this.#applied;
    const answers = this.#answers;
    const branches = this.#branches;
    const touchedTimers = this.#touchedTimers;
    const broken = this.#broken;
    const timers = [...this.#timers].sort();
    const writes = begun(this.#writes);
    const after = { ...this.#before, running: true, server, writes, snapshotWrite, timers };
    return { after, sent, applied, answers, branches, touchedTimers, broken };
  }

  /** An expired timer is not running any more. */
  expire(timer: TimerName): this {
    this.#timers.delete(timer);
    return this;
  }

  saveTermAndVote(...[currentTerm, votedFor]: Parameters<StepEffects['saveTermAndVote']>): void {
    this.#writes = orderTermAndVote(this.#writes, { currentTerm, votedFor });
  }

  saveEntries(entries: readonly LogEntry[]): void {
    this.#writes = orderEntries(this.#writes, entries);
  }

  saveLogStart(...[{ index, term }, keepsRest]: Parameters<StepEffects['saveLogStart']>): void {
    this.#writes = orderLogStart(this.#writes, { index, term, keepsRest });
  }

  takeSnapshot(mark: SnapshotMetadata): void {
    const { lastApplied } = this.#server;
    if (mark.lastIncludedIndex !== lastApplied)
      this.#broken ??= `It takes a snapshot through ${mark.lastIncludedIndex}, and has applied ${lastApplied}.`;
    this.#snapshotWrite = ownSnapshot(mark);
  }

  savePiece(...[mark, offset, data]: Parameters<StepEffects['savePiece']>): void {
    const write = withPiece(this.#snapshotWrite, { mark, offset, data });
    if (typeof write === 'string') this.#broken ??= write;
    else this.#snapshotWrite = write;
  }

  saveSnapshot(mark: SnapshotMetadata): void {
    const write = wholeSnapshot(this.#snapshotWrite, mark);
    if (typeof write === 'string') this.#broken ??= write;
    else this.#snapshotWrite = write;
  }

  restore({ lastIncludedIndex }: SnapshotMetadata): void {
    if (this.#writes.disk.snapshot?.lastIncludedIndex !== lastIncludedIndex)
      this.#broken ??= `It restores a snapshot through ${lastIncludedIndex}, and its disk has another one.`;
  }

  sendPiece(...[to, request, byteCount]: Parameters<StepEffects['sendPiece']>): void {
    const message = filledPiece(this.#writes.disk, request, byteCount);
    if (typeof message === 'string') this.#broken ??= message;
    else this.#sent.push({ to, message });
  }

  useConfiguration(): void {}

  send(...[to, message]: Parameters<StepEffects['send']>): void {
    const held = holdBack(this.#writes, { to, message });
    if (held === null) this.#sent.push({ to, message });
    else this.#writes = held;
  }

  sendAhead(...[to, message]: Parameters<StepEffects['sendAhead']>): void {
    this.#sent.push({ to, message });
  }

  apply(entries: readonly LogEntry[]): void {
    for (const entry of entries) this.#applied.push(entry);
  }

  answer(answer: Answer): void {
    this.#answers.push(answer);
  }

  halt(...[brokenInvariant]: Parameters<StepEffects['halt']>): void {
    this.#broken ??= reasonsToHalt[brokenInvariant] ?? `It halts: ${brokenInvariant}.`;
  }

  startTimer(...[timer, follower]: TimerArguments): void {
    if (follower === undefined) this.#timers.add(timer as TimerName);
    this.#touchedTimers = true;
  }

  cancelTimer(...[timer, follower]: TimerArguments): void {
    if (follower === undefined) this.#timers.delete(timer as TimerName);
    this.#touchedTimers = true;
  }

  took(...[first, , followerBranch]: BranchTaken): void {
    this.#branches.push(followerBranch === undefined ? (first as number) : numberInAll(followerBranch));
  }
}
