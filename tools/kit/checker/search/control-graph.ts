/**
 * The control states of a system: everything but the messages in flight and the deadlines of timers. The
 * properties depend only on them, so each transition between them is judged once.
 */

import type { InternedValues, Permutation } from '../../../verification/explore/engine/interned-values.ts';
import { unorderedForm } from '../exact-form.ts';
import type { System } from '../system.ts';
import type { Behaviour } from '../system-behaviour.ts';
import type { SystemViolation } from '../violation.ts';
import type { Symmetry } from './interchangeable-actors.ts';
import type { InFlight } from './links.ts';
import { type Step, Steps } from './numbered-steps.ts';
import { type Judgement, Properties, undecided } from './properties.ts';

interface ControlData {
  /** The local state of each actor. */
  readonly locals: readonly number[];
  /** For each `agree` property, the number of its value. */
  readonly agreed: readonly number[];
  /** The faults so far. Duplicates are not counted if they are unlimited. */
  readonly crashes: number;
  readonly duplicates: number;
  /**
   * On reliable links, a bit for each actor whose last step was a crash. It may still be down, and miss
   * messages.
   */
  readonly recovering: number;
}

/** Interned: equal control states are the same object. */
export interface Control extends ControlData {
  readonly number: number;
  /** The transitions that a search has taken from here. */
  readonly transitions: Map<number, Transition>;
  orbit: Orbit | null;
}

/** Identifies the control states that differ only in the names of actors. */
export interface Orbit {
  readonly key: string;
  /** The permutations that turn the control state into the representative of the orbit. */
  readonly permutations: readonly number[];
}

/** A choice of the scheduler. 'duplicate' delivers a message and leaves it in flight. */
export interface Move {
  readonly kind: 'step' | 'duplicate' | 'loss';
  readonly input: number;
  /** The resulting step, if it is known. A loss has none. */
  readonly step?: Step;
  /** For a crash that loses messages of the actor, the messages that stay in flight. */
  readonly survivors?: InFlight;
}

/** A violation in the run whose actors are renamed by the permutation. */
export interface Finding {
  readonly violation: SystemViolation;
  readonly permutation: number;
}

export interface Outcome {
  /** Null if a property is violated, or `until` holds. */
  readonly target: Control | null;
  readonly finding: Finding | null;
}

/** What the states within a step have shown. */
type Passage = Pick<Outcome, 'finding'> & Pick<ControlData, 'agreed'>;

export interface Transition extends Move, Outcome {
  readonly step: Step;
}

export class ControlGraph {
  readonly given: System;
  readonly symmetry: Symmetry;
  readonly steps: Steps;
  readonly properties: Properties;
  readonly starts: readonly Step[];
  readonly initial: Outcome;
  /** True if `until` has cut off a run. */
  hasEnded = false;
  readonly #controls = new Map<string, Control>();
  readonly #values: InternedValues<unknown>;

  constructor(given: System, behaviour: Behaviour, symmetry: Symmetry) {
    const steps = new Steps(behaviour, symmetry);
    const of = (local: number) => behaviour.snapshotOf(steps.locals.valueOf(local));
    this.given = given;
    this.symmetry = symmetry;
    this.steps = steps;
    this.#values = symmetry.table(unorderedForm);
    const snapshots = { actors: symmetry.actors, missingFields: behaviour.missingFields, of };
    this.properties = new Properties(given, snapshots, this.#values);
    this.starts = steps.starts();
    const locals = this.starts.map(({ after }) => after);
    const first = { locals, agreed: [], crashes: 0, duplicates: 0, recovering: 0 };
    let past: Passage = { agreed: [], finding: null };
    for (const start of this.starts)
      if (past.finding === null)
        past = this.#judgePassed({ ...first, ...past }, start, start.passed[0] ?? start.after);
    const { agreed, finding } = past;
    this.initial = finding ? { target: null, finding } : this.#judge(locals, { ...first, agreed });
  }

  get size(): number {
    return this.#controls.size;
  }

  get controls(): readonly Control[] {
    return [...this.#controls.values()];
  }

  /** The inputs that may occur, other than messages. */
  enabledIn(control: Control): readonly number[] {
    const mayCrash = this.mayCrash(control);
    const inputs: number[] = [];
    for (const local of control.locals)
      for (const input of this.steps.enabledIn(local))
        if (mayCrash || !this.#isCrash(input)) inputs.push(input);
    return inputs;
  }

  mayCrash({ crashes }: Control): boolean {
    return crashes < (this.given.crashes ?? 0);
  }

  mayDuplicate({ duplicates }: Control): boolean {
    return duplicates < (this.given.network?.duplicates ?? 0);
  }

  transition(source: Control, input: number, kind: 'step' | 'duplicate' = 'step'): Transition {
    const key = 2 * input + (kind === 'step' ? 0 : 1);
    const known = source.transitions.get(key);
    if (known !== undefined) return known;
    const step = this.steps.of(source.locals[this.steps.actorOf(input)] as number, input);
    const { target, finding } = this.#outcomeOf(source, step, kind);
    const transition = { kind, input, step, target, finding };
    source.transitions.set(key, transition);
    return transition;
  }

  renamed(control: Control, permutation: number): Control {
    return permutation === 0 ? control : this.#intern(this.#renamedData(control, permutation));
  }

  orbitOf(control: Control): Orbit {
    if (control.orbit !== null) return control.orbit;
    const keys = this.symmetry.permutations.map((_, index) => keyOf(this.#renamedData(control, index)));
    const key = keys.reduce((least, other) => (other < least ? other : least));
    control.orbit = { key, permutations: [...keys.keys()].filter((index) => keys[index] === key) };
    return control.orbit;
  }

  #outcomeOf(source: Control, step: Step, kind: Move['kind']): Outcome {
    const { actor, input, after, isIgnored, result } = step;
    // No property can tell an ignored message from one that is still in flight.
    if (isIgnored) return { target: source, finding: null };
    if (result.error !== null) {
      const title = `${result.before.actor} fails: ${result.error}`;
      const violation = { kind: 'failure', title, values: [], ending: null } as const;
      return { target: null, finding: { violation, permutation: 0 } };
    }
    const { agreed, finding } = this.#judgePassed(source, step, step.before);
    if (finding !== null) return { target: null, finding };
    const { loss, duplicates } = this.given.network ?? {};
    const isRecovering = loss === 0 && result.event.kind === 'crash';
    const isCounted = kind === 'duplicate' && duplicates !== Number.POSITIVE_INFINITY;
    return this.#judge(source.locals, {
      locals: source.locals.map((local, index) => (index === actor ? after : local)),
      agreed,
      crashes: source.crashes + (this.#isCrash(input) ? 1 : 0),
      duplicates: source.duplicates + (isCounted ? 1 : 0),
      recovering: isRecovering ? source.recovering | (1 << actor) : source.recovering & ~(1 << actor),
    });
  }

  /** Finds a violation in the states that the actor passes in the step. No other actor can act in them. */
  #judgePassed({ locals, agreed }: ControlData, { actor, passed, after }: Step, first: number): Passage {
    if (passed.length === 0) return { agreed, finding: null };
    const states = [first, ...passed, after].map((state) =>
      locals.map((local, index) => (index === actor ? state : local)),
    );
    for (const [index, now] of states.slice(1).entries()) {
      const { judgements, finding } = this.#judgementsOf(states[index] as number[], now, agreed, true);
      agreed = judgements[0]?.agreed ?? agreed;
      if (finding === null) continue;
      const violation = { ...finding.violation, isMidStep: index < passed.length };
      return { agreed, finding: { ...finding, violation } };
    }
    return { agreed, finding: null };
  }

  /**
   * The search takes only one of the runs that differ in names, so a step is judged under every permutation.
   * That includes a condition that reads only a server, whose context may name a client.
   */
  #judgementsOf(
    before: readonly number[],
    after: readonly number[],
    agreed: readonly number[],
    isMidStep = false,
  ) {
    const judgements: Judgement[] = [];
    for (const permutation of this.symmetry.permutations.keys()) {
      const slots = this.#renamedLocals(after, permutation).concat(this.#renamedLocals(before, permutation));
      const judgement = this.properties.judge(slots, this.#renamedValues(agreed, permutation), isMidStep);
      const { violation } = judgement;
      if (violation !== null) return { judgements, finding: { violation, permutation } };
      judgements.push(judgement);
    }
    const own = judgements[0] as Judgement;
    // `agree` and `until` decide how the search goes on, so they must not depend on names.
    this.symmetry.require((permutation) => {
      const other = judgements[permutation] as Judgement;
      const expected = this.#renamedValues(own.agreed, permutation);
      return other.isOver === own.isOver && expected.every((value, index) => value === other.agreed[index]);
    });
    return { judgements, finding: null };
  }

  #judge(before: readonly number[], after: ControlData): Outcome {
    const { judgements, finding } = this.#judgementsOf(before, after.locals, after.agreed);
    if (finding !== null) return { target: null, finding };
    const { agreed, isOver } = judgements[0] as Judgement;
    this.hasEnded ||= isOver;
    return { target: isOver ? null : this.#intern({ ...after, agreed }), finding: null };
  }

  #isCrash(input: number): boolean {
    const { kind } = this.steps.eventOf(input);
    return kind === 'crash' || kind === 'stop';
  }

  #intern(data: ControlData): Control {
    const key = keyOf(data);
    const known = this.#controls.get(key);
    if (known !== undefined) return known;
    const { locals, agreed, crashes, duplicates, recovering } = data;
    const number = this.#controls.size;
    const explored = { transitions: new Map(), orbit: null };
    const control = { locals, agreed, crashes, duplicates, recovering, number, ...explored };
    this.#controls.set(key, control);
    return control;
  }

  #renamedData(data: ControlData, permutation: number): ControlData {
    const { indexes } = this.symmetry.permutations[permutation] as Permutation;
    return {
      locals: this.#renamedLocals(data.locals, permutation),
      agreed: this.#renamedValues(data.agreed, permutation),
      crashes: data.crashes,
      duplicates: data.duplicates,
      recovering: indexes.reduce((bits, to, from) => bits | (((data.recovering >> from) & 1) << to), 0),
    };
  }

  #renamedLocals(locals: readonly number[], permutation: number): readonly number[] {
    const { indexes } = this.symmetry.permutations[permutation] as Permutation;
    const renamed = locals.slice();
    for (let actor = 0; actor < locals.length; actor += 1)
      renamed[indexes[actor] as number] = this.steps.locals.renamed(locals[actor] as number, permutation);
    return renamed;
  }

  #renamedValues(values: readonly number[], permutation: number): readonly number[] {
    return values.map((value) => (value === undecided ? value : this.#values.renamed(value, permutation)));
  }
}

const keyOf = ({ locals, agreed, crashes, duplicates, recovering }: ControlData) =>
  [locals, agreed, crashes, duplicates, recovering].join(' ');
