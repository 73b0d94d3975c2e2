/**
 * Translates the steps of a Raft server into messages of @statelyai/inspect, for Stately's inspector and
 * other consumers. A leader's child charts, one per follower, appear as child actors: 'n1/follower:n2'.
 */

import type { AnyStateMachine } from 'xstate';
import type { Branch } from '../../../generated/branch.ts';
import { branches as followerBranches } from '../../../generated/follower-progress/branches.ts';
import { branches } from '../../../generated/server/branches.ts';
import { followerProgressMachine } from '../../../spec/machines/follower-progress.machine.ts';
import { valueOfRole } from '../../../spec/machines/role-path.ts';
import { serverMachine } from '../../../spec/machines/server.machine.ts';
import { addressOf } from '../../lib/chart/child-and-timer-names.ts';
import type {
  ClusterNote,
  Inspection,
  KnownView,
  SnapshotInspection,
  TracedMoment,
  TracedStep,
} from './inspection.ts';

type Followers = NonNullable<KnownView['followers']>;
type MomentOfServer = Pick<TracedStep, 'server' | 'timeMs'>;
type StepEvent = { readonly type: string; readonly from?: unknown };

export class RaftMessages {
  readonly #definitions: ChartDefinitions = chartDefinitions();
  /** The server's last state for consumers. Null before its registration, and after it has stopped. */
  #running: { readonly server: string; readonly snapshot: object } | null = null;
  #followers: Followers = {};
  #count = 0;

  take(step: TracedMoment): readonly Inspection[] {
    if (step.type === '@raftchart.note') return this.#note(step);
    const { server, lines, view } = step;
    const line = lines.at(-1);
    const event = (line?.kind === 'step' ? line.event : { type: 'Gap' }) as StepEvent;
    const isStart = lines[0]?.kind === 'life' && line?.kind === 'step';
    const messages = isStart ? [...this.stop(step.timeMs)] : [];
    if (this.#running === null) messages.push(this.#register(step));
    const sourceId = typeof event.from === 'string' ? event.from : undefined;
    if (line?.kind === 'step')
      messages.push({ type: '@xstate.event', ...this.#stamp(step, server), sourceId, event });
    const snapshot = snapshotOf(step);
    this.#running = { server, snapshot };
    messages.push({ ...this.#snapshot(step, server, event, snapshot), raft: step });
    const followers = snapshot.status === 'active' ? (view.followers ?? {}) : {};
    return [...messages, ...this.#changeFollowers(step, followers, event, this.#ownEvents(step))];
  }

  /** Stops the server's actor, and its children before it, as XState does. */
  stop(timeMs: number): readonly Inspection[] {
    if (this.#running === null) return [];
    const { server, snapshot } = this.#running;
    this.#running = null;
    const [moment, event] = [{ server, timeMs }, { type: 'xstate.stop' }];
    const children = this.#changeFollowers(moment, {}, event, new Map());
    return [...children, this.#snapshot(moment, server, event, { ...snapshot, status: 'stopped' })];
  }

  /**
   * A note about dropped steps can arrive before the server's first state, but consumers must get the
   * registration of an actor before any message about it.
   */
  #note(message: ClusterNote): readonly Inspection[] {
    const { note, timeMs } = message;
    if (note.kind === 'down') return [...this.stop(timeMs), message];
    if (note.kind !== 'dropped' || note.server === null || this.#running !== null) return [message];
    return [this.#register({ server: note.server, timeMs }), message];
  }

  #register(moment: MomentOfServer): Inspection {
    const snapshot = { status: 'active' };
    this.#running = { server: moment.server, snapshot };
    return this.#registration(moment, moment.server, snapshot);
  }

  /** Messages for the child actors that have started, changed or stopped. `own` has their own events. */
  #changeFollowers(
    step: MomentOfServer,
    after: Followers,
    event: StepEvent,
    own: ReadonlyMap<string, StepEvent>,
  ): readonly Inspection[] {
    const before = this.#followers;
    this.#followers = after;
    return [...new Set([...Object.keys(before), ...Object.keys(after)])].flatMap((id) => {
      const [earlier, now] = [before[id], after[id]];
      if (JSON.stringify(earlier) === JSON.stringify(now)) return [];
      const sessionId = addressOf('follower', id, step.server);
      const context = now ?? earlier;
      const status = now === undefined ? 'stopped' : 'active';
      const snapshot = { status, value: valueOfRole(context?.role ?? ''), context };
      const message = this.#snapshot(step, sessionId, own.get(id) ?? event, snapshot);
      return earlier === undefined ? [this.#registration(step, sessionId, snapshot), message] : [message];
    });
  }

  /** The last event that each child handled in this step, looked up from the branch that it took. */
  #ownEvents({ lines }: TracedStep): ReadonlyMap<string, StepEvent> {
    const line = lines.at(-1);
    const events = new Map<string, StepEvent>();
    for (const [effect, child, id, number] of line?.kind === 'step' ? line.orders : []) {
      const type = this.#definitions.followerEvents[Number(number)];
      if (effect === 'took' && child === 'follower' && type !== undefined && type !== 'always')
        events.set(String(id), { type });
    }
    return events;
  }

  #registration(step: MomentOfServer, sessionId: string, snapshot: object): Inspection {
    const isServer = sessionId === step.server;
    return {
      type: '@xstate.actor',
      ...this.#stamp(step, sessionId),
      name: isServer ? 'server' : sessionId.slice(step.server.length + 1),
      parentId: isServer ? undefined : step.server,
      definition: this.#definitions[isServer ? 'server' : 'follower'],
      snapshot: snapshot as SnapshotInspection['snapshot'],
    };
  }

  #snapshot(step: MomentOfServer, sessionId: string, event: StepEvent, snapshot: object): SnapshotInspection {
    return {
      type: '@xstate.snapshot',
      ...this.#stamp(step, sessionId),
      event,
      snapshot: snapshot as SnapshotInspection['snapshot'],
    };
  }

  #stamp({ server, timeMs }: MomentOfServer, sessionId: string) {
    this.#count += 1;
    const id = `${server}.${timeMs}.${this.#count}`;
    // `@statelyai/inspect` calls this the version of its protocol.
    const version = { _version: '0.7.2' };
    return { sessionId, rootId: server, id, createdAt: String(timeMs), ...version, raft: null };
  }
}

function snapshotOf({ lines, view }: TracedStep) {
  const line = lines.at(-1);
  const shown = { value: valueOfRole(view.role), context: view };
  if (line?.kind === 'step' && line.threw !== undefined)
    return { ...shown, status: 'error', error: line.threw };
  return { ...shown, status: view.role === 'halted' ? 'done' : 'active' };
}

interface ChartDefinitions {
  readonly server: string;
  readonly follower: string;
  /** The event of each branch of a follower's chart. */
  readonly followerEvents: readonly string[];
}

/** Computed once, because they are the same for every server. */
export function chartDefinitions(): ChartDefinitions {
  definitions ??= {
    server: JSON.stringify(displayConfig(serverMachine, branches)),
    follower: JSON.stringify(displayConfig(followerProgressMachine, followerBranches)),
    followerEvents: followerBranches.map(({ on }) => on),
  };
  return definitions;
}

let definitions: ChartDefinitions | null = null;

type Config = Readonly<Record<string, unknown>>;

const displayConfig = ({ config }: AnyStateMachine, rows: readonly Branch[]) =>
  displayState(config as Config, '', rows);

/** Functions, such as guards, cannot be serialized, so their text is taken from the table of branches. */
function displayState(config: Config, path: string, rows: readonly Branch[]): Config {
  const { on, after, always, states, ...rest } = config;
  const listOf = (trigger: string, given: unknown) =>
    displayTransitions(
      given,
      rows.filter((row) => row.state === path && row.on === trigger),
    );
  const childOf = (name: string, state: unknown) =>
    displayState(state as Config, path === '' ? name : `${path}.${name}`, rows);
  return {
    ...rest,
    always: always && listOf('always', always),
    on: on && mapped(on, listOf),
    after: after && mapped(after, (delay, given) => listOf(`after ${delay}`, given)),
    states: states && mapped(states, childOf),
  };
}

function mapped(given: unknown, change: (name: string, value: unknown) => unknown): Config {
  return Object.fromEntries(
    Object.entries(given as Config).map(([name, value]) => [name, change(name, value)]),
  );
}

/** `rows` has one branch for each transition in `given`, in the same order. */
function displayTransitions(given: unknown, rows: readonly Branch[]): unknown {
  const alternatives = Array.isArray(given) ? given : [given];
  return alternatives.map((alternative: unknown, position) => {
    const row = rows[position];
    const transition: Config =
      typeof alternative === 'string' ? { target: alternative } : (alternative as Config);
    if (row === undefined) return transition;
    const { guard: _, ...rest } = transition;
    const description = [row.why, row.citation].filter((text) => text !== '').join(' ');
    return {
      ...rest,
      ...(row.guard === null ? {} : { guard: row.guard }),
      ...(description === '' ? {} : { description }),
    };
  });
}
