/** Validates consecutive versions of a key in a snapshot. */

/** A version in a snapshot, without its value. For a deletion, `createRevision` and `version` are 0. */
export interface Version {
  readonly modRevision: number;
  readonly createRevision: number;
  readonly version: number;
}

/** The predecessor of the first version. */
export const NO_VERSION: Version = { modRevision: 0, createRevision: 0, version: 0 };

export interface Bounds {
  readonly revision: number;
  readonly compactRevision: number;
}

/** Checks that `version` can follow `before`. If it cannot, returns a description of what was expected. */
export function checkVersion(version: Version, before: Version, bounds: Bounds): string | undefined {
  const { modRevision } = version;
  if (!isBetween(modRevision, 2, bounds.revision)) return `a revision from 2 to ${bounds.revision}`;
  if (before.modRevision === 0 && modRevision <= bounds.compactRevision) return checkFirst(version);
  const expected = checkRevision(modRevision, before, bounds);
  if (expected !== undefined) return expected;
  if (before.version === 0) return checkNumbers(version, modRevision, 1);
  if (modRevision === before.modRevision) return 'a later revision than the previous version';
  return checkNumbers(version, before.createRevision, before.version + 1);
}

/** Checks that a deletion can follow `before`. If it cannot, returns a description of what was expected. */
export function checkDeletion(modRevision: number, before: Version, bounds: Bounds): string | undefined {
  if (!isBetween(modRevision, 2, bounds.revision)) return `a revision from 2 to ${bounds.revision}`;
  if (before.version === 0) return 'a version, because there is nothing to delete';
  return checkRevision(modRevision, before, bounds);
}

/** Checks the version at the compacted revision. The key may have been put any number of times before it. */
function checkFirst({ modRevision, createRevision, version }: Version): string | undefined {
  if (!isBetween(createRevision, 2, modRevision)) return `a create revision from 2 to ${modRevision}`;
  if (createRevision === modRevision) return version === 1 ? undefined : 'version 1';
  const max = modRevision - createRevision + 1;
  return isBetween(version, 2, max) ? undefined : `a version from 2 to ${max}`;
}

/** The revision may equal that of `before`, because a transaction may both delete and put a key. */
function checkRevision(modRevision: number, before: Version, bounds: Bounds): string | undefined {
  const first = Math.max(before.modRevision, bounds.compactRevision + 1);
  return modRevision >= first ? undefined : `a revision of at least ${first}`;
}

function checkNumbers(actual: Version, createRevision: number, version: number): string | undefined {
  if (actual.createRevision !== createRevision) return `the create revision ${createRevision}`;
  return actual.version === version ? undefined : `version ${version}`;
}

function isBetween(value: number, min: number, max: number): boolean {
  return Number.isSafeInteger(value) && value >= min && value <= max;
}
