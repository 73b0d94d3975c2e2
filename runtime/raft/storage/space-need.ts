/** Describes how much space a server with a full disk needs. */

export interface SpaceNeed {
  readonly directory: string;
  /** The free space that the server needs to continue. */
  readonly neededBytes: number;
  /** Null if it is unknown. */
  readonly freeBytes: number | null;
}

const MEBIBYTE = 1024 * 1024;

/** Returns a sentence without its full stop. */
export function describeNeed({ directory, neededBytes, freeBytes }: SpaceNeed): string {
  const needed = `${directory} needs ${Math.ceil(neededBytes / MEBIBYTE)} MiB of free space`;
  return freeBytes === null
    ? needed
    : `${needed}, and ${(Math.floor((freeBytes / MEBIBYTE) * 10) / 10).toFixed(1)} MiB are free`;
}
