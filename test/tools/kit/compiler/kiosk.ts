/** A chart as text, because the files of this repository may not have enums. */

export const kiosk = `import { assign, createMachine, emit, fromCallback } from 'xstate';

enum Step {
  Choosing = 'choosing',
  Paying = 'paying',
}

export enum Button {
  Coin = 'coin.inserted',
  Back = 'back',
}

const PATIENCE_MS = 5_000;

/** Makes actions. */
const count = (paid: number) => assign({ paid });

const say = (text: string) => () => console.log(text);

export const kiosk = createMachine(
  {
    id: 'kiosk',
    types: {} as {
      context: { paid: number; change: number };
      events: { type: Button.Coin; value: number } | { type: Button.Back } | { type: "ticket's taken" };
      emitted: { type: 'ticket'; price: number };
    },
    context: { paid: 0, change: 0 },
    initial: Step.Choosing,
    states: {
      [Step.Choosing]: { on: { [Button.Coin]: { target: Step.Paying, actions: ['add coin', 'say thanks'] } } },
      [Step.Paying]: {
        invoke: { src: 'flash the lamp' },
        always: { guard: 'isEnough', target: "ticket's out" },
        after: { [PATIENCE_MS]: Step.Choosing },
        on: {
          [Button.Coin]: [{ guard: 'is enough?', actions: 'add-coin' }, { actions: 'add coin' }],
          [Button.Back]: { target: Step.Choosing, actions: ['forget coins', 'give back'] },
        },
      },
      "ticket's out": {
        entry: emit({ type: 'ticket', price: 3 }),
        on: { "ticket's taken": { target: Step.Choosing, actions: 'give back' }, [Button.Coin]: {} },
      },
    },
    on: { [Button.Coin]: { actions: 'give back' } },
  },
  {
    actions: {
      'add coin': assign({
        paid: ({ context, event }) => context.paid + (event.type === Button.Coin ? event.value : 0),
      }),
      'add-coin': count(3),
      'forget coins': count(0),
      'give back': assign(({ context }) => ({ paid: 0, change: context.paid })),
      'say thanks': say('Thanks.'),
    },
    guards: { 'is enough?': () => false, isEnough: ({ context }) => context.paid >= 3 },
    actors: { 'flash the lamp': fromCallback(() => {}) },
  },
).provide({ guards: { 'is enough?': ({ context }) => context.paid === 2 } });
`;
