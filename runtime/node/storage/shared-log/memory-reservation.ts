/** Reserves the memory that a restore is about to fill, and frees it as the restore proceeds. */

/** Allocators map a buffer of this size without touching it, so it takes no physical memory. */
const PIECE_BYTES = 32 * 1024 * 1024;
/** A shard with default settings fits. A larger snapshot may belong to a machine that keeps little of it. */
const MAX_BYTES = 128 * 1024 * 1024;

/** Node.js 20 lacks `transfer`, and frees a piece with its next full collection. */
type Piece = ArrayBuffer & { transfer?(bytes: number): unknown };

/** For all reservations of the process, because V8 counts its buffers together. Never read or written. */
const pieces: Piece[] = [];
let reservedBytes = 0;

/**
 * V8 starts a full garbage collection whenever the buffers have grown by 64 MiB, so the restart of a large
 * table would mark its keys again and again. With reservations, they grow while the heap is still small.
 */
export class MemoryReservation {
  #bytes: number;

  constructor(bytes: number) {
    this.#bytes = Math.min(bytes, MAX_BYTES);
    reservedBytes += this.#bytes;
    while ((pieces.length + 1) * PIECE_BYTES <= reservedBytes) pieces.push(new ArrayBuffer(PIECE_BYTES));
  }

  /** By default, all that is left. */
  free(bytes = this.#bytes): void {
    const freedBytes = Math.min(bytes, this.#bytes);
    this.#bytes -= freedBytes;
    reservedBytes -= freedBytes;
    while (pieces.length * PIECE_BYTES > reservedBytes) pieces.pop()?.transfer?.(0);
  }
}
