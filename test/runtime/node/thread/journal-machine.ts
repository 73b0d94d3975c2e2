/** A state machine for a worker thread: the list of its commands. Some commands block or crash the thread. */

import { existsSync } from 'node:fs';
import type { StateMachine } from '../../../../runtime/raft/state-machine.ts';

const POLL_MS = 5;
const cell = new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT));
const textOf = (bytes: Uint8Array) => new TextDecoder().decode(bytes);
const bytesOf = (text: string) => new TextEncoder().encode(text);

let commands: string[] = [];

const faults: Readonly<Record<string, (detail: string) => void>> = {
  /** Blocks the thread until the file exists. */
  'wait for': (path) => {
    while (!existsSync(path)) Atomics.wait(cell, 0, 0, POLL_MS);
  },
  refuse: (text) => {
    throw new TypeError(text);
  },
  'fail later': (text) => {
    setImmediate(() => {
      throw new RangeError(text);
    });
  },
  exit: () => process.exit(),
};

const machine: StateMachine = {
  apply(command) {
    const [name = '', detail = ''] = textOf(command).split(': ');
    faults[name]?.(detail);
    commands.push(textOf(command));
    return bytesOf(String(commands.length));
  },
  query: () => bytesOf(commands.join(' ')),
  snapshot() {
    const pieces = [bytesOf(commands.join(' '))];
    return { next: () => pieces.shift() ?? null, close() {} };
  },
  restore() {
    const pieces: Uint8Array[] = [];
    return {
      write: (piece) => void pieces.push(piece.slice()),
      finish() {
        commands = textOf(Buffer.concat(pieces)).split(' ');
      },
      abandon() {},
    };
  },
};

// biome-ignore lint/style/noDefaultExport: openNodeInThread reads the default export.
export default machine;
