/** What the node or host around a server knows, and the server's chart cannot find out by itself. */

import type { CampaignBar, LeaseLimits, ServerEvent, ServerState } from '../../generated/vocabulary.ts';
import { bootServerState, lastLogIndex } from '../../generated/vocabulary.ts';
import type { RaftNodeSettings } from './raft-node-options.ts';
import type { PendingWrites } from './requests/pending-writes.ts';
import type { DiskImage } from './storage/storage.ts';

/** The admission chart, as one server sees it. */
export interface ServerAdmission {
  campaignBar(hasEntries: boolean): CampaignBar | null;
  /** Called at each election timeout that passes without a campaign, so that the operator learns why. */
  onBarred(bar: CampaignBar): void;
  /** On a host: what a new group is waiting for, and what to do. */
  awaitedText?(): string;
}

/** The durable settings under which a server has last promised leaders not to elect another one. */
export interface PromiseRecord {
  /** For how long a server with these settings must still wait. Throws StorageFailedError. */
  delayMs(present: LeaseLimits, mayHaveGrantedLease: boolean): number;
  /** Resolves once the present ones are durable. Rejects with StorageFailedError. */
  write(present: LeaseLimits): Promise<void>;
}

/** A server that a program has constructed itself has none of these. */
export interface Surroundings {
  /** The list in which the server tracks the program's writes. Default: a list of its own. */
  readonly writes?: PendingWrites | undefined;
  readonly admission?: ServerAdmission | undefined;
  readonly restore?: (() => Pick<ServerState, 'plannedVoters' | 'awaitsOtherGroups'>) | undefined;
  readonly promises?: PromiseRecord | undefined;
  /** Throws if the server must not start from what its storage has. */
  readonly checkImage?: ((image: DiskImage) => void) | undefined;
  /** Called when the server is about to stop, while it still has a status. Must not throw. */
  readonly onEnd?: (() => void) | undefined;
  /** While this is true, commands stay in the server's queue, except urgent ones. See `resumeCommands`. */
  readonly isPaused?: (() => boolean) | undefined;
}

/** The events that bring the chart up to date. */
export function newsFor(state: ServerState, { admission, restore }: Surroundings): readonly ServerEvent[] {
  const events: ServerEvent[] = [];
  const [bar, known] = [admission?.campaignBar(lastLogIndex(state) > 0) ?? null, state.campaignBar];
  if (bar?.reason !== known?.reason || bar?.peers.join() !== known?.peers.join())
    events.push(bar === null ? { type: 'CampaignAllowed' } : { type: 'CampaignBarred', ...bar });
  const { plannedVoters, awaitsOtherGroups } = restore?.() ?? state;
  if (plannedVoters !== state.plannedVoters || awaitsOtherGroups !== state.awaitsOtherGroups)
    events.push({ type: 'RestoreProgressed', plannedVoters, awaitsOtherGroups });
  return events;
}

/** How often a server that waits to start checks whether it was stopped. */
const STOP_CHECK_MS = 20;
/** A shorter delay is not worth a report. */
const REPORTED_DELAY_MS = 2000;

/**
 * Waits until the promises of the last run are over, and only then records the new settings: a crash
 * meanwhile must not end the wait.
 */
export async function outlastPromises(
  record: PromiseRecord,
  { settings, image }: { readonly settings: RaftNodeSettings; readonly image: DiskImage },
  throwIfStopped: () => void,
): Promise<void> {
  const { id, leaseLimits, clock, onProblem } = settings;
  const { mayHaveGrantedLease } = bootServerState({ ...settings, ...image });
  const delayMs = record.delayMs(leaseLimits, mayHaveGrantedLease);
  const detail =
    `${id} starts in ${Math.ceil(delayMs / 1000)} s. Its last run had a longer election timeout or lease reads, ` +
    'and it must first keep what that may have promised a leader.';
  if (delayMs >= REPORTED_DELAY_MS) onProblem({ kind: 'startDelayed', peer: null, detail });
  for (const endMs = clock.nowMs() + delayMs; clock.nowMs() < endMs; throwIfStopped())
    await new Promise<void>((resolve) => clock.startTimer(STOP_CHECK_MS, resolve));
  await record.write(leaseLimits);
}
