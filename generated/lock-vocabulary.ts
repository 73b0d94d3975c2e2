// Generated from spec/ by tools/generate.
// Do not edit: change the source and run `npm run generate`.

export type * from '../spec/locks.ts';
export {
  lockEndMs,
  modesConflict,
  renewalIsStale,
  renewalsAreUnconfirmed,
  requestHasExpired,
  requestHasTurn,
} from '../spec/rules/locks.ts';
