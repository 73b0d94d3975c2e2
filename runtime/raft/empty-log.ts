/** The index and the term before the first entry. @paper Figure 2 */

import type { LogIndex, Term } from '../../generated/vocabulary.ts';

export const NO_INDEX = 0 as LogIndex;
export const NO_TERM = 0 as Term;
