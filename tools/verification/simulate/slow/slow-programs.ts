/** The program of nodes with `--slow`: a typed machine that never changes, and the default options. */

import { defineMachine, map } from '../../../../runtime/member/machines/define-machine.ts';
import { Programs } from '../deploys/programs.ts';

export const notes = defineMachine({
  name: 'notes',
  state: { times: map<number>() },
  commands: { touch: ({ times }, key: string, { nowMs }) => void times.set(key, nowMs) },
  queries: { timeOf: ({ times }, key: string) => times.get(key) ?? null },
});

export class SlowPrograms extends Programs {
  override deploy = () => ({ machines: [notes as never] });
  /** The store keeps its whole history, so that snapshots are large. */
  override watch(): void {}
}
