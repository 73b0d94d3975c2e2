/** The messages between the clients and the server. */

export type Request =
  | { type: 'Acquire' }
  | { type: 'Write'; token: number }
  | { type: 'Release'; token: number };

export type Answer =
  | { type: 'Granted'; token: number }
  | { type: 'Written'; token: number }
  | { type: 'Refused'; token: number };
