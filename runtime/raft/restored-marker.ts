/**
 * A restored cluster has a marker among its initial voters. Servers with different lists reject each other,
 * which keeps it apart from the old cluster, and from servers that were restored from another file.
 */

/** `digest` is that of the file. */
export const restoredMarker = (digest: string, suffix = '') => `snapshot-${digest.slice(0, 32)}${suffix}`;

export const isRestoredMarker = (name: string) => /^snapshot-[0-9a-f]{32}/.test(name);

/** The members of a restored cluster are in its first snapshot. Servers that lack it must wait for it. */
export const votersBeforeLog = (initialVoters: readonly string[]): readonly string[] =>
  initialVoters.some(isRestoredMarker) ? [] : initialVoters;
