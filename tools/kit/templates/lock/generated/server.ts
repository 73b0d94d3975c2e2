// Generated from spec/server.machine.ts by `npx raftchart generate`. Do not edit.

import type { Answer, Request } from '../spec/messages.ts';
import type { Lock } from '../spec/server.machine.ts';
import type { Chart, Effects } from './actor.ts';

export type ServerEvent = Request & { from: string };
export type ServerEmitted = Answer & { to: string };
export type ServerTimer = 'lease';

export interface Server {
  readonly value: 'free' | 'lent';
  readonly context: Lock;
}

type On<Type extends ServerEvent['type']> = Extract<ServerEvent, { type: Type }>;
type ServerEffects = Effects<ServerEmitted>;

/** No newer holder has written. */
const tokenIsNewest = (context: Lock, token: number) => token >= context.written;

const isHolder = (context: Lock, client: string) => client === context.holder;

const tokenIsCurrent = (context: Lock, token: number) => token === context.token;

function exitLent(context: Lock, effects: ServerEffects): Lock {
  context = { ...context, holder: null };
  effects.cancelTimer('lease');
  return context;
}

function enterLent(context: Lock, effects: ServerEffects): void {
  effects.emit({ type: 'Granted', to: context.holder ?? '', token: context.token });
  effects.startTimer('lease');
}

function serverOnWrite(server: Server, event: On<'Write'>, effects: ServerEffects): Server {
  let { context } = server;
  if (tokenIsNewest(context, event.token)) {
    effects.took(0);
    context = { ...context, written: event.token };
    effects.emit({ type: 'Written', to: event.from, token: event.token });
    return { ...server, context };
  }
  effects.took(1);
  effects.emit({ type: 'Refused', to: event.from, token: event.token });
  return server;
}

function freeOnAcquire({ context }: Server, event: On<'Acquire'>, effects: ServerEffects): Server {
  effects.took(2);
  context = { ...context, holder: event.from, token: context.token + 1 };
  enterLent(context, effects);
  return { value: 'lent', context };
}

function lentAfterLease({ context }: Server, effects: ServerEffects): Server {
  effects.took(4);
  return { value: 'free', context: exitLent(context, effects) };
}

function lentOnAcquire(server: Server, event: On<'Acquire'>, effects: ServerEffects): Server {
  const { context } = server;
  if (isHolder(context, event.from)) {
    // The response was lost. The lease is not extended.
    effects.took(5);
    effects.emit({ type: 'Granted', to: event.from, token: context.token });
    return server;
  }
  // The client will retry.
  effects.took(6);
  return server;
}

function lentOnRelease(server: Server, event: On<'Release'>, effects: ServerEffects): Server {
  const { context } = server;
  if (tokenIsCurrent(context, event.token)) {
    effects.took(7);
    return { value: 'free', context: exitLent(context, effects) };
  }
  // A stale release from a former holder.
  effects.took(8);
  return server;
}

/** The reason is in the chart. */
function ignored(server: Server, transition: number, effects: ServerEffects): Server {
  effects.took(transition);
  return server;
}

export const server: Chart<Server, ServerEvent, ServerEmitted, Partial<Lock>> = {
  delays: { lease: 10_000 },
  start: (input) => ({ value: 'free', context: { holder: null, token: 0, written: 0, ...input } }),
  step(state, event, effects) {
    if (typeof event === 'string') return state.value === 'lent' ? lentAfterLease(state, effects) : state;
    switch (event.type) {
      case 'Write':
        return serverOnWrite(state, event, effects);
      case 'Acquire':
        return state.value === 'lent'
          ? lentOnAcquire(state, event, effects)
          : freeOnAcquire(state, event, effects);
      case 'Release':
        return state.value === 'lent' ? lentOnRelease(state, event, effects) : ignored(state, 3, effects);
      default:
        return state;
    }
  },
};
