/** The errors of a table's entries. A client exports them, and loads the rest of tables only on demand. */

import { OutOfSpaceError, RaftError } from '../base/errors.ts';

/** The keys are not guaranteed to be in one shard, so they cannot be changed atomically. Nothing changed. */
export class DifferentPartsError extends RaftError {
  override readonly name = 'DifferentPartsError';
  override readonly outcome = 'refused';
}

/** The table was dropped. A new table of the same name needs a new call of `openTable`. */
export class TableDroppedError extends RaftError {
  override readonly name = 'TableDroppedError';
  override readonly outcome = 'refused';

  constructor(table: string) {
    super(`The table "${table}" was dropped. Call openTable to create it again, or to use its successor.`);
  }
}

/** A host that stores the shard has reached its quota. Nothing was changed. */
export class NoSpaceError extends OutOfSpaceError {
  override readonly name = 'NoSpaceError';
  override readonly outcome = 'refused';

  constructor(host: string) {
    super(
      `Cannot write to the table: the host ${host} stores the key's shard and has reached its quota. Delete ` +
        'keys, add a host, or give the host more memory and a larger quotaBytes. If tablesStatus shows ' +
        'a lower quota than you have set, the keys have filled the heap: raise --max-old-space-size.',
    );
  }
}
