/** Runs an actor of a system with its children, one event at a time, without any side effect. */

import type { AnyStateMachine, EventObject } from 'xstate';
import { nodesOf } from '../../lib/chart/state-nodes.ts';
import type { ActorState, ActorStep } from './actor-state.ts';
import { ActorTree, sendAsMessage } from './actor-tree.ts';
import { callSite } from './caller.ts';
import { returnNewValues } from './plain-data.ts';
import { provideIt } from './provide-advice.ts';
import { sandboxed } from './sandbox.ts';
import { changeOfStub } from './stub-logic.ts';
import { SystemMistake } from './system-mistake.ts';

/** An event for the root, or for the child whose address is `$child`. */
export type TreeEvent = EventObject & {
  readonly $child?: string;
  /** In the outcome of a promise, an observable or a callback: its id, and one of the three results. */
  readonly actorId?: string;
  readonly output?: unknown;
  readonly error?: unknown;
  readonly value?: unknown;
  /** Marks the completion of an observable, which even a fair run need not have. */
  readonly $mayNotOccur?: true;
  /** Marks a failure that no `onError` handles, with the key by which `excluded` can rule it out. */
  readonly $unhandled?: string;
};

/** For each machine that is offered values of a guessed shape, how to declare them. */
const guesses = new WeakMap<AnyStateMachine, Map<string, string>>();

/** A TypeError of this machine may then be due to the guess, and is no longer a violation. */
export function noteGuess(machine: AnyStateMachine, key: string, fix: string): void {
  guesses.set(machine, (guesses.get(machine) ?? new Map()).set(key, fix));
}

export class ActorRunner {
  readonly name: string;
  readonly machine: AnyStateMachine;

  constructor(name: string, machine: AnyStateMachine) {
    this.name = name;
    this.machine = machine;
  }

  start(input: unknown): ActorStep {
    return this.#run('At its start', (tree) => tree.start(tree.fromData(input)));
  }

  /** An actor that has terminated ignores all events. */
  step(before: ActorState, event: TreeEvent): ActorStep {
    if (before.status !== 'active')
      return { after: before, emitted: [], started: [], taken: [], error: null };
    return this.#run(`On '${event.type}'`, (tree) => {
      const { $child, ...fields } = event;
      const received = tree.restore(before).fromData(fields);
      const isOutcome = /^xstate\.(done\.actor|error\.actor|snapshot)\./.test(event.type);
      if (isOutcome) tree.at($child ?? (event.actorId as string)).send(changeOfStub(changeFor(received)));
      else tree.at($child ?? '').send(received);
    });
  }

  /** Fires a timer. It is removed before its event is handled. */
  expire(before: ActorState, id: string): ActorStep {
    return this.#run(`On '${id}'`, (tree) => {
      const { target, event } = tree.restore(before).timers.expire(id);
      target?.send(tree.fromData(event));
    });
  }

  #run(when: string, run: (tree: ActorTree) => void): ActorStep {
    const tree = new ActorTree(this.machine);
    const subject = `${when}, '${this.name}'`;
    const captured = sandboxed(subject, () => {
      run(tree);
      return tree.capture(this.name);
    });
    for (const cause of tree.errors) this.#rejectUnmodelled(subject, cause);
    const { status, error } = tree.root.getSnapshot();
    const { taken, notRun, delivered, missingIds, missingDelays, toParent } = tree;
    const failure = status === 'error' ? messageOf(error) : null;
    const passed = tree.published.slice(0, -1).map((state) => ({ ...state, actor: this.name }));
    return {
      ...captured,
      passed,
      taken,
      notRun,
      delivered,
      missingIds,
      missingDelays,
      toParent,
      error: failure,
    };
  }

  /** Throws for an error that a real actor would not have, so that it is not reported as a violation. */
  #rejectUnmodelled(subject: string, cause: unknown): void {
    const reason = messageOf(cause);
    const reject = (problem: string, fix: string) => {
      throw new SystemMistake(`${subject} ${problem}${callSite(cause)}.`, fix, cause);
    };
    if (/read only property|object is not extensible|Cannot (delete|redefine) property/.test(reason))
      reject('changes its context or an event in place', returnNewValues);
    const [, global] = /([\w$]+) is not defined$/.exec(reason) ?? [];
    if (global !== undefined)
      reject(`reads \`${global}\`, which Node.js does not have`, 'Pass the value in `input` or in an event.');
    const [, guard] = /Guard '(.*)' is not implemented/.exec(reason) ?? [];
    if (guard !== undefined)
      reject(`uses the guard '${guard}', which has no code`, provideIt('guards', guard));
    const [, src] = /Actor logic '(.*)' not implemented/.exec(reason) ?? [];
    if (src !== undefined) reject(`starts the actor '${src}', which has no logic`, provideIt('actors', src));
    const [, receiver] = /Unable to send event to actor '(.*)' from machine/.exec(reason) ?? [];
    // An invoked child that is not running is a bug of the chart.
    const isInvoked = nodesOf(this.machine.root).some(({ invoke }) =>
      invoke.some(({ id }) => id === receiver),
    );
    if (receiver !== undefined && !isInvoked)
      reject(`sends to '${receiver}', which is not one of its children`, sendAsMessage);
    const fixes = [...(guesses.get(this.machine)?.values() ?? [])];
    if (
      fixes.length > 0 &&
      /Cannot read prop|is not a function|is not iterable|Cannot destructure/.test(reason)
    )
      reject(
        `fails, perhaps because of a value without a type: ${reason}`,
        fixes.slice(0, 5).join('\n       '),
      );
  }
}

function changeFor({ type, output, error, value }: TreeEvent): object {
  if (type.startsWith('xstate.done.')) return { status: 'done', output };
  return type.startsWith('xstate.error.') ? { status: 'error', error } : { context: value };
}

export const messageOf = (cause: unknown) => (cause instanceof Error ? cause.message : String(cause));
