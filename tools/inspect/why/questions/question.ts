/** Questions about why something has not happened, and their answers. Both are plain data. */

export interface AskedEntry {
  readonly index: number;
  readonly term: number;
  /** 'x=1' */
  readonly text: string;
}

export type Question =
  | ({ readonly kind: 'entry' } & AskedEntry)
  | { readonly kind: 'noLeader' }
  | { readonly kind: 'candidate'; readonly server: string }
  /** `arrivedIn` is the moment at which the request arrived at the server. */
  | { readonly kind: 'client'; readonly server: string; readonly arrivedIn: number };

export interface Answer {
  /** One or two sentences. */
  readonly text: string;
  /** Further details, or ''. */
  readonly more: string;
  readonly servers: readonly ServerAnswer[];
  /** The rule of the specification that decided; null: the answer needs none. */
  readonly rule: string | null;
}

export interface ServerAnswer {
  readonly server: string;
  /** True if this server counts towards the majority. */
  readonly counts: boolean;
  /** 'has it', 'refuses its vote: n4's log is older'. */
  readonly text: string;
  /** The moment of the step that `text` describes, or null if there is none. */
  readonly moment: number | null;
}

/** An answer without a rule. */
export const plainAnswer = (text: string, more = ''): Answer => ({ text, more, servers: [], rule: null });
