/** Runs generated code step by step, and records the same data as the reference run. */

import type { Branch } from '../../../generated/branch.ts';
import { type EffectCall, recordEffectCalls } from '../../../tools/lib/chart/effect-call.ts';
import type { SpecFixture } from './spec-fixture.ts';

type LiveState = { role: string };
type AnyEvent = { readonly type: string; readonly timer?: string };

interface GeneratedCode {
  start(state: object, effects: object): LiveState;
  step(state: LiveState, event: AnyEvent, effects: object): void;
}

/** The generated modules of one machine. */
export async function loadGenerated(fixture: SpecFixture, folder: string) {
  const { branches } = await fixture.load(`generated/${folder}/branches.ts`);
  const code = await fixture.load(`generated/${folder}/step.ts`);
  return { branches: branches as readonly Branch[], code: code as unknown as GeneratedCode };
}

/** 'startTimer closing' */
export const orderText = ({ type, given }: EffectCall) => [type, ...given].join(' ');

export class GeneratedRun {
  readonly #code: GeneratedCode;
  readonly #live: LiveState;
  readonly #log: string[] = [];
  readonly #effects = recordEffectCalls<object>((order) => this.#log.push(orderText(order)));

  constructor(code: GeneratedCode, state: object) {
    this.#code = code;
    this.#live = code.start(state, this.#effects);
  }

  /** Without the role. */
  get state(): object {
    const { role: _, ...state } = this.#live;
    return state;
  }

  get role(): string {
    return this.#live.role;
  }

  take(): readonly string[] {
    return this.#log.splice(0);
  }

  send(event: AnyEvent): void {
    this.#code.step(this.#live, event, this.#effects);
  }
}
