/**
 * Steps of a chart, as the snapshots that `@xstate/test` explores. ChartOracle runs the chart in XState,
 * which gives the expected behaviour of the generated code.
 */

import type { AnyMachineSnapshot, AnyStateMachine, EventObject } from 'xstate';
import type { ChildOf } from '../../spec/machines/child-chart.ts';
import { type ChartOracle, type ChartStep, roleOf } from '../lib/chart/chart-oracle.ts';
import type { EffectCall } from '../lib/chart/effect-call.ts';

/** The first event of every path. `image` is the machine's input: for a server, the contents of its disk. */
export interface Booted<Image> {
  readonly type: 'Booted';
  readonly image: Image;
}

/** The chart after a step. `status`, `output` and `error` are fields that XState requires. */
export interface Traced {
  readonly status: 'active';
  readonly output: undefined;
  readonly error: undefined;
  /** XState's snapshot: the active states and the context. Null before the machine starts. */
  readonly at: AnyMachineSnapshot | null;
  /** The active state as a path, such as 'follower.hearing'. '' before the start. */
  readonly role: string;
  /** The branches, effects and timers of this step, in order. */
  readonly trace: readonly EffectCall[];
}

export type WalkEvent<Image> = EventObject | Booted<Image>;

export const beforeBoot: Traced = tracedOf(null, '', []);

export function isBooted<Image>(event: WalkEvent<Image>): event is Booted<Image> {
  return event.type === 'Booted';
}

/** The active state of the machine or, if it is a child chart, that of each child. */
export function instancesIn(
  { at, role }: Traced,
  { root }: AnyStateMachine,
): readonly { readonly role: string; readonly id?: string }[] {
  const { childOf } = (root.meta ?? {}) as { readonly childOf?: ChildOf };
  if (at === null) return [];
  return childOf === undefined ? [{ role }] : [...at.context[childOf.all].values()];
}

/** Returns a new object. */
export function take<Image>(oracle: ChartOracle, before: Traced, event: WalkEvent<Image>): Traced {
  if (isBooted(event)) return traced(oracle.boot(event.image));
  return before.at === null ? { ...beforeBoot } : traced(oracle.step(before.at, event));
}

function traced({ snapshot, trace }: ChartStep): Traced {
  return tracedOf(snapshot, roleOf(snapshot), trace);
}

function tracedOf(at: AnyMachineSnapshot | null, role: string, trace: readonly EffectCall[]): Traced {
  const snapshot = {
    status: 'active',
    output: undefined,
    error: undefined,
    at,
    role,
    trace,
    toJSON,
  } as const;
  return snapshot;
}

/** `@xstate/test` builds its titles from JSON. Showing only the role keeps them readable. */
function toJSON(this: Traced): string {
  return this.role;
}
