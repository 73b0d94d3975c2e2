/** A switchboard that has lines during a shift. */

import { setup } from 'xstate';
import type { SwitchboardEvent } from '../events.ts';
import * as switching from '../rules/switching.ts';
import { newSwitchboardState, type SwitchboardState } from '../state.ts';
import { ChildChart, type ChildEffect } from './child-chart.ts';
import { liftActions, liftGuards } from './lift.ts';
import { lineMachine } from './line.machine.ts';

const { lineIsKnown, lineIsDead } = switching;
const { openLines, closeLines, addLine, cutLine, passOn, callAll, expireLine, closeDeadLine } = switching;

export const lines = new ChildChart(lineMachine);

const switchboard = setup({
  types: {
    context: {} as SwitchboardState,
    events: {} as SwitchboardEvent,
    emitted: {} as ChildEffect,
  },
  guards: liftGuards({ lineIsKnown, lineIsDead }),
  actions: liftActions(
    { openLines, closeLines, addLine, cutLine, passOn, callAll, expireLine, closeDeadLine },
    [lines],
  ),
  delays: { shift: 8 },
});

const ignore = (description: string) => ({ description });

export const switchboardMachine = switchboard.createMachine({
  id: 'switchboard',
  context: newSwitchboardState,
  initial: 'deserted',
  states: {
    deserted: { on: { ShiftBegun: { target: 'staffed' } } },
    staffed: {
      entry: 'openLines',
      exit: 'closeLines',
      after: { shift: { target: 'staffed', reenter: true } },
      /** One after the other. */
      always: { guard: 'lineIsDead', actions: 'closeDeadLine' },
      on: {
        ShiftEnded: { target: 'deserted' },
        LineAdded: [{ guard: 'lineIsKnown', description: 'It is there.' }, { actions: 'addLine' }],
        LineCut: [{ guard: 'lineIsKnown', actions: 'cutLine' }, ignore('It is cut already.')],
        SignalCame: [{ guard: 'lineIsKnown', actions: 'passOn' }, ignore('Nothing is connected there.')],
        RoundCall: { actions: 'callAll' },
        LineTimeout: { actions: 'expireLine' },
      },
    },
  },
  on: {
    ShiftBegun: ignore('A shift is in progress.'),
    ShiftEnded: ignore('There is no shift.'),
    LineAdded: ignore('Lines are added only during a shift.'),
    LineCut: ignore('Nothing is plugged in.'),
    SignalCame: ignore('There is no shift.'),
    RoundCall: ignore('There is no shift.'),
    LineTimeout: ignore('It was left when the shift ended.'),
  },
});
