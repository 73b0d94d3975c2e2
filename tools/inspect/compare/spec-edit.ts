/** An edit of the specification, as the inspector's server sends it to a page. */

export interface SpecEdit {
  /** Counts the edits. Several messages may follow one edit, all with the same number. */
  readonly edit: number;
  /**
   * The module core/player-<number>.js plays the edit, and core/engine-<number>.js also explains it. If the
   * edit has mistakes, these are the previous modules.
   */
  readonly number: number;
  /** 'same': the specification is again as it was at the start. */
  readonly status: 'working' | 'ready' | 'refused' | 'same';
  /** What the server does with the edit now. */
  readonly text: string;
  /** Empty unless the status is 'refused'. */
  readonly mistakes: readonly Mistake[];
  /** The files that have changed since the start. */
  readonly files: readonly ChangedFile[];
}

/** A mistake in the specification. */
export interface Mistake {
  /** 'spec/rules/log.ts:12:5'; null: unknown. */
  readonly place: string | null;
  /** The text of that line; null: unknown. */
  readonly source: string | null;
  readonly problem: string;
  /** What to do next; null: unknown. */
  readonly fix: string | null;
}

export interface ChangedFile {
  /** 'spec/rules/log.ts' */
  readonly path: string;
  /** Null: the file is new. */
  readonly before: string | null;
  /** Null: the file was deleted. */
  readonly after: string | null;
}

/** The changed files. A baseline that has changed files itself decides what was there before. */
export function filesSince({ files }: SpecEdit, baseline: SpecEdit | null): readonly ChangedFile[] {
  if (baseline === null) return files;
  const known = new Map(baseline.files.map((file) => [file.path, file]));
  const now = files.map((file) => ({
    ...file,
    before: (known.get(file.path) ?? { after: file.before }).after,
  }));
  const undone = baseline.files
    .filter(({ path }) => !files.some((file) => file.path === path))
    .map(({ path, before, after }) => ({ path, before: after, after: before }));
  return [...now, ...undone].filter(({ before, after }) => before !== after);
}
