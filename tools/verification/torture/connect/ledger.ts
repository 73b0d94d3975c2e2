/** The typed machine of `--connect`, in several programs. It records how often each command was applied. */

import { equal } from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import type { StateMap } from '../../../../runtime/calls/machines/machine-signatures.ts';
import { defineMachine, map } from '../../../../runtime/member/machines/define-machine.ts';

/** The result of a command. */
export interface Receipt {
  /** The number of commands so far. */
  readonly position: number;
  /** Random in most programs, so a command that ran again would not produce it again. */
  readonly value: string;
}

/** The result of a command's latest application. */
export interface LedgerEntry extends Receipt {
  /** How often the command was applied. */
  readonly count: number;
}

export type Ledger = ReturnType<typeof ledgerOf>;

const state = { entries: map<LedgerEntry>(), totals: map<number>(), queue: map<string>() };
type State = { entries: StateMap<LedgerEntry>; totals: StateMap<number>; queue: StateMap<string> };

/** Each lacks another command, and all but the first are nondeterministic. */
export const programs = [
  { lacks: 'stall', value: () => 'fixed' },
  { lacks: 'record', value: () => `${Math.random()}` },
  { lacks: 'append', value: () => `${Date.now()}` },
  { lacks: 'trim', value: () => randomUUID() },
  { lacks: null, value: () => (Math.random() < 0.3 ? throwCarelessly() : 'lucky') },
] as const;

/** A `trim` frees more bytes than it adds, so it succeeds in a full store and makes room for others. */
const QUEUED_BYTES = 300;
const TRIMMED_KEYS = 10;
const MAX_STALL_MS = 4000;

export function ledgerOf(program: number, onStall: (id: string) => void) {
  const { lacks, value } = programs[program] ?? programs[0];
  function append({ entries, totals, queue }: State, id: string): Receipt {
    const position = (totals.get('commands') ?? 0) + 1;
    totals.set('commands', position);
    queue.set(`${position}`.padStart(10, '0'), 'x'.repeat(QUEUED_BYTES));
    equal(queue.size, position - (totals.get('trimmed') ?? 0), 'The queue has the wrong size.');
    // This may throw, and the writes above must then be discarded.
    const receipt = { position, value: value() };
    entries.set(id, { ...receipt, count: (entries.get(id)?.count ?? 0) + 1 });
    return receipt;
  }
  function trim(maps: State, id: string): Receipt {
    for (const key of maps.queue.keys({ limit: TRIMMED_KEYS })) {
      equal(Number(key), (maps.totals.get('trimmed') ?? 0) + 1, 'A range of the queue has the wrong key.');
      maps.totals.set('trimmed', Number(key));
      maps.queue.delete(key);
    }
    return append(maps, id);
  }
  function stall(maps: State, id: string): Receipt {
    onStall(id);
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, MAX_STALL_MS * Math.random());
    return append(maps, id);
  }
  const commands = { append, record: append, trim, stall };
  if (lacks !== null) Reflect.deleteProperty(commands, lacks);
  return defineMachine({ name: 'ledger', state, commands });
}

function throwCarelessly(): never {
  throw new Error('This program is careless.');
}
