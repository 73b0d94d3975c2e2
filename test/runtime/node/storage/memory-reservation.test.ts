import { expect, it, onTestFinished, vi } from 'vitest';
import { MemoryReservation } from '../../../../runtime/node/storage/shared-log/memory-reservation.ts';

const MEBIBYTE = 2 ** 20;

it('reservations hold at most what their restores still need, and nothing afterwards', () => {
  let heldBytes = 0;
  class CountedBuffer {
    readonly #bytes: number;
    constructor(bytes: number) {
      this.#bytes = bytes;
      heldBytes += bytes;
    }
    transfer() {
      heldBytes -= this.#bytes;
    }
  }
  vi.stubGlobal('ArrayBuffer', CountedBuffer);
  onTestFinished(() => void vi.unstubAllGlobals());
  const held: number[] = [];

  const [small, huge] = [new MemoryReservation(40 * MEBIBYTE), new MemoryReservation(2 ** 40)];
  held.push(heldBytes);
  small.free(100 * MEBIBYTE);
  held.push(heldBytes);
  huge.free(50 * MEBIBYTE);
  held.push(heldBytes);
  huge.free();
  held.push(heldBytes);
  vi.unstubAllGlobals();

  expect(held.map((bytes) => bytes / MEBIBYTE)).toEqual([160, 128, 64, 0]);
});
