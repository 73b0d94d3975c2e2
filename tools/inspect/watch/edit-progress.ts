/** The progress of the check of one edit, as the server sends it to the browser. */

export interface SpecEdit {
  /** Unique, also across restarts of the server. All messages about one edit have the same id. */
  readonly id: string;
  /**
   * 'generating', then 'verifying', then the first and the last verdict, as in `npm run verify -- --json`, or
   * 'failed' if the check itself failed. An error of the generator gives the verdict 'invalid'.
   */
  readonly status: string;
  /** The output that belongs to the status. */
  readonly output: string;
  /** The results of the path tests, with a summary in the first line. Absent while they run. */
  readonly paths?: string;
  /** Absent until the generator has accepted the edit. */
  readonly build?: SpecBuild;
  /** The trace of the run in which `verify` found a violation. */
  readonly counterexample?: string | null;
}

/** What the browser needs to run and display an edited spec. */
export interface SpecBuild {
  /** The bundle of edited-spec.ts, as an ES module. */
  readonly code: string;
  /** The generated SVG diagrams, by path: 'generated/server.svg'. */
  readonly diagrams: Readonly<Record<string, string>>;
  /** The source files of the rules, by path. */
  readonly rules: Readonly<Record<string, string>>;
}
