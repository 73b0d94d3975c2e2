// Generated from spec/client.machine.ts by `npx raftchart generate`. Do not edit.

import type { Answer, Request } from '../spec/messages.ts';
import type { Chart, Effects } from './actor.ts';

export type ClientEvent = (Answer & { from: string }) | { type: 'Wanted' };
export type ClientEmitted = Request & { to: string };
export type ClientTimer = 'retry' | 'lease';

export interface Client {
  readonly value: 'idle' | 'waiting' | 'holding';
  readonly context: { token: number };
}

type On<Type extends ClientEvent['type']> = Extract<ClientEvent, { type: Type }>;
type ClientEffects = Effects<ClientEmitted>;
type Context = Client['context'];

const initialContext: Context = { token: 0 };

function enterWaiting(effects: ClientEffects): void {
  effects.emit({ type: 'Acquire', to: 'server' });
  effects.startTimer('retry');
}

function exitHolding(context: Context, effects: ClientEffects): void {
  effects.emit({ type: 'Release', to: 'server', token: context.token });
  effects.cancelTimer('lease');
}

function enterHolding(context: Context, effects: ClientEffects): void {
  effects.emit({ type: 'Write', to: 'server', token: context.token });
  effects.startTimer('lease');
}

function idleOnWanted({ context }: Client, effects: ClientEffects): Client {
  effects.took(4);
  enterWaiting(effects);
  return { value: 'waiting', context };
}

function waitingAfterRetry(client: Client, effects: ClientEffects): Client {
  effects.took(5);
  effects.cancelTimer('retry');
  enterWaiting(effects);
  return client;
}

function waitingOnGranted({ context }: Client, event: On<'Granted'>, effects: ClientEffects): Client {
  effects.took(6);
  effects.cancelTimer('retry');
  context = { ...context, token: event.token };
  enterHolding(context, effects);
  return { value: 'holding', context };
}

function holdingAfterLease({ context }: Client, effects: ClientEffects): Client {
  effects.took(7);
  exitHolding(context, effects);
  return { value: 'idle', context };
}

function holdingOnWritten({ context }: Client, effects: ClientEffects): Client {
  effects.took(8);
  exitHolding(context, effects);
  return { value: 'idle', context };
}

function holdingOnRefused({ context }: Client, effects: ClientEffects): Client {
  effects.took(9);
  exitHolding(context, effects);
  return { value: 'idle', context };
}

/** The reason is in the chart. */
function ignored(client: Client, transition: number, effects: ClientEffects): Client {
  effects.took(transition);
  return client;
}

export const client: Chart<Client, ClientEvent, ClientEmitted, undefined> = {
  delays: { retry: 2_000, lease: 10_000 },
  start: () => ({ value: 'idle', context: initialContext }),
  step(state, event, effects) {
    if (event === 'retry') return state.value === 'waiting' ? waitingAfterRetry(state, effects) : state;
    if (event === 'lease') return state.value === 'holding' ? holdingAfterLease(state, effects) : state;
    if (typeof event === 'string') return state;
    switch (event.type) {
      case 'Wanted':
        return state.value === 'idle' ? idleOnWanted(state, effects) : ignored(state, 0, effects);
      case 'Granted':
        return state.value === 'waiting'
          ? waitingOnGranted(state, event, effects)
          : ignored(state, 1, effects);
      case 'Written':
        return state.value === 'holding' ? holdingOnWritten(state, effects) : ignored(state, 2, effects);
      case 'Refused':
        return state.value === 'holding' ? holdingOnRefused(state, effects) : ignored(state, 3, effects);
      default:
        return state;
    }
  },
};
