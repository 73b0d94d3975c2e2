/** Memory for encoded commands. */

/** Chunks are small, because a single command in the log keeps its whole chunk from being collected. */
const CHUNK_BYTES = 8192;
/** A longer command would waste a large part of a chunk. */
export const MAX_SHARED_BYTES = 1024;

/** Successive commands share a buffer, which is much cheaper than a buffer for each. */
export class SharedBuffer {
  #chunk = new ArrayBuffer(0);
  #used = 0;

  /** Returns zeroed bytes that the caller owns. The underlying buffer may be shared. */
  allocate(bytes: number): Uint8Array {
    if (bytes > MAX_SHARED_BYTES) return new Uint8Array(bytes);
    if (this.#used + bytes > this.#chunk.byteLength) {
      this.#chunk = new ArrayBuffer(CHUNK_BYTES);
      this.#used = 0;
    }
    this.#used += bytes;
    return new Uint8Array(this.#chunk, this.#used - bytes, bytes);
  }
}
