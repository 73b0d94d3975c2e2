// Generated from the machines in spec/machines by tools/generate.
// Do not edit: change the source and run `npm run generate`.

/**
 * A hash of each machine with its children. The numbers of branches in a trace are valid only for charts
 * with the same hash.
 */
export const chartDigests = {
  admission: '0d901b73',
  lockRequest: '311a15d1',
  migration: '361978a7',
  server: '540e0512',
};
