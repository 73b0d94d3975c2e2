/** Generated code with one fault, to show that each comparison can fail. */

import type { Server, StepEffects } from '../../../../generated/server/role.ts';
import { type EffectCall, recordEffectCalls } from '../../../../tools/lib/chart/effect-call.ts';
import { generatedServer, type ServerSubject } from '../../../../tools/paths/server/server-model.ts';

/** Takes each step correctly, and then changes its effects. */
export function breakStep(
  tamper: (effects: readonly EffectCall[], live: Server) => readonly EffectCall[],
): ServerSubject {
  return {
    start: generatedServer.start,
    step: (live, event, effects) => {
      const orders: EffectCall[] = [];
      generatedServer.step(
        live,
        event,
        recordEffectCalls<StepEffects>((effect) => orders.push(effect)),
      );
      for (const effect of tamper(orders, live as Server)) execute(effect, effects);
    },
  };
}

/** The same for the start of the machine. */
export function breakStart(tamper: (effects: readonly EffectCall[]) => readonly EffectCall[]): ServerSubject {
  return {
    start: (state, effects) => {
      const orders: EffectCall[] = [];
      const live = generatedServer.start(
        state,
        recordEffectCalls<StepEffects>((effect) => orders.push(effect)),
      );
      for (const effect of tamper(orders)) execute(effect, effects);
      return live;
    },
    step: generatedServer.step,
  };
}

function execute({ type, given }: EffectCall, effects: StepEffects): void {
  const methods = effects as unknown as Record<string, (...given: readonly unknown[]) => void>;
  methods[type]?.(...given);
}

export function withoutFirst(effects: readonly EffectCall[], type: string): readonly EffectCall[] {
  const position = effects.findIndex((effect) => effect.type === type);
  return position === -1 ? effects : effects.toSpliced(position, 1);
}

/** Swaps the first effect of one type with the first of another. */
export function exchanged(
  effects: readonly EffectCall[],
  type: string,
  otherType: string,
): readonly EffectCall[] {
  const one = effects.find((effect) => effect.type === type);
  const other = effects.find((effect) => effect.type === otherType);
  if (one === undefined || other === undefined) return effects;
  return effects.map((effect) => (effect === one ? other : effect === other ? one : effect));
}
