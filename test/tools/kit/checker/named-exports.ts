/** A module that a test imports as a whole. */

export const admins = ['root'];
