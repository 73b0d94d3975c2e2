/** A store of strings with get, put and append, as in MIT's 6.824 labs. Porcupine has the same model. */
import type { Model, Outcome } from '../model.ts';
import { UNKNOWN, type Unknown } from '../operation.ts';

export type AppendStoreInput =
  | { readonly op: 'get'; readonly key: string }
  | { readonly op: 'put' | 'append'; readonly key: string; readonly value: string };

/** Only a get has a `value`. For a key that was never set it is '', or null, which fits no other key. */
export interface AppendStoreOutput {
  readonly value?: string | null;
}

type AppendOutcome = Outcome<AppendStoreInput, AppendStoreOutput>;

export const appendStore: Model<string | null, AppendStoreInput, AppendStoreOutput> = {
  name: 'append-store',
  init: () => null,
  partition: ({ key }) => key,
  canonical: (state) => state,
  step(state: string | null, input: AppendStoreInput, output: AppendStoreOutput | Unknown) {
    const text = state ?? '';
    if (input.op === 'get')
      return { ok: output === UNKNOWN || output.value === state || output.value === text, state };
    return { ok: true, state: input.op === 'put' ? input.value : text + input.value };
  },
  nature: ({ op }) => (op === 'get' ? 'observes' : op === 'put' ? 'overwrites' : 'builds'),
  dependsOn,
  precludes: (state, { output }) => output !== UNKNOWN && !(output.value ?? '').startsWith(state ?? ''),
};

/** A get whose result lacks the written string does not depend on that write: a put must have replaced it. */
function dependsOn(effect: AppendOutcome, cause: AppendOutcome): boolean {
  if (effect.input.op !== 'get' || effect.output === UNKNOWN || cause.input.op === 'get') return false;
  return (effect.output.value ?? '').includes(cause.input.value);
}
