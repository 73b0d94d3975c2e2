/** Describes the behavior of a server to the generic explorer. */

import type { ServerCore } from '../../../runtime/raft/server-core.ts';
import type { Sending } from '../search/invented-messages.ts';
import { quick, slowDisk, slowMachine, stepsOf } from './action-steps.ts';
import { type Allowance, allowances, type Bounds } from './bounds.ts';
import type { Cluster } from './cluster.ts';
import { enabledEventsOf } from './enabled-events.ts';
import type { Behaviour, EnabledEvent, Pace, SlowerPace } from './engine/behaviour.ts';
import { canonicalForm } from './engine/canonical-form.ts';
import { unlimited } from './engine/spending.ts';
import type { TakenStep } from './history-variables.ts';
import type { LocalEvent, LocalState, LocalStep } from './local-state.ts';
import { localStep } from './local-step.ts';

const slowWrite = allowances.indexOf('slowWrites');
const slowApply = allowances.indexOf('slowApplies');

const onlyDisk: SlowerPace = { pace: slowDisk, spends: [slowWrite] };
const onlyMachine: SlowerPace = { pace: slowMachine, spends: [slowApply] };
const both: SlowerPace = { pace: slowDisk | slowMachine, spends: [slowWrite, slowApply] };

export class ServerBehaviour implements Behaviour<LocalState, Sending, LocalEvent, TakenStep> {
  readonly usualPace: Pace;
  readonly unstarted: readonly LocalState[];
  readonly start: LocalEvent = { type: 'Restarted' };
  readonly #cluster: Cluster;
  readonly #core: ServerCore;

  constructor(cluster: Cluster, core: ServerCore) {
    this.#cluster = cluster;
    this.#core = core;
    this.unstarted = cluster.unstarted();
    this.usualPace = usualPaceOf(cluster.bounds);
  }

  eventOf({ message }: Sending): LocalEvent {
    return message;
  }

  wouldChange(before: LocalState, localEvent: LocalEvent): boolean {
    const step = localStep(this.#core, before, localEvent);
    const hasEffect = step.sent.length > 0 || this.hasOtherEffect(step);
    return hasEffect || canonicalForm(step.after) !== canonicalForm(before);
  }

  stepsOf(before: LocalState, localEvent: LocalEvent, pace: Pace): readonly TakenStep[] {
    return stepsOf(this.#core, before, { localEvent, pace });
  }

  /** The variants of an action in which the disk, the state machine or both do not complete their work. */
  slowerPacesOf(steps: readonly TakenStep[]): readonly SlowerPace[] {
    const endsWrite = endsWith(steps, 'WriteEnded');
    const endsApply = endsWith(steps, 'EntriesApplied');
    if (endsWrite && endsApply) return [onlyDisk, onlyMachine, both];
    return [...(endsWrite ? [onlyDisk] : []), ...(endsApply ? [onlyMachine] : [])];
  }

  eventsIn(local: LocalState): readonly EnabledEvent<LocalEvent>[] {
    const { bounds, servers } = this.#cluster;
    return enabledEventsOf(local, bounds, servers).map(({ localEvent, spends, onlyIfSpent }) => ({
      event: localEvent,
      spends: spends === null ? null : indexOfAllowance(spends),
      onlyIfSpent,
    }));
  }

  hasOtherEffect({ applied, touchedTimers, broken }: LocalStep): boolean {
    return applied.length > 0 || touchedTimers || broken !== null;
  }

  isCrash({ type }: LocalEvent): boolean {
    return type === 'Crashed';
  }

  isBeyond({ server }: LocalState): boolean {
    return server.currentTerm > this.#cluster.bounds.term;
  }
}

const indexOfAllowance = (name: Allowance) => allowances.indexOf(name);

/** A component with an unlimited bound is always slow, and its delays are not counted. */
function usualPaceOf({ slowWrites, slowApplies }: Bounds): Pace {
  return (slowWrites === unlimited ? slowDisk : quick) | (slowApplies === unlimited ? slowMachine : quick);
}

/** True if a later step of the action has this event. */
const endsWith = (steps: readonly TakenStep[], type: LocalEvent['type']) =>
  steps.some(({ localEvent }, index) => index > 0 && localEvent.type === type);
