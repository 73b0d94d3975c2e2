/** The typed machine of `--connect`. It records how often each command was applied. */

import { defineMachine, map } from '../../../../runtime/shared/machines/define-machine.ts';

export interface LedgerEntry {
  /** How often the command was applied. */
  readonly count: number;
  /** The result of its latest application. */
  readonly position: number;
}

export const ledger = defineMachine({
  name: 'ledger',
  state: { entries: map<LedgerEntry>(), totals: map<number>() },
  commands: {
    /** Returns the number of commands so far. */
    append({ entries, totals }, id: string) {
      const position = (totals.get('commands') ?? 0) + 1;
      totals.set('commands', position);
      entries.set(id, { count: (entries.get(id)?.count ?? 0) + 1, position });
      return position;
    },
  },
  queries: {},
});
