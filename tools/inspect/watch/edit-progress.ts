/** The progress of the check of one edit, as the server sends it to the browser. */

export interface SpecEdit {
  /** Unique, also across restarts of the server. All messages about one edit have the same id. */
  readonly id: string;
  /**
   * 'generating', then 'verifying', then a verdict of `npm run verify -- --json`, or 'failed' if the check
   * itself failed. An error of the generator gives the verdict 'invalid', as it does in `verify`.
   */
  readonly status: string;
  /** The output of `verify`, or the error. Empty while the check is running. */
  readonly output: string;
  /** Absent until the generator has accepted the edit. */
  readonly build?: SpecBuild;
  /** The trace of the run in which `verify` found a violation. */
  readonly counterexample?: string;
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
