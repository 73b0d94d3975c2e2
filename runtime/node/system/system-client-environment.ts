/** The clocks, the randomness and the sockets of the real machine. */

import { randomBytes, randomUUID } from 'node:crypto';
import { connect, createServer } from 'node:net';
import type { ClientEnvironment } from './environment.ts';
import { backgroundClock, systemClock } from './system-clock.ts';

export const systemClientEnvironment: ClientEnvironment = {
  clock: systemClock,
  backgroundClock,
  random: () => Math.random(),
  randomBytes,
  randomUUID,
  network: {
    connect: (target) => connect(target),
    createServer: (onSocket) => createServer({ noDelay: true }, onSocket),
  },
};
