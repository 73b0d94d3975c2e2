/** The switchboard and its lines, for the lockstep test: every event in every state within a few steps. */

import type { AnyStateMachine, EventObject } from 'xstate';
import type { Branch } from '../../../generated/branch.ts';
import { BranchTable } from '../../../tools/lib/chart/branch-table.ts';
import { Lockstep, type Subject } from '../../../tools/paths/lockstep.ts';
import type { Bounds, Model } from '../../../tools/paths/state-graph.ts';
import type { SwitchboardState } from './machines/switchboard/spec/state.ts';
import type { SpecFixture } from './spec-fixture.ts';

type Live = Subject<SwitchboardState, EventObject, object>;

export interface LoadedSwitchboard {
  readonly model: Model<SwitchboardState, null>;
  readonly lockstep: Lockstep<SwitchboardState, EventObject, object, null>;
}

/** Uses the generated code and the machines of the fixture. */
export async function loadSwitchboard(fixture: SpecFixture): Promise<LoadedSwitchboard> {
  const from = (path: string) => fixture.load(path);
  const rowsOf = async (folder: string) =>
    (await from(`generated/${folder}/branches.ts`)).branches as readonly Branch[];
  const machineOf = async (name: string) =>
    (await from(`spec/machines/${name}.machine.ts`))[`${name}Machine`] as AnyStateMachine;
  const { newSwitchboardState, copySwitchboardState } = await from('spec/state.ts');
  const code = (await from('generated/switchboard/step.ts')) as unknown as Live;
  const lines = new BranchTable(await machineOf('line'), await rowsOf('line'));
  const machine = await machineOf('switchboard');
  const kind = {
    boot: newSwitchboardState as () => SwitchboardState,
    copy: copySwitchboardState as (state: SwitchboardState) => SwitchboardState,
  };
  return {
    model: {
      machine,
      table: new BranchTable(machine, await rowsOf('switchboard'), new Map([['line', lines]])),
      images: [null],
      eventsIn,
      keyOf: (role, { lines: held, log }) => JSON.stringify([role, [...held.values()], log.length]),
    },
    lockstep: new Lockstep(kind, code),
  };
}

/** 'c' is added later; 'd' is never added. */
function eventsIn(): readonly EventObject[] {
  const ids = ['a', 'b', 'c', 'd'];
  const words = ['', 'hello', 'bye', 'twice'];
  return [
    { type: 'ShiftBegun' },
    { type: 'ShiftEnded' },
    { type: 'RoundCall' },
    ...['a', 'c'].map((id) => ({ type: 'LineAdded', id })),
    ...ids.map((id) => ({ type: 'LineCut', id })),
    ...ids.flatMap((id) => words.map((word) => ({ type: 'SignalCame', id, word }))),
    ...ids.flatMap((id) => ['ring', 'patience'].map((timer) => ({ type: 'LineTimeout', id, timer }))),
  ];
}

const most = { log: 4, rings: 5, words: 3 };

export const bounds: Bounds<SwitchboardState> = {
  isBeyond: ({ lines, log }) =>
    log.length > most.log ||
    [...lines.values()].some(({ rings, words }) => rings > most.rings || words.length > most.words),
  statesIn: () => 400,
};
