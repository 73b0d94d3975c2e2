/** Generated code with one fault, to show that each comparison can fail. */

import type { Server, StepEffects } from '../../../generated/server/role.ts';
import { type EffectCall, recordEffectCalls } from '../../../tools/chart/effect-call.ts';
import { generatedServer, type ServerSubject } from '../../../tools/paths/server/server-model.ts';

/** Takes each step correctly, and then changes its effects. */
export function breakStep(
  tamper: (orders: readonly EffectCall[], live: Server) => readonly EffectCall[],
): ServerSubject {
  return {
    start: generatedServer.start,
    step: (live, event, effects) => {
      const orders: EffectCall[] = [];
      generatedServer.step(
        live,
        event,
        recordEffectCalls<StepEffects>((order) => orders.push(order)),
      );
      for (const order of tamper(orders, live as Server)) execute(order, effects);
    },
  };
}

/** The same for the start of the machine. */
export function breakStart(tamper: (orders: readonly EffectCall[]) => readonly EffectCall[]): ServerSubject {
  return {
    start: (state, effects) => {
      const orders: EffectCall[] = [];
      const live = generatedServer.start(
        state,
        recordEffectCalls<StepEffects>((order) => orders.push(order)),
      );
      for (const order of tamper(orders)) execute(order, effects);
      return live;
    },
    step: generatedServer.step,
  };
}

function execute({ type, given }: EffectCall, effects: StepEffects): void {
  const methods = effects as unknown as Record<string, (...given: readonly unknown[]) => void>;
  methods[type]?.(...given);
}

export function withoutFirst(orders: readonly EffectCall[], type: string): readonly EffectCall[] {
  const position = orders.findIndex((order) => order.type === type);
  return position === -1 ? orders : orders.toSpliced(position, 1);
}

/** Swaps the first effect of one type with the first of another. */
export function exchanged(
  orders: readonly EffectCall[],
  type: string,
  otherType: string,
): readonly EffectCall[] {
  const one = orders.find((order) => order.type === type);
  const other = orders.find((order) => order.type === otherType);
  if (one === undefined || other === undefined) return orders;
  return orders.map((order) => (order === one ? other : order === other ? one : order));
}
