/**
 * A group that a restored host creates may have existed before the restore, although the backup lacks it. Its
 * fencing tokens must not begin again, so it gets an offset before its first write.
 */

import { encodeCommand } from '../raft/sessions/envelope.ts';
import { ifAbsent, onlyKey, put, range } from '../store/build-requests.ts';
import { encodeRequest } from '../store/request-encoding.ts';
import type { RangeResult } from '../store/results.ts';
import type { Abort } from './abort.ts';
import type { SharedStore } from './shared-store.ts';
import { bytesOfText, TOKEN_OFFSET_KEY, textOfBytes } from './store-keys.ts';
import { forStore } from './store-prefix.ts';
import { encodeTokenFloor } from './token-floor.ts';

/** The revision of a store that was never written to. */
const FIRST_REVISION = 1;

type Propose = (command: Uint8Array, abort?: Abort) => Promise<Uint8Array>;

export interface TokenOffsetDependencies {
  /** Higher than every token before the restore. Null if the host's cluster was not restored. */
  readonly floor: () => number | null;
  readonly read: SharedStore['read'];
  /** Does not wait for the offset. */
  readonly propose: Propose;
}

export class TokenOffset {
  /** What the tokens of leader jobs add to their log index. It is valid once `settle` has ended. */
  value = 0;
  readonly #dependencies: TokenOffsetDependencies;
  #settling: Promise<void> | undefined;
  #isSettled = false;

  constructor(dependencies: TokenOffsetDependencies) {
    this.#dependencies = dependencies;
  }

  /** Makes each write wait for the offset. */
  before(propose: Propose): Propose {
    return (command, abort) => this.settle()?.then(() => propose(command, abort)) ?? propose(command, abort);
  }

  /** Returns undefined if there is nothing to wait for. Rejects like `read`. */
  settle(): Promise<void> | undefined {
    const floor = this.#isSettled ? null : this.#dependencies.floor();
    if (floor === null) return undefined;
    this.#settling ??= this.#establish(floor).finally(() => {
      this.#settling = undefined;
    });
    return this.#settling;
  }

  async #establish(floor: number): Promise<void> {
    const key = onlyKey(TOKEN_OFFSET_KEY);
    const read = async () => (await this.#dependencies.read(range(key))) as RangeResult;
    const propose = (payload: Uint8Array) =>
      this.#dependencies.propose(forStore(encodeCommand({ kind: 'plain', payload })));
    let stored = await read();
    // A group that has issued tokens without an offset keeps none: they would fall after a rollback.
    if (stored.revision === FIRST_REVISION) {
      await propose(encodeRequest(ifAbsent(key, put(TOKEN_OFFSET_KEY, bytesOfText(String(floor))))));
      stored = await read();
    }
    const [pair] = stored.kvs;
    const offset = pair === undefined ? 0 : Number(textOfBytes(pair.value));
    // The host that has stored the offset may have failed before this step.
    if (stored.revision < offset) await propose(encodeTokenFloor(offset));
    this.value = offset;
    this.#isSettled = true;
  }
}
