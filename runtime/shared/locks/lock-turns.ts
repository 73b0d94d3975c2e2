import type { ByteString } from '../../store/byte-string.ts';

/**
 * Tells lock requests when their turn has come. A member reads the queues in its replica of the store; a
 * client asks a member.
 */
export interface LockTurns {
  /**
   * Calls `onTurn` once, possibly synchronously, when the request with this key is in its queue and no older
   * request conflicts with it. The key need not exist yet. The call may come late, even after the request has
   * expired, but never early. Calls `onError` instead if the turn will never be reported.
   *
   * Returns a function that cancels the wait. The caller always calls it in the end.
   */
  waitForTurn(key: ByteString, onTurn: () => void, onError: (error: unknown) => void): () => void;
}
