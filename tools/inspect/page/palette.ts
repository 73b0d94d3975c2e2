/**
 * The colours of terms, from theme.css. Any six consecutive terms are distinguishable with colour blindness.
 */

const TERM_COLOURS = 6;

/** For thin lines and borders. */
export const lineColourOfTerm = (term: number) =>
  term === 0 ? 'var(--edge)' : `var(--term-line-${term % TERM_COLOURS})`;

/** For a style sheet: the colours of the term's entries and messages, of its lines, and of text on it. */
export const termStyle = (term: number) => ({
  '--term': term === 0 ? 'var(--muted)' : `var(--term-${term % TERM_COLOURS})`,
  '--term-line': lineColourOfTerm(term),
  '--on-term': term === 0 ? 'var(--paper)' : `var(--on-term-${term % TERM_COLOURS})`,
});
