/** Finds the cause of a step: the step that sent its message, started its timer or requested its write. */

import { timerKey, timerKeyOf } from '../../lib/chart/child-and-timer-names.ts';
import { keyOf, type TracedMessage } from '../../trace/message-key.ts';
import type { TraceLine } from '../protocol/inspection.ts';
import type { StepId } from './replay.ts';

type StepLine = Extract<TraceLine, { readonly kind: 'step' }>;

export interface ServerStep extends StepId {
  readonly server: string;
}

export type Cause =
  | ({ readonly kind: 'message' | 'timer' | 'write' | 'application' } & ServerStep)
  /** A request of a client or an operator, or the start of the server. */
  | { readonly kind: 'request' }
  /** The disk or the network: a full disk, an unreachable peer. */
  | { readonly kind: 'environment' }
  /** The causing step is not in the trace, or is too old to be kept. */
  | { readonly kind: 'unknown' };

interface StoredStep {
  readonly life: number;
  readonly line: StepLine;
  /** Counts the steps of all servers in the order in which they arrived. */
  readonly sequence: number;
}

interface ServerHistory {
  life: number;
  steps: StoredStep[];
}

type Fields = Readonly<Record<string, unknown>>;
type TracedEffect = StepLine['orders'][number];

const environmentEvents = new Set([
  'DiskFilled',
  'DiskFreed',
  'MachineLagChanged',
  'SaveStageChanged',
  'CampaignBarred',
  'CampaignAllowed',
  'RestoreProgressed',
  'PeerUnreachable',
  'PeerGone',
]);
/**
 * The events that report the end of a disk write. The last two occur only in traces of the explorer, which do
 * not record what was written.
 */
const writes = new Set(['EntriesSaved', 'SnapshotSaved', 'SnapshotFailed', 'WriteEnded', 'SnapshotWritten']);
const sendEffects = new Set(['send', 'sendAhead', 'sendPiece']);
const unknown: Cause = { kind: 'unknown' };

export class CauseIndex {
  readonly #keptSteps: number;
  readonly #histories = new Map<string, ServerHistory>();
  #stepCount = 0;

  /** Keeps at least `keptSteps` steps of each server. */
  constructor(keptSteps = 20_000) {
    this.#keptSteps = keptSteps;
  }

  /** Each server's lines must be in order, but different servers may be interleaved in any way. */
  take(server: string, line: TraceLine): void {
    const history = this.#histories.get(server) ?? { life: -1, steps: [] };
    this.#histories.set(server, history);
    if (line.kind === 'life') history.life += 1;
    if (line.kind !== 'step') return;
    history.steps.push({ life: history.life, line, sequence: this.#stepCount });
    this.#stepCount += 1;
    if (history.steps.length > this.#keptSteps * 1.25) history.steps = history.steps.slice(-this.#keptSteps);
  }

  causeOf({ server, life, step }: ServerStep): Cause {
    const steps = this.#histories.get(server)?.steps ?? [];
    const position = steps.findLastIndex((stored) => stored.life === life && stored.line.step === step);
    const stored = steps[position];
    if (stored === undefined) return unknown;
    const event = stored.line.event as { readonly type: string } & Fields;
    const earlier = () => backwardsFrom(steps, position - 1, life);
    const timer = timerKeyOf(event);
    if (timer !== undefined) return lastEffect(server, earlier(), 'timer', startsTimer(timer));
    if (writes.has(event.type)) return lastEffect(server, earlier(), 'write', requestsWrite(event));
    if (event.type === 'EntriesApplied') return lastEffect(server, earlier(), 'application', isApply);
    if (environmentEvents.has(event.type)) return { kind: 'environment' };
    if (typeof event.from !== 'string') return { kind: 'request' };
    const sender = event.from;
    const sentWith = (fits: (effect: TracedEffect) => boolean) =>
      lastEffect(sender, this.#sentBefore(sender, stored), 'message', fits);
    // The key leaves out fields that an older codec drops, but they tell apart messages in flight together.
    const isSent = sends(server, event);
    const exact = sentWith((effect) => isSent(effect) && agrees(effect[2] as Fields, event));
    return exact === unknown ? sentWith(isSent) : exact;
  }

  /** From the nearest cause back to the first, with at most `limit` causes. Excludes the step itself. */
  chainOf(step: ServerStep, limit = 50): readonly Cause[] {
    const chain: Cause[] = [];
    for (let at: ServerStep | null = step; at !== null && chain.length < limit; ) {
      const cause: Cause = this.causeOf(at);
      chain.push(cause);
      at = 'server' in cause ? cause : null;
    }
    return chain;
  }

  /**
   * The sender's steps in search order: first those before the receiver's step, latest first. Then its later
   * steps, because with clock skew a send can appear to follow its arrival.
   */
  *#sentBefore(sender: string, { line, sequence }: StoredStep): Iterable<StoredStep> {
    const steps = this.#histories.get(sender)?.steps ?? [];
    const last = steps.findLastIndex(
      (stored) =>
        stored.line.time < line.time || (stored.line.time === line.time && stored.sequence <= sequence),
    );
    yield* backwardsFrom(steps, last);
    for (let position = last + 1; position < steps.length; position += 1) yield steps[position] as StoredStep;
  }
}

/**
 * Yields the steps from `from` backwards. If `life` is given, it stops at the start of that incarnation of
 * the server. It is a generator, so that a long trace is not copied.
 */
function* backwardsFrom(steps: readonly StoredStep[], from: number, life?: number): Iterable<StoredStep> {
  for (let position = from; position >= 0; position -= 1) {
    const step = steps[position] as StoredStep;
    if (life !== undefined && step.life !== life) return;
    yield step;
  }
}

/** The first of these steps that has a matching effect. */
function lastEffect(
  server: string,
  steps: Iterable<StoredStep>,
  kind: 'message' | 'timer' | 'write' | 'application',
  fits: (effect: TracedEffect) => boolean,
): Cause {
  for (const { life, line } of steps)
    if (line.orders.some(fits)) return { kind, server, life, step: line.step };
  return unknown;
}

const startsTimer =
  (timer: string) =>
  ([type, ...given]: TracedEffect) =>
    type === 'startTimer' && timerKey(given) === timer;

/**
 * Matches any `apply` effect. If a slow state machine has several pending, the latest one is taken as the
 * cause.
 */
const isApply = ([type]: TracedEffect) => type === 'apply';

const agrees = (sent: Fields, arrived: Fields) =>
  Object.entries(sent).every(
    ([name, value]) => typeof value === 'object' || (arrived[name] ?? value) === value,
  );

/** Matches the effect whose completion this event reports. */
function requestsWrite(event: { readonly type: string } & Fields): (effect: TracedEffect) => boolean {
  if (event.type !== 'EntriesSaved') {
    const mark = (event.snapshot ?? event) as Fields;
    return ([type, given]) =>
      (type === 'takeSnapshot' || type === 'saveSnapshot') &&
      (given as Fields).lastIncludedIndex === mark.lastIncludedIndex;
  }
  const { index, term, currentTerm } = event;
  return ([type, given]) => {
    if (type === 'saveTermAndVote') return given === currentTerm;
    if (type === 'saveLogStart') return Number((given as Fields).index) <= Number(index);
    if (type !== 'saveEntries') return false;
    const last = (given as readonly Fields[]).at(-1);
    return last?.index === index && last?.term === term;
  };
}

/**
 * Matches the effect that sent this message. It ignores the payload, which sender and receiver may trace
 * differently.
 */
function sends(to: string, message: TracedMessage): (effect: TracedEffect) => boolean {
  const key = keyOf(message);
  return ([type, receiver, sent]) =>
    sendEffects.has(type) && receiver === to && keyOf(sent as TracedMessage) === key;
}
