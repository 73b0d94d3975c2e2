/** A module that a test imports as a whole. */

import { assign } from 'xstate';

export const admins = ['root'];

export const keep = assign({ kept: ({ event }) => (event.amount as number) % 97 });
